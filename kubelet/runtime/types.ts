import type { Pod } from "../../api/gen/types.ts";
import type { SimulatedExit } from "../core/simulation.ts";
import type { ContainerIsolation, Resources, SandboxIsolation } from "../core/isolation_types.ts";
import type { ObservedContainer, ObservedSandbox } from "../core/types.ts";
import type { ByteConnection } from "../../platform/mod.ts";
import type { HostMounts, RuntimeStats, UsageStats } from "./host_types.ts";
import type { ContainerModel } from "./model.ts";

export type { ContainerIsolation, HostPort, Resources, SandboxIsolation } from "../core/isolation_types.ts";

export interface SandboxConfig {
  readonly podUid: string;
  readonly namespace: string;
  readonly name: string;
  readonly attempt: number;
  readonly hostname: string;
  /** Whether the pod uses the node's address instead of its own. */
  readonly hostNetwork: boolean;
  /** If absent, the defaults apply. Runtimes without isolation ignore it. */
  readonly isolation?: SandboxIsolation;
}

export interface Sandbox extends ObservedSandbox {
  readonly podUid: string;
  readonly namespace: string;
  readonly name: string;
}

export interface Mount {
  /** Empty for an image volume. */
  readonly hostPath: string;
  /** For an image volume: a local image and the directory in it to mount read-only. */
  readonly image?: { readonly reference: string; readonly subPath: string };
  readonly containerPath: string;
  readonly readOnly: boolean;
  /**
   * Rejects symlinks in `hostPath` (openat2's RESOLVE_NO_SYMLINKS). The path is container-writable and was already
   * resolved, so a new symlink is an escape attempt.
   */
  readonly withoutLinks?: boolean;
  /** Whether this is a block device that the container may open. */
  readonly isDevice?: boolean;
  /** The mount propagation mode. The default is `None`. */
  readonly propagation?: "None" | "HostToContainer" | "Bidirectional";
  /** Whether submounts are read-only too. */
  readonly recursiveReadOnly?: boolean;
}

export interface ContainerConfig {
  readonly name: string;
  readonly attempt: number;
  /** The image reference as written in the pod's spec. */
  readonly image: string;
  /** Replaces the image's entrypoint when not empty. */
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Empty selects the image's working directory. */
  readonly workingDir: string;
  readonly mounts: readonly Mount[];
  readonly stdin: boolean;
  readonly tty: boolean;
  /** With an isolating runtime, the kubelet mounts a file at this path and reads it itself. */
  readonly terminationMessagePath: string;
  /** The scripted exit of a simulated container. */
  readonly simulatedExit?: SimulatedExit | undefined;
  /** Only a runtime with a model gets the pod. */
  readonly pod?: Readonly<Pod>;
  /** If absent, the defaults apply. Runtimes without isolation ignore it. */
  readonly isolation?: ContainerIsolation;
}

export interface RuntimeContainer extends ObservedContainer {
  readonly podUid: string;
}

/** A read position in a container's log, opaque to readers. */
export interface LogCursor {
  /** The number of the rotated file, counted from 0. */
  readonly generation: number;
  readonly offset: number;
}

export interface LogChunk {
  /** Complete lines in CRI log format. Empty if no more data is available yet. */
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
  readonly size?: TerminalSize;
}

/** A command running in a container. The caller must read both output streams to the end or cancel them. */
export interface ExecSession {
  readonly stdin: WritableStream<Uint8Array> | null;
  readonly stdout: ReadableStream<Uint8Array>;
  readonly stderr: ReadableStream<Uint8Array>;
  readonly exitCode: Promise<number>;
  /** Resizes the terminal. Absent if the runtime cannot. */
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

/** The category of a runtime error, which determines the reason in the pod's status. */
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
  /** Whether the image is exempt from garbage collection. */
  readonly pinned?: boolean;
  /** The image's `USER`, such as `nginx`, `1000:1000` or "" for root. Absent if the runtime has no real images. */
  readonly user?: string;
}

/** One set of credentials for a registry. Several are tried in order. */
export interface RegistryCredentials {
  readonly username: string;
  readonly password: string;
  /** A refresh token, used instead of the username and password. */
  readonly identityToken?: string;
}

/**
 * A container runtime interface modelled on CRI. Calls other than `exec`, `attach` and reads are idempotent. Containers
 * survive the kubelet, and `start` adopts those of an earlier one.
 */
export interface ContainerRuntime {
  /** The scheme of container IDs, such as `process` or `hollow`. */
  readonly name: string;
  readonly version: string;
  /** Whether pods are reachable over the network. If not, probes are skipped and assumed to succeed. */
  readonly reachable: boolean;
  /**
   * Whether containers get their own file system, network and limits, so that the spec's paths, users, ports and
   * resources are enforced.
   */
  readonly isolates: boolean;
  /** Stands for the programs of a simulated runtime's containers. */
  readonly model?: ContainerModel | undefined;
  /** Called asynchronously when a pod changes, such as when a container exits. Set it before `start`. */
  onChange: (podUid: string) => void;
  /** Adopts the sandboxes and containers of an earlier kubelet. */
  start(): Promise<void>;
  /** Releases the runtime's resources, leaving containers running. */
  stop(): Promise<void>;

  runPodSandbox(config: SandboxConfig): Promise<Sandbox>;
  /** Stops a sandbox and frees its address. Its containers must already be stopped. */
  stopPodSandbox(id: string): Promise<void>;
  /** Kills any remaining processes, and removes the sandbox with its containers. */
  removePodSandbox(id: string): Promise<void>;
  listPodSandboxes(podUid?: string): Promise<Sandbox[]>;

  createContainer(sandboxId: string, config: ContainerConfig): Promise<string>;
  startContainer(id: string): Promise<void>;
  /** Sends SIGTERM, then SIGKILL after `graceMs`, and waits for the exit. A second call may shorten the grace. */
  stopContainer(id: string, graceMs: number): Promise<void>;
  removeContainer(id: string): Promise<void>;
  listContainers(podUid?: string): Promise<RuntimeContainer[]>;

  exec(id: string, options: ExecOptions): Promise<ExecSession>;
  /** Returns the running container's stdin, or null if its spec does not enable stdin. */
  attachStdin(id: string): WritableStream<Uint8Array> | null;
  /** Resizes a container's terminal. Absent if the runtime cannot. */
  resizeTerminal?(id: string, size: TerminalSize): Promise<void>;
  /** Copies the container's pending output into its log. */
  flushLog(id: string): Promise<void>;
  /**
   * Delays the container's removal until `read` resolves, up to `limits.logDrainTimeoutMs`, so followers see the last lines.
   */
  holdLog?(id: string, read: Promise<void>): void;
  /** Reads a chunk of the log. A null `cursor` starts at the beginning of the newest file. */
  readLog(id: string, cursor: LogCursor | null): Promise<LogChunk>;

  /** Pulls an image. @param credentials tried in order, before anonymous access */
  pullImage(image: string, credentials?: readonly RegistryCredentials[]): Promise<ImageInfo>;
  /** Returns an image's details, or null if it is not on the node. */
  imageStatus(image: string): Promise<ImageInfo | null>;
  listImages(): Promise<ImageInfo[]>;
  /** Removes an image to free disk space. Rejects when anything on the machine still uses it. */
  removeImage(id: string): Promise<void>;
  /** Changes a running container's limits without restarting it. */
  updateResources(id: string, resources: Resources): Promise<void>;
  /** Connects to a port from inside the pod, including loopback. If absent, the pod's IP is dialled instead. */
  dialPort?(podUid: string, port: number): Promise<ByteConnection>;
  /** Changes the pod-level limits. Absent if the runtime has none. */
  updateSandboxResources?(id: string, resources: Resources): Promise<void>;
  /** Host mount operations. Without them, memory-backed volumes are plain directories on disk. */
  readonly mounts?: HostMounts;
  /** Returns resource usage. Absent if the runtime does not measure it. */
  stats?(): Promise<RuntimeStats>;
  /** Returns the usage of all pods together. It is empty unless they share a cgroup. */
  nodeStats?(): Promise<UsageStats>;
  /** Measures the storage of a pod's containers. The method is absent if containers store nothing. */
  containerStorage?(podUid: string): Promise<ContainerStorage[]>;
}

/** The exit of a container that ran when its node lost power. containerd reports the same after a reboot. */
export const exitAtPowerLoss = { exitCode: 255, reason: "Unknown" } as const;
