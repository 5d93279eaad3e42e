/** The largest extended header of a tar archive (names, attributes, a sparse map), as in Go's archive/tar. */
export const maxTarHeaderBytes = 1024 * 1024;

/** Read, hashed and passed on at once. */
export const readChunkBytes = 1024 * 1024;

/**
 * The largest manifest or configuration, since both are read into memory whole. Registries and containerd have the same
 * limit.
 */
export const maxDocumentBytes = 8 * 1024 * 1024;

/** The names of so many fit into the options of one overlay. */
export const maxLayers = 127;

/** At once, each a process that keeps a core busy. */
export const maxUnpackers = 2;

/** A request to a registry is tried this often, with growing pauses. */
export const attemptsPerRequest = 4;
/** However much longer a registry asks us to wait. */
export const maxRetryAfterMs = 30_000;
export const responseTimeoutMs = 30_000;
export const maxRedirects = 5;
export const maxTokenBytes = 1024 * 1024;
export const maxErrorBytes = 64 * 1024;

/** At once, for one image. As containerd. */
export const maxDownloads = 3;
/** A download that brings nothing for so long is begun again where it stands. */
export const downloadStallMs = 30_000;
/** In a row without a byte more. */
export const maxStalledDownloads = 4;

/** When an image was used last is known as exactly as this: writing it down is a write to what all share. */
export const useNoteMs = 30_000;
/** A credential helper may wait for a locked keyring; after this long the pull goes on without it. */
export const credentialHelperTimeoutMs = 15_000;

/** Between two attempts at a request to a registry or a web server. */
export const requestBackoff = { initialMs: 500, maxMs: maxRetryAfterMs } as const;
