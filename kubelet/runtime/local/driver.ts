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
import type { ContainerStats, HostMounts, SandboxStats } from "../host_types.ts";
import type { ProcessId } from "./proc.ts";

/** A sandbox as it is written down. */
export interface SandboxRecord extends Sandbox {
  /** Of the node's range, taken for it though it has another one. */
  readonly reserved?: string;
  /** The process that holds its namespaces; absent: it has none. */
  readonly holder?: ProcessId;
  readonly config?: SandboxConfig;
}

/** A container's place on this machine, and what it was told. */
export interface ContainerInstance {
  readonly id: string;
  /** Absolute, its own. Whoever runs it writes its output to the files `stdout` and `stderr` there. */
  readonly directory: string;
  readonly config: ContainerConfig;
  readonly sandbox: Readonly<SandboxRecord>;
  /** The first process of a running container, whose processes it is to see. */
  readonly processesOf?: number;
}

/** The process whose end is the container's, as it is written down for the next kubelet. */
export interface ContainerProcess extends ProcessId {
  /** The container's own first process, when another one waits for it. */
  readonly first?: number;
  /** Nothing is added to a raw output file that has `maxRawOutputBytes`: it can be emptied while the container runs. */
  readonly boundsOutput?: boolean;
}

export interface ContainerEnd {
  readonly exitCode: number;
  /** `OOMKilled`, ...; absent: the exit code says it all. */
  readonly reason?: string;
  /** What of this machine it failed for, and the way out, where that is known. */
  readonly cause?: string;
}

/** A started container. What speaks to it works on one that an earlier kubelet started, too. */
export interface Handle {
  readonly process: ContainerProcess;
  /** Resolves when it has ended, with the code that its process itself showed; null: nobody says so, look for it. */
  readonly ended: Promise<number> | null;
  /** As all below: nothing happens when it has gone. */
  signal(signal: "SIGKILL" | "SIGSTOP" | "SIGCONT"): Promise<void>;
  /** Sends the signal that it, or its image, wants to hear: SIGTERM mostly. */
  askToEnd(): Promise<void>;
  exec(options: ExecOptions): Promise<ExecSession>;
  attachStdin(): WritableStream<Uint8Array> | null;
  /** Absent: its terminal keeps the size that it began with. */
  resizeTerminal?(size: TerminalSize): Promise<void>;
  /** How it ended, once it has; null when that was not saved. */
  end(): Promise<ContainerEnd | null>;
  /** Ends what it started and left behind. */
  sweep(): Promise<void>;
  updateResources(resources: Resources): Promise<void>;
  /** Absent: nobody counts it. */
  stats?(): Promise<Omit<ContainerStats, "id" | "logBytes">>;
}

/** How containers are made of this machine: as plain processes, or isolated. Who they are and how they stand is kept apart. */
export interface Driver {
  readonly name: string;
  readonly version: string;
  readonly isolates: boolean;
  /** Absent: volumes in memory are directories on the disk. */
  readonly mounts?: HostMounts;
  start(): Promise<void>;
  /** Containers go on. */
  stop(): Promise<void>;

  /** @param directory the pod's. @return what holds its namespaces, if anything does; its address, if it got another */
  runSandbox(
    sandbox: Sandbox,
    config: SandboxConfig,
    directory: string,
  ): Promise<ProcessId & { readonly ip?: string } | null>;
  /** Why a running sandbox that an earlier kubelet made is of no use any more; null, or absent: it is. */
  findFault?(sandbox: Readonly<SandboxRecord>, directory: string): Promise<string | null>;
  /** Ends what belongs to it. Its containers have been killed. */
  endSandbox(sandbox: Readonly<SandboxRecord>, directory: string): Promise<void>;
  /** The bounds that its containers share. Absent: there are none. */
  updateSandbox?(sandbox: Readonly<SandboxRecord>, resources: Resources): Promise<void>;
  /** Absent: nobody counts what pods use. */
  sandboxStats?(sandbox: Readonly<SandboxRecord>): Promise<Omit<SandboxStats, "id">>;

  /** The imageID of a container to be made. @throws {RuntimeError} when it cannot be: there is no such image, say */
  imageIdOf(config: ContainerConfig): Promise<string>;
  /** Starts the program. What fails leaves nothing behind. @throws {RuntimeError} */
  startContainer(instance: ContainerInstance): Promise<Handle>;
  adopt(instance: ContainerInstance, process: ContainerProcess): Promise<Handle>;
  /** What a kubelet that died in the middle of a start may have left running. */
  sweepUnstarted(instance: ContainerInstance): Promise<void>;
  /** Where what the container writes outside of its volumes lies. */
  writableDirectory(instance: ContainerInstance): string;
  /** The file in which the container leaves its last words, on this machine; null: it has none. */
  terminationFile(instance: ContainerInstance): string | null;
  removeContainer(instance: ContainerInstance): Promise<void>;

  pullImage(image: string, credentials: readonly RegistryCredentials[]): Promise<ImageInfo>;
  imageStatus(image: string): Promise<ImageInfo | null>;
  listImages(): Promise<ImageInfo[]>;
  removeImage(id: string): Promise<void>;
}
