import type { SimulatedExit } from "../core/simulation.ts";
import type { ContainerIsolation, Resources, SandboxIsolation } from "../core/isolation_types.ts";
import type { ObservedContainer, ObservedSandbox } from "../core/types.ts";
import type { ByteConnection } from "../../platform/mod.ts";
import type { HostMounts, RuntimeStats } from "./host_types.ts";

export type { ContainerIsolation, HostPort, Resources, SandboxIsolation } from "../core/isolation_types.ts";

/** A pod's place on the node: its address, its directory. */
export interface SandboxConfig {
  readonly podUid: string;
  readonly namespace: string;
  readonly name: string;
  readonly attempt: number;
  readonly hostname: string;
  /** Uses the node's address instead of one of its own. */
  readonly hostNetwork: boolean;
  /** Absent: a pod that asks for nothing. A runtime that does not isolate passes over it. */
  readonly isolation?: SandboxIsolation;
}

export interface Sandbox extends ObservedSandbox {
  readonly podUid: string;
  readonly namespace: string;
  readonly name: string;
}

export interface Mount {
  /** "" when `image` says what is mounted. */
  readonly hostPath: string;
  /** The files of an image that is on the node, which nobody can change, or a directory of them. */
  readonly image?: { readonly reference: string; readonly subPath: string };
  readonly containerPath: string;
  readonly readOnly: boolean;
  /**
   * `hostPath` lies where containers may write, and had no symbolic link on its way when it was worked out: one that is
   * there now is an attempt to get out, and must not be followed (openat2's RESOLVE_NO_SYMLINKS).
   */
  readonly withoutLinks?: boolean;
  /** A block device that the container may open. */
  readonly isDevice?: boolean;
  /** Whether mounts made later on one side are seen on the other. Absent: `None`. */
  readonly propagation?: "None" | "HostToContainer" | "Bidirectional";
  /** Read-only with all mounts below it. */
  readonly recursiveReadOnly?: boolean;
}

export interface ContainerConfig {
  readonly name: string;
  readonly attempt: number;
  /** As in the pod's spec. */
  readonly image: string;
  /** Replaces the image's entrypoint when not empty. */
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** "" for the image's. */
  readonly workingDir: string;
  readonly mounts: readonly Mount[];
  readonly stdin: boolean;
  readonly tty: boolean;
  /** A runtime that isolates gets a mount there, and leaves its content to the kubelet. */
  readonly terminationMessagePath: string;
  /** How a simulated container ends by itself. */
  readonly simulatedExit?: SimulatedExit | undefined;
  /** Absent: a container that asks for nothing. A runtime that does not isolate passes over it. */
  readonly isolation?: ContainerIsolation;
}

export interface RuntimeContainer extends ObservedContainer {
  readonly sandboxId: string;
  readonly podUid: string;
}

/** Where reading a container's log has come to. Opaque to readers; the start is {@linkcode logStart}. */
export interface LogCursor {
  /** The number of the rotated file, counted from 0. */
  readonly generation: number;
  readonly offset: number;
}

export interface LogChunk {
  /** CRI log text: whole lines. Empty: nothing more now. */
  readonly bytes: Uint8Array;
  readonly cursor: LogCursor;
}

export interface TerminalSize {
  readonly width: number;
  readonly height: number;
}

export interface ExecOptions {
  readonly command: readonly string[];
  readonly stdin: boolean;
  readonly tty: boolean;
  /** The size of the terminal, if there is one. */
  readonly size?: TerminalSize;
}

/** A command running in a container. Whoever asked for it reads both streams to their end or cancels them. */
export interface ExecSession {
  readonly stdin: WritableStream<Uint8Array> | null;
  readonly stdout: ReadableStream<Uint8Array>;
  readonly stderr: ReadableStream<Uint8Array>;
  readonly exitCode: Promise<number>;
  /** Absent: its terminal keeps the size that it began with. */
  resize?(size: TerminalSize): Promise<void>;
  kill(): void;
}

/** The disk space that a container, running or not, takes outside of its volumes. */
export interface ContainerStorage {
  readonly name: string;
  readonly writableBytes: number;
  readonly writableFiles: number;
  readonly logBytes: number;
}

/** Why the runtime would not. `kind` decides what the pod's status says. */
export type RuntimeErrorKind =
  | "notFound"
  | "imagePull"
  | "invalidImage"
  | "start"
  | "unsupported"
  | "exhausted"
  | "failed";

export class RuntimeError extends Error {
  override readonly name = "RuntimeError";
  readonly kind: RuntimeErrorKind;
  constructor(kind: RuntimeErrorKind, message: string, options?: ErrorOptions) {
    super(message, options);
    this.kind = kind;
  }
}

export interface ImageInfo {
  readonly id: string;
  readonly sizeBytes: number;
  /** The image's names, such as `docker.io/library/nginx:1.27` and `docker.io/library/nginx@sha256:...`. */
  readonly names?: readonly string[];
  /** The runtime itself needs it: it is not garbage-collected. */
  readonly pinned?: boolean;
  /** `USER` of the image: "" for root, `nginx`, `1000:1000`. Absent: the runtime has no images of its own. */
  readonly user?: string;
}

/** One set of credentials for a registry. Several are tried in order. */
export interface RegistryCredentials {
  readonly username: string;
  readonly password: string;
  /** A refresh token in the place of both. */
  readonly identityToken?: string;
}

/**
 * A container runtime, in the shape of CRI. Every call but `exec`, `attach` and the reads is idempotent. Containers
 * outlive the kubelet: `start` finds those of an earlier one.
 */
export interface ContainerRuntime {
  /** As in container ids: `process`, `hollow`. */
  readonly name: string;
  readonly version: string;
  /** Whether pods are reached over the network: false means that probes are not sent but assumed to succeed. */
  readonly reachable: boolean;
  /**
   * Whether a container has a file system, a network and limits of its own: then paths, users, ports and resources of the
   * spec hold to the letter.
   */
  readonly isolates: boolean;
  /** Something of this pod changed: a container ended, say. Called in a turn of its own; set before `start`. */
  onChange: (podUid: string) => void;
  /** Finds what an earlier kubelet left. */
  start(): Promise<void>;
  /** Lets go of everything without stopping containers. */
  stop(): Promise<void>;

  runPodSandbox(config: SandboxConfig): Promise<Sandbox>;
  /** Containers must have been stopped. Frees the address. */
  stopPodSandbox(id: string): Promise<void>;
  /** Kills what still runs, removes the sandbox and all that belongs to it. */
  removePodSandbox(id: string): Promise<void>;
  listPodSandboxes(podUid?: string): Promise<Sandbox[]>;

  createContainer(sandboxId: string, config: ContainerConfig): Promise<string>;
  startContainer(id: string): Promise<void>;
  /** SIGTERM, then SIGKILL after `graceMs`. Resolves when the container has ended. A second call may shorten the first. */
  stopContainer(id: string, graceMs: number): Promise<void>;
  removeContainer(id: string): Promise<void>;
  listContainers(podUid?: string): Promise<RuntimeContainer[]>;

  exec(id: string, options: ExecOptions): Promise<ExecSession>;
  /** The running container's stdin (null when its spec does not ask for one). */
  attachStdin(id: string): WritableStream<Uint8Array> | null;
  /** Absent: the terminal of a container has the size that it began with. */
  resizeTerminal?(id: string, size: TerminalSize): Promise<void>;
  /** Brings what the container has written so far into its log. */
  flushLog(id: string): Promise<void>;
  /** Removing the container waits for `read`, up to `limits.logHoldMs`. Absent: its last lines may go unread. */
  holdLog?(id: string, read: Promise<void>): void;
  /** `cursor` null: from the start of the newest file. */
  readLog(id: string, cursor: LogCursor | null): Promise<LogChunk>;

  /** @param credentials tried one after the other, then none */
  pullImage(image: string, credentials?: readonly RegistryCredentials[]): Promise<ImageInfo>;
  /** Null when it is not on the node. */
  imageStatus(image: string): Promise<ImageInfo | null>;
  /** Images that are on the node. */
  listImages(): Promise<ImageInfo[]>;
  /** Removes an image to free disk space. Rejects when anything on the machine still uses it. */
  removeImage(id: string): Promise<void>;
  /** Gives a running container other limits, without a restart. */
  updateResources(id: string, resources: Resources): Promise<void>;
  /** A port of the pod as its own programs reach it, on its loopback interface too. Absent: by the pod's address. */
  dialPort?(podUid: string, port: number): Promise<ByteConnection>;
  /** As `updateResources`, for the bounds that a sandbox's containers share. Absent: they share none. */
  updateSandboxResources?(id: string, resources: Resources): Promise<void>;
  /** Absent: volumes in memory are directories on the disk. */
  readonly mounts?: HostMounts;
  /** Absent: it does not know what its containers use. */
  stats?(): Promise<RuntimeStats>;
  /** Measures the storage of a pod's containers. The method is absent if containers store nothing. */
  containerStorage?(podUid: string): Promise<ContainerStorage[]>;
}
