/** The largest manifest that can be pushed, as in distribution's registry. */
export const maxManifestBytes = 4 * 1024 * 1024;

/** The maximum number of open uploads. Beyond it, the least recently used one is evicted. */
export const maxUploads = 100;

export const maxPageSize = 1000;

/** The longest repository name. It becomes a file name, with up to four more characters. */
export const maxNameLength = 250;
