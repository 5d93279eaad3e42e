/**
 * What the kernel is told of a sandbox and its containers: directories, ids, limits. Nothing here knows of pods, images or
 * clusters; whoever does has worked them out.
 */

/** A program and what it may do. */
export interface ProgramSpec {
  /** Not empty. A name without a slash is looked for along PATH, inside the container. */
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Inside the container; made when it is missing. */
  readonly cwd: string;
  readonly uid: number;
  readonly gid: number;
  readonly groups: readonly number[];
  /** Names without CAP_. */
  readonly capabilities: readonly string[];
  readonly noNewPrivileges: boolean;
  /** Instructions of classic BPF, 8 bytes each; null: no filter. */
  readonly seccomp: Uint8Array | null;
  readonly rlimits?: readonly { readonly resource: number; readonly soft: bigint; readonly hard: bigint }[];
}

/** Network calls are data, made by `containers/network` and carried out by the list that makes the sandbox. */
export type NetworkCall =
  & {
    /** What it is for, in an error: `make eth0`. */
    readonly label: string;
    /** Whose network the socket is opened in. */
    readonly side: "host" | "sandbox";
    /** Errors after which the next call is made all the same: `EEXIST`. */
    readonly unless?: readonly string[];
  }
  & (
    /** One netlink message that asks for an acknowledgement. `family`: 0 routes, 12 netfilter. */
    | { readonly kind: "netlink"; readonly family: number; readonly message: Uint8Array }
    | { readonly kind: "ioctl"; readonly request: number; readonly argument: Uint8Array }
    /** Somebody answers at this address (struct sockaddr_in) by TCP, and be it that nobody listens. */
    | { readonly kind: "reach"; readonly address: Uint8Array }
  );

/**
 * In a netlink message that moves one end of a link into the sandbox, its network namespace is this descriptor
 * (IFLA_NET_NS_FD).
 */
export const sandboxNetworkFd = 30;

export interface SandboxSpec {
  /** Absolute, its own. */
  readonly directory: string;
  readonly hostname: string;
  readonly hostNetwork: boolean;
  /** With `hostNetwork`: a process whose network namespace it joins, in the place of the launcher's. */
  readonly networkOf?: number;
  readonly hostIpc: boolean;
  /** Containers see each other's processes; the sandbox's is the first and reaps them. */
  readonly sharePid: boolean;
  /** Names with dots, as `sysctl` takes them. */
  readonly sysctls: Readonly<Record<string, string>>;
  /** In this order, once its network namespace is there. */
  readonly network: readonly NetworkCall[];
  /** An own user namespace; null: that of the launcher. */
  readonly users: UserMapping | null;
  /** `cgroup.procs` files to join. */
  readonly cgroups: readonly string[];
  /** It is killed when the launcher's process ends. */
  readonly endsWithLauncher?: boolean;
  /** Put into the environment of the sandbox's own process, by which sweeps find it. */
  readonly marks: Readonly<Record<string, string>>;
}

/** Ranges of ids: inside, outside, how many. */
export interface UserMapping {
  readonly uids: readonly (readonly [inside: number, outside: number, count: number])[];
  readonly gids: readonly (readonly [inside: number, outside: number, count: number])[];
}

export interface MountSpec {
  /** Absolute, on the machine. */
  readonly source: string;
  /** Absolute, in the container; made when it is missing, as a file when `source` is one. */
  readonly target: string;
  readonly isFile: boolean;
  readonly readOnly: boolean;
  readonly recursiveReadOnly: boolean;
  readonly propagation: "private" | "slave" | "shared";
  /** A block device that the container may open. */
  readonly isDevice?: boolean;
  /** A symbolic link anywhere in `source` is refused: somebody may have put it there since the path was looked at. */
  readonly withoutLinks?: boolean;
  /**
   * Directories that lie over each other, the uppermost first, as those of an image: `source` is a directory in them, "" for
   * all. Nobody can write to it.
   */
  readonly layers?: readonly string[];
}

/** A cgroup in one hierarchy. Version 1 has several hierarchies, version 2 one. */
export interface CgroupDirectory {
  readonly directory: string;
  readonly controllers: readonly string[];
}

export interface AllowedDevice {
  readonly type: "b" | "c";
  readonly major: number;
  readonly minor: number;
  readonly readOnly: boolean;
}

export type RootSpec =
  /** An overlay over directories, the uppermost first. What is written goes to `upper/` of the container's directory. */
  | { readonly kind: "layers"; readonly lower: readonly string[] }
  /** The host's installed programs, read-only, and none of its other files. */
  | { readonly kind: "host" };

export interface ContainerSpec extends ProgramSpec {
  /** Absolute, its own: state, output, the layer that it writes to. */
  readonly directory: string;
  readonly root: RootSpec;
  readonly readOnlyRoot: boolean;
  /** Directories of the root that can be written to all the same. */
  readonly writable?: readonly string[];
  readonly mounts: readonly MountSpec[];
  /** The process whose network, ipc and uts namespaces it joins. */
  readonly sandboxPid: number;
  /**
   * The sandbox has the launcher's own network, which is not to be joined: only the machine's root may, where the network is
   * the machine's.
   */
  readonly keepsNetwork?: boolean;
  /** `of`: that of another container's process. */
  readonly pidNamespace: "own" | "sandbox" | "host" | { readonly of: number };
  readonly hasOwnUsers: boolean;
  readonly cgroups: readonly CgroupDirectory[];
  readonly cgroupVersion: 1 | 2;
  readonly oomScoreAdj: number;
  /** Every device, nothing masked, a /sys that can be written to. */
  readonly privileged: boolean;
  /** All of /proc, as `procMount: Unmasked` asks. */
  readonly unmasked: boolean;
  /** What its cgroup lets it open beside the standard devices; mounts with `isDevice` bring the nodes. */
  readonly devices: readonly AllowedDevice[];
  readonly terminal: boolean;
  /** Its input stays open, for whoever attaches. */
  readonly stdin: boolean;
  /**
   * The files `stdout` and `stderr` stop growing once they have this size, until their reader truncates them. Absent: no
   * limit.
   */
  readonly maxOutputBytes?: number;
  /** It is killed, and its cgroups are removed, when the launcher's process ends. */
  readonly endsWithLauncher?: boolean;
  readonly marks: Readonly<Record<string, string>>;
}

/** How a container stands, as its shim wrote it down. */
export interface ContainerState {
  /** The container's first process, by the machine's numbers; 0 before it was started. */
  readonly pid: number;
  /** Null while it runs. 128 + the signal that ended it. */
  readonly exitCode: number | null;
}

export interface StartedContainer {
  /** The container's first process, by the machine's numbers. */
  readonly pid: number;
  /** The process that waits for it and writes down its end. It ends a moment later. */
  readonly shimPid: number;
  /**
   * Resolves when the shim has ended, and the state says how the container did. For a container that an earlier launcher
   * started nobody says so: look at `state` and at the shim's pid.
   */
  readonly ended: Promise<void>;
}

export interface ExecSpec extends ProgramSpec {
  /** Of the container. */
  readonly pid: number;
  readonly cgroups: readonly CgroupDirectory[];
  readonly hasOwnUsers: boolean;
  readonly terminal: { readonly rows: number; readonly columns: number } | null;
  readonly stdin: boolean;
}

/** What a started command is to its caller, who reads both outputs to their end or cancels them. */
export interface ExecProcess {
  readonly stdin: WritableStream<Uint8Array> | null;
  readonly stdout: ReadableStream<Uint8Array>;
  readonly stderr: ReadableStream<Uint8Array>;
  /** Rejects with {@linkcode LaunchError} when the command could not be started. */
  readonly exitCode: Promise<number>;
  /** Of its terminal. */
  resize(rows: number, columns: number): Promise<void>;
  kill(): void;
}

/** The step that failed, and why: `mount /data on /srv: ENOENT`. For a program that cannot be started, runc's words. */
export class LaunchError extends Error {
  override readonly name = "LaunchError";
  readonly step: string;
  /** `ENOENT` */
  readonly code: string;
  constructor(step: string, code: string, message = `${step}: ${code}`) {
    super(message);
    this.step = step;
    this.code = code;
  }
}

/** Starts what the specs say. Everything it starts outlives it. */
export interface Launcher {
  /** Its process holds its namespaces until it is killed; `ended` resolves then. */
  runSandbox(spec: SandboxSpec): Promise<{ readonly pid: number; readonly ended: Promise<void> }>;
  /** Resolves when the program runs: its exec has succeeded. @throws {LaunchError} */
  start(spec: ContainerSpec): Promise<StartedContainer>;
  state(directory: string): Promise<ContainerState>;
  exec(spec: ExecSpec): Promise<ExecProcess>;
  /**
   * The input of a container whose spec asked for one, also of one that an earlier launcher started. Closing it closes the
   * container's; aborting it leaves that open for whoever comes next.
   */
  attachStdin(directory: string): WritableStream<Uint8Array>;
  /** Of a container that has one. */
  resizeTerminal(pid: number, rows: number, columns: number): Promise<void>;
  /** Network calls of the machine alone: bridges, routes, address translation. */
  changeNetwork(calls: readonly NetworkCall[]): Promise<void>;
  /** Signals processes that are nobody's child here; those that have gone are passed over. */
  signal(pids: readonly number[], signal: string): Promise<void>;
}
