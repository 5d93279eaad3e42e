/** The largest extended header of a tar archive (names, attributes, a sparse map), as in Go's archive/tar. */
export const maxTarHeaderBytes = 1024 * 1024;

/** The maximum number of symlinks followed in one path, the same as the kernel's limit. */
export const maxSymlinks = 40;

export const readChunkBytes = 1024 * 1024;

/** Manifests and configurations are read into memory whole. Registries and containerd have the same limit. */
export const maxDocumentBytes = 8 * 1024 * 1024;

/** The most layers in an image. More would not fit into the overlayfs mount options. */
export const maxLayers = 127;

/** The maximum number of concurrent unpacker processes. Each keeps a core busy. */
export const maxUnpackers = 2;

export const attemptsPerRequest = 4;
/** A request gives up its credentials when this many of their tokens have been refused. The first may have expired. */
export const maxRefusedTokens = 3;
export const maxRetryAfterMs = 30_000;
export const responseTimeoutMs = 30_000;
export const maxRedirects = 5;
export const maxTokenBytes = 1024 * 1024;
export const maxErrorBytes = 64 * 1024;

/** The maximum number of concurrent downloads per image, as in containerd. */
export const maxDownloads = 3;
/** A download that receives no data for this long is aborted and resumed. */
export const downloadStallMs = 30_000;
/** A download fails after this many consecutive attempts without progress. */
export const maxStalledDownloads = 4;

/** The resolution of an image's last-used time. Each update rewrites the shared catalog. */
export const lastUsedResolutionMs = 30_000;
/** A credential helper may wait for a locked keyring; after this long the pull goes on without it. */
export const credentialHelperTimeoutMs = 15_000;

/** The backoff between attempts at a request to a registry or web server. */
export const requestBackoff = { initialMs: 500, maxMs: maxRetryAfterMs } as const;
