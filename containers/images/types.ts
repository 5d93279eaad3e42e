/** The defaults with which a container of the image starts. */
export interface ImageConfig {
  /** `KEY=value` */
  readonly env: readonly string[];
  readonly entrypoint: readonly string[];
  readonly cmd: readonly string[];
  /** "" for the root directory. */
  readonly workingDir: string;
  /** "" for root, `nginx`, `1000:1000`. */
  readonly user: string;
  /** `SIGQUIT`, `3`, or "" for SIGTERM. */
  readonly stopSignal: string;
  /** `80/tcp` */
  readonly exposedPorts: readonly string[];
  readonly volumes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
}

export interface StoredImage {
  /** `sha256:...` of its configuration, as docker and Kubernetes count images. */
  readonly id: string;
  /** In full: `docker.io/library/nginx:1.27`, `docker.io/library/nginx@sha256:...`. Empty: nothing asks for it any more. */
  readonly names: readonly string[];
  /** The size of the image's blobs as they are transferred, compressed or not. */
  readonly sizeBytes: number;
  readonly config: ImageConfig;
  /** Absolute directories for overlayfs, the lowest first: siblings with short names. */
  readonly layers: readonly string[];
  readonly createdAtMs: number;
  readonly lastUsedAtMs: number;
}

/** The credentials for a registry. */
export interface RegistryCredentials {
  readonly username: string;
  readonly password: string;
  /** A refresh token in the place of both. */
  readonly identityToken?: string;
}

/** How far a pull has come, layers that were there already included. */
export interface PullProgress {
  readonly doneBytes: number;
  readonly totalBytes: number;
}

export interface PullOptions {
  /** Tried one after the other, then none. */
  readonly credentials?: readonly RegistryCredentials[];
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: PullProgress) => void;
}

export type PushOptions = Omit<PullOptions, "credentials">;

/** One step of an image's making, the oldest first. */
export interface HistoryStep {
  readonly createdAtMs: number;
  readonly createdBy: string;
  readonly comment: string;
  /** The size of the step's layer as it is transferred; 0 for a step that only changed the configuration. */
  readonly sizeBytes: number;
}

export interface CollectOptions {
  /** Images go, the longest unused first, until all that is left takes no more of the disk. */
  readonly maxBytes: number;
  /** An image that was pulled, loaded or held within this time is kept, whatever its size. */
  readonly minAgeMs: number;
  /** Ids that stay, beside those that {@linkcode ImageStore.hold} keeps. */
  readonly inUse: ReadonlySet<string>;
}

export interface Collected {
  readonly removed: readonly StoredImage[];
  readonly freedBytes: number;
}

/**
 * The images of a machine's user, shared by every process that opens the same directory. Calls may come at once, from any
 * of them; what is found is whole. All reject with {@linkcode ImageError}.
 */
export interface ImageStore {
  /** Finds an image by name, by ID, or by the first digits of an ID. Returns null if there is none. */
  find(name: string): Promise<StoredImage | null>;
  /** Asks the registry what the name means now, and fetches what is missing. */
  pull(name: string, options?: PullOptions): Promise<StoredImage>;
  /** Sends it to the registry that its name names, with what the user has logged in with. @return the manifest's digest */
  push(name: string, options?: PushOptions): Promise<string>;
  list(): Promise<StoredImage[]>;
  /**
   * Removes names, and with its last tag the image; an ID removes the image with all its names. Layers that are held
   * stay until they are released. If one name is unknown, none is removed.
   */
  remove(...namesOrIds: string[]): Promise<void>;
  /** Gives an image another name, which whoever has it loses. */
  tag(nameOrId: string, name: string): Promise<StoredImage>;
  /** A `docker save` archive or an OCI layout: a tar stream, compressed or not, or a layout's directory. */
  load(
    source: ReadableStream<Uint8Array> | { readonly directory: string },
    /** `name`, in full, takes the place of all names in the archive. */
    options?: { readonly name?: string },
  ): Promise<StoredImage[]>;
  /** One archive that is both: what `docker load` takes and an OCI layout. */
  save(names: readonly string[]): Promise<ReadableStream<Uint8Array>>;
  history(name: string): Promise<HistoryStep[]>;
  /** The image stays while `path`, a container's directory say, is there: holders outlive their processes. */
  hold(id: string, path: string): Promise<void>;
  collect(options: CollectOptions): Promise<Collected>;
}

/**
 * `invalidName`: not a reference. `notFound`: neither here nor there. `unauthorized`: the registry wants other credentials.
 * `unreachable`: nobody answered. `noMatch`: there, but not for this machine. `damaged`: not what its digest says.
 * `invalid`: not an image, or of a kind that nobody makes any more. `noSpace`: the disk is full.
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
