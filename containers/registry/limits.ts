/** The largest manifest that can be pushed, as in distribution's registry. */
export const maxManifestBytes = 4 * 1024 * 1024;

/** Begun and not ended. The one that has been quiet the longest gives way to another. */
export const maxUploads = 100;

/** In one answer, unless a client asks for fewer. */
export const maxListed = 1000;

/** The longest repository name. It becomes a file name, with up to four more characters. */
export const maxNameLength = 250;
