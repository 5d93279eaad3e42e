/** Sandboxes and containers as in an OCI config.json: directories, IDs and limits, but no pods, images or clusters. */

/** A program and its privileges (OCI `process`). */
export interface ProgramSpec {
  /** The program and its arguments. A program name without a slash is looked up in PATH inside the container. */
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The working directory inside the container. It is created if it is missing. */
  readonly cwd: string;
  readonly uid: number;
  readonly gid: number;
  readonly groups: readonly number[];
  /** The capabilities to keep, named without the CAP_ prefix. */
  readonly capabilities: readonly string[];
  readonly noNewPrivileges: boolean;
  /** The seccomp filter as classic BPF, 8 bytes per instruction, or null for none. */
  readonly seccomp: Uint8Array | null;
  readonly rlimits?: readonly { readonly resource: number; readonly soft: bigint; readonly hard: bigint }[];
}

/** One network operation as data. `containers/network` builds it, and a system-call list executes it. */
export type NetworkCall =
  & {
    /** The name of the step in error messages, such as `set eth0 up`. */
    readonly label: string;
    readonly side: "host" | "sandbox";
    /** The errors to ignore, such as `EEXIST`. */
    readonly unless?: readonly string[];
  }
  & (
    /** A netlink message that requests an ack. `family` is 0 for NETLINK_ROUTE or 12 for NETLINK_NETFILTER. */
    | { readonly kind: "netlink"; readonly family: number; readonly message: Uint8Array }
    | { readonly kind: "ioctl"; readonly request: number; readonly argument: Uint8Array }
    /** A TCP connect to a struct sockaddr_in, to test reachability. */
    | { readonly kind: "reach"; readonly address: Uint8Array }
    /** Listens for `reach` until the last call. On the sandbox side, `networkOf` names another sandbox by its PID. */
    | { readonly kind: "listen"; readonly address: Uint8Array; readonly networkOf?: number }
    /** One link-layer frame, without its header, to a struct sockaddr_ll. */
    | { readonly kind: "packet"; readonly address: Uint8Array; readonly message: Uint8Array }
  );

/** The descriptor of the sandbox's network namespace, for the IFLA_NET_NS_FD that moves a link into it. */
export const sandboxNetworkFd = 30;

export interface SandboxSpec {
  /** An absolute directory that only this sandbox uses. */
  readonly directory: string;
  readonly hostname: string;
  readonly hostNetwork: boolean;
  /** With `hostNetwork`, the PID of a process whose network namespace is joined instead of the launcher's. */
  readonly networkOf?: number;
  readonly hostIpc: boolean;
  /** Whether the containers share a PID namespace, in which the sandbox is PID 1 and reaps orphans. */
  readonly sharePid: boolean;
  /** The sysctls to set (OCI `linux.sysctl`), named as for sysctl(8). */
  readonly sysctls: Readonly<Record<string, string>>;
  /** The calls that configure the network. They run in order, once the network namespace exists. */
  readonly network: readonly NetworkCall[];
  /** The ID mappings of a new user namespace, or null to stay in the launcher's. */
  readonly users: UserMapping | null;
  /** The `cgroup.procs` files of the cgroups to join. */
  readonly cgroups: readonly string[];
  /** Whether the sandbox is killed when the launcher's process exits. */
  readonly endsWithLauncher?: boolean;
  /** Environment variables that mark the sandbox's process, so that cleanup can find it. */
  readonly marks: Readonly<Record<string, string>>;
}

/** The lines of uid_map and gid_map (OCI `linux.uidMappings` and `linux.gidMappings`). */
export interface UserMapping {
  readonly uids: readonly (readonly [inside: number, outside: number, count: number])[];
  readonly gids: readonly (readonly [inside: number, outside: number, count: number])[];
}

export interface MountSpec {
  /** The absolute path on the host. */
  readonly source: string;
  /** The absolute path in the container. If it is missing, it is created as a file or a directory to match `source`. */
  readonly target: string;
  readonly isFile: boolean;
  readonly readOnly: boolean;
  readonly recursiveReadOnly: boolean;
  readonly propagation: "private" | "slave" | "shared";
  /** Whether the source is a block device that the container may open. */
  readonly isDevice?: boolean;
  /** Refuses a symbolic link anywhere in `source`, which may have been put there since the path was checked. */
  readonly withoutLinks?: boolean;
  /** A read-only image volume's layers, uppermost first. `source` is then a directory in them, or "" for the root. */
  readonly layers?: readonly string[];
}

/** A cgroup's directory in one hierarchy. Cgroup v1 has several hierarchies, and v2 has one. */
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
  /** An overlay of the given layers, uppermost first. Writes go to `upper/` in the container's directory. */
  | { readonly kind: "layers"; readonly lower: readonly string[] }
  /** The host's installed programs, mounted read-only, and none of its other files. */
  | { readonly kind: "host" };

export interface ContainerSpec extends ProgramSpec {
  /** An absolute directory that only this container uses, for its state, output and writable layer. */
  readonly directory: string;
  readonly root: RootSpec;
  readonly readOnlyRoot: boolean;
  /** The directories that stay writable despite `readOnlyRoot`. */
  readonly writable?: readonly string[];
  readonly mounts: readonly MountSpec[];
  /** The PID of the sandbox, whose network, IPC and UTS namespaces the container joins. */
  readonly sandboxPid: number;
  /** Set if the sandbox is in the launcher's network namespace, to skip a setns that only the host's root may call. */
  readonly keepsNetwork?: boolean;
  /** The PID namespace. `of` selects that of another container, by the PID of its process. */
  readonly pidNamespace: "own" | "sandbox" | "host" | { readonly of: number };
  readonly hasOwnUsers: boolean;
  readonly cgroups: readonly CgroupDirectory[];
  readonly cgroupVersion: 1 | 2;
  readonly oomScoreAdj: number;
  /** Whether the container gets every device, no masked or read-only paths, and a writable /sys. */
  readonly privileged: boolean;
  /** Whether the masked and read-only paths are left out (`procMount: Unmasked`). */
  readonly unmasked: boolean;
  /** The devices that the cgroup allows besides the standard ones. Mounts with `isDevice` provide their nodes. */
  readonly devices: readonly AllowedDevice[];
  readonly terminal: boolean;
  readonly stdin: boolean;
  /** The size at which `stdout` and `stderr` stop growing until their reader truncates them. Default: no limit. */
  readonly maxOutputBytes?: number;
  /** Whether the container is killed, and its cgroups removed, when the launcher's process exits. */
  readonly endsWithLauncher?: boolean;
  readonly marks: Readonly<Record<string, string>>;
}

export interface ContainerState {
  /** The host PID of the container's init process, or 0 before it has started. */
  readonly pid: number;
  /** The exit code, or null while the container runs. Death by a signal gives 128 plus its number. */
  readonly exitCode: number | null;
}

export interface StartedContainer {
  /** The host PID of the container's init process. */
  readonly pid: number;
  /** The PID of the shim, which waits for the container, records its exit and then exits. */
  readonly shimPid: number;
  /**
   * Resolves when the shim has exited, at which point the state has the exit code. A container started by an earlier
   * launcher has no such promise: poll `state` and the shim's PID instead.
   */
  readonly ended: Promise<void>;
}

export interface ExecSpec extends ProgramSpec {
  /** The host PID of the container's init process. */
  readonly pid: number;
  readonly cgroups: readonly CgroupDirectory[];
  readonly hasOwnUsers: boolean;
  readonly terminal: { readonly rows: number; readonly columns: number } | null;
  readonly stdin: boolean;
}

/** A running exec session. The caller must read both outputs to the end or cancel them. */
export interface ExecProcess {
  readonly stdin: WritableStream<Uint8Array> | null;
  readonly stdout: ReadableStream<Uint8Array>;
  readonly stderr: ReadableStream<Uint8Array>;
  /** Rejects with {@linkcode LaunchError} when the command could not be started. */
  readonly exitCode: Promise<number>;
  resize(rows: number, columns: number): Promise<void>;
  kill(): void;
}

/** A failed step and its errno, such as `mount /data on /srv: ENOENT`. A failed exec has runc's message instead. */
export class LaunchError extends Error {
  override readonly name = "LaunchError";
  readonly step: string;
  /** The errno's name, such as `ENOENT`. */
  readonly code: string;
  constructor(step: string, code: string, message = `${step}: ${code}`) {
    super(message);
    this.step = step;
    this.code = code;
  }
}

/** Starts sandboxes and containers. They outlive the launcher unless their spec sets `endsWithLauncher`. */
export interface Launcher {
  /** Starts a sandbox. Its process holds the namespaces until it is killed, and `ended` resolves then. */
  runSandbox(spec: SandboxSpec): Promise<{ readonly pid: number; readonly ended: Promise<void> }>;
  /** Resolves once the container's execve has succeeded. @throws {LaunchError} if a step fails */
  start(spec: ContainerSpec): Promise<StartedContainer>;
  state(directory: string): Promise<ContainerState>;
  exec(spec: ExecSpec): Promise<ExecProcess>;
  /**
   * Opens the stdin of a container whose spec has `stdin`, even if an earlier launcher started it. Closing the stream
   * closes the container's stdin; aborting it leaves stdin open for the next client.
   */
  attachStdin(directory: string): WritableStream<Uint8Array>;
  resizeTerminal(pid: number, rows: number, columns: number): Promise<void>;
  /** Runs network calls in the host's namespace, for bridges, routes and NAT. */
  changeNetwork(calls: readonly NetworkCall[]): Promise<void>;
  /** Signals processes that need not be children of this one. Those that have exited are skipped. */
  signal(pids: readonly number[], signal: string): Promise<void>;
}
