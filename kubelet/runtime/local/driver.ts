import type { ProcessId } from "../../../platform/process_id.ts";
import type { ContainerStats, HostMounts, SandboxStats, UsageStats } from "../host_types.ts";
import type {
  ContainerConfig,
  ExecOptions,
  ExecSession,
  ImageInfo,
  RegistryCredentials,
  Resources,
  Sandbox,
  SandboxConfig,
  TerminalSize,
} from "../types.ts";

/** A sandbox as it is stored on disk. */
export interface SandboxRecord extends Sandbox {
  /** The pod CIDR address that stays reserved for the sandbox if a CNI plug-in assigned it a different one. */
  readonly reserved?: string;
  /** The process that holds the sandbox's namespaces, if it has any. */
  readonly holder?: ProcessId;
  readonly config?: SandboxConfig;
}

/** One container on this host: its ID, directory and configuration. */
export interface ContainerInstance {
  readonly id: string;
  /** The container's own absolute directory. The driver writes its output to the files `stdout` and `stderr` there. */
  readonly directory: string;
  readonly config: ContainerConfig;
  readonly sandbox: Readonly<SandboxRecord>;
  /** The PID of a running container whose PID namespace this one joins. */
  readonly processesOf?: number;
}

/** The process whose exit means that the container has exited. It is persisted across kubelet restarts. */
export interface ContainerProcess extends ProcessId {
  /** The PID of the container's init process, if a shim waits for it. */
  readonly first?: number;
  /** The start time of that process, which identifies it when its shim is gone. Earlier releases did not record it. */
  readonly firstStartTime?: string;
  /**
   * Whether raw output files stop growing at `maxRawOutputBytes`, so that they can be truncated while the container
   * runs.
   */
  readonly boundsOutput?: boolean;
}

/** The process that holds a new sandbox's namespaces. */
export interface StartedSandbox extends ProcessId {
  /** The sandbox's address, if that is not the reserved one. */
  readonly ip?: string;
  /** Resolves when the spawned process exits, which is the holder or its parent. */
  readonly ended: Promise<void>;
}

export interface ContainerExit {
  readonly exitCode: number;
  /** A specific reason such as `OOMKilled`, if there is one. */
  readonly reason?: string;
  /** The host limitation that made the container fail and its remedy, if known. */
  readonly cause?: string;
}

/** A started container. The methods also work on one that an earlier kubelet started. */
export interface ContainerHandle {
  readonly process: ContainerProcess;
  /** Resolves with the process's own exit code. It is null for an adopted container, which must be polled. */
  readonly ended: Promise<number> | null;
  /** Sends a signal. Like the methods below, it does nothing if the container has exited. */
  signal(signal: "SIGKILL" | "SIGSTOP" | "SIGCONT"): Promise<void>;
  /** Sends the stop signal of the container or its image, which is SIGTERM by default. */
  askToEnd(): Promise<void>;
  exec(options: ExecOptions): Promise<ExecSession>;
  attachStdin(): WritableStream<Uint8Array> | null;
  /** Resizes the terminal. A driver without this method keeps the initial size. */
  resizeTerminal?(size: TerminalSize): Promise<void>;
  /** Returns how the container exited, or null if that was not recorded. */
  end(): Promise<ContainerExit | null>;
  /** Kills the processes that the container left behind, which are all of them if only its shim has died. */
  sweep(): Promise<void>;
  updateResources(resources: Resources): Promise<void>;
  /** Returns resource usage, if the driver measures it. */
  stats?(): Promise<Omit<ContainerStats, "id" | "logBytes">>;
}

/** Runs containers on this host, as plain processes or isolated. The local runtime keeps their identity and state. */
export interface Driver {
  readonly name: string;
  readonly version: string;
  readonly isolates: boolean;
  /** Host mounts. Without them, memory-backed volumes are directories on disk. */
  readonly mounts?: HostMounts;
  start(): Promise<void>;
  /** Stops the driver. Containers keep running. */
  stop(): Promise<void>;

  /**
   * Starts a sandbox.
   * @param directory the pod's directory
   * @return the process that holds its namespaces, if it has any
   */
  runSandbox(
    sandbox: Sandbox,
    config: SandboxConfig,
    directory: string,
  ): Promise<StartedSandbox | null>;
  /** Returns why a sandbox of an earlier kubelet is unusable, or null if it can be adopted. */
  findFault?(sandbox: Readonly<SandboxRecord>, directory: string): Promise<string | null>;
  /** Releases a sandbox's resources, after its containers have been killed. */
  endSandbox(sandbox: Readonly<SandboxRecord>, directory: string): Promise<void>;
  /** Updates the pod-level limits, if the driver has any. */
  updateSandbox?(sandbox: Readonly<SandboxRecord>, resources: Resources): Promise<void>;
  /** Returns the pod's resource usage, if the driver measures it. */
  sandboxStats?(sandbox: Readonly<SandboxRecord>): Promise<Omit<SandboxStats, "id">>;
  /** Returns the usage of all pods together, if they share a cgroup. */
  nodeStats?(): Promise<UsageStats>;

  /**
   * Returns the imageID that a new container would have.
   * @throws {RuntimeError} if it cannot be created, as when the image is missing
   */
  imageIdOf(config: ContainerConfig): Promise<string>;
  /**
   * Starts the container. A failed start leaves nothing behind.
   * @throws {RuntimeError}
   */
  startContainer(instance: ContainerInstance): Promise<ContainerHandle>;
  adopt(instance: ContainerInstance, process: ContainerProcess): Promise<ContainerHandle>;
  /** Kills whatever was left running by a kubelet that died while it started this container. */
  sweepUnstarted(instance: ContainerInstance): Promise<void>;
  writableDirectory(instance: ContainerInstance): string;
  /** Returns the host path of the termination message file, or null if there is none. */
  terminationFile(instance: ContainerInstance): string | null;
  removeContainer(instance: ContainerInstance): Promise<void>;

  pullImage(image: string, credentials: readonly RegistryCredentials[]): Promise<ImageInfo>;
  imageStatus(image: string): Promise<ImageInfo | null>;
  listImages(): Promise<ImageInfo[]>;
  removeImage(id: string): Promise<void>;
}
