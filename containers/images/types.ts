export interface ImageConfig {
  /** Entries of the form `KEY=value`. */
  readonly env: readonly string[];
  readonly entrypoint: readonly string[];
  readonly cmd: readonly string[];
  /** Empty means the root directory. */
  readonly workingDir: string;
  /** A user such as `nginx` or `1000:1000`. Empty means root. */
  readonly user: string;
  /** A signal such as `SIGQUIT` or `3`. Empty means SIGTERM. */
  readonly stopSignal: string;
  /** Ports such as `80/tcp`. */
  readonly exposedPorts: readonly string[];
  readonly volumes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
}

export interface StoredImage {
  /** The digest of the configuration, which Docker and Kubernetes use as the image ID. */
  readonly id: string;
  /** Full references such as `docker.io/library/nginx:1.27` or `...@sha256:...`. Empty for a dangling image. */
  readonly names: readonly string[];
  /** Whether a build, a load or `tag` has given it one of its names, so that no registry need have it by that name. */
  readonly isLocal: boolean;
  /** The size of the image's blobs as they are transferred, compressed or not. */
  readonly sizeBytes: number;
  readonly config: ImageConfig;
  /** The absolute overlayfs lower directories, lowest first. They share one parent and have short names. */
  readonly layers: readonly string[];
  readonly createdAtMs: number;
  readonly lastUsedAtMs: number;
}

export interface RegistryCredentials {
  readonly username: string;
  readonly password: string;
  /** A refresh token, used instead of the username and password. */
  readonly identityToken?: string;
}

/** The progress of a pull. Layers that were already stored count as done. */
export interface PullProgress {
  readonly doneBytes: number;
  readonly totalBytes: number;
}

export interface PullOptions {
  /** The credentials to try in order, before falling back to anonymous access. */
  readonly credentials?: readonly RegistryCredentials[];
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: PullProgress) => void;
  /** Receives a sentence for each of the registry's settings that is ignored. */
  readonly onNote?: (text: string) => void;
}

export type PushOptions = Omit<PullOptions, "credentials">;

/** One build step in an image's history, which is ordered oldest first. */
export interface HistoryStep {
  readonly createdAtMs: number;
  readonly createdBy: string;
  readonly comment: string;
  /** The size of the step's layer as it is transferred; 0 for a step that only changed the configuration. */
  readonly sizeBytes: number;
}

export interface ImageGcOptions {
  /** Images are removed, least recently used first, until their disk usage is at most this. */
  readonly maxBytes: number;
  /** An image that was pulled, loaded or held within this time is kept, whatever its size. */
  readonly minAgeMs: number;
  /** The IDs of images to keep, in addition to those protected by {@linkcode ImageStore.hold}. */
  readonly inUse: ReadonlySet<string>;
}

export interface ImageGcResult {
  readonly removed: readonly StoredImage[];
  readonly freedBytes: number;
}

/** One user's images. Calls are safe across processes, see no partial image, and reject with {@linkcode ImageError}. */
export interface ImageStore {
  /** Finds an image by name, by ID, or by the first digits of an ID. Returns null if there is none. */
  find(name: string): Promise<StoredImage | null>;
  /** Resolves the name at the registry and downloads any missing blobs. */
  pull(name: string, options?: PullOptions): Promise<StoredImage>;
  /** Pushes an image to the registry in its name, using saved credentials. @return the manifest's digest */
  push(name: string, options?: PushOptions): Promise<string>;
  list(): Promise<StoredImage[]>;
  /**
   * Removes names; an image is deleted with its last tag, or when specified by ID. Held layers stay until they are
   * released. If any name is unknown, nothing is removed.
   */
  remove(...namesOrIds: string[]): Promise<void>;
  /** Adds a name to an image, removing that name from any other image. */
  tag(nameOrId: string, name: string): Promise<StoredImage>;
  /** Loads a `docker save` archive or an OCI layout from a tar stream (optionally compressed) or a directory. */
  load(
    source: ReadableStream<Uint8Array> | { readonly directory: string },
    /** `name` is a full reference that replaces all names in the archive. */
    options?: { readonly name?: string },
  ): Promise<StoredImage[]>;
  /** Returns an archive that is valid both for `docker load` and as an OCI layout. */
  save(names: readonly string[]): Promise<ReadableStream<Uint8Array>>;
  history(name: string): Promise<HistoryStep[]>;
  /** Protects an image while `path`, such as a container's directory, exists. The hold survives this process. */
  hold(id: string, path: string): Promise<void>;
  collect(options: ImageGcOptions): Promise<ImageGcResult>;
}

/**
 * - `invalidName`: not a valid image reference.
 * - `notFound`: absent locally or in the registry.
 * - `unauthorized`: the registry rejected the credentials.
 * - `unreachable`: the connection failed.
 * - `noMatch`: not available for this platform.
 * - `damaged`: the content does not match its digest.
 * - `invalid`: not an image, or in an obsolete format.
 * - `noSpace`: the disk is full.
 */
export type ImageErrorKind =
  | "invalidName"
  | "notFound"
  | "unauthorized"
  | "unreachable"
  | "noMatch"
  | "damaged"
  | "invalid"
  | "noSpace"
  | "failed";

export class ImageError extends Error {
  override readonly name = "ImageError";
  readonly kind: ImageErrorKind;
  constructor(kind: ImageErrorKind, message: string, options?: ErrorOptions) {
    super(message, options);
    this.kind = kind;
  }
}
