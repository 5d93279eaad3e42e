/**
 * Builds the system-call list that creates a pod sandbox: one small process that holds the namespaces which the pod's
 * containers share. A helper stays in the host's namespaces to write the ID maps and configure the network, because the
 * sandbox can do neither once it has unshared.
 */
import { AT_EMPTY_PATH, AT_FDCWD, CLONE, MS, O, OPEN_TREE_CLONE, PR, SIGCHLD, SIGKILL } from "../syscalls/constants.ts";
import { buildElfExecutable } from "../syscalls/executable.ts";
import type { CpuArchitecture } from "../syscalls/numbers.ts";
import { type Argument, type Call, wordArray } from "../syscalls/program.ts";
import { SyscallListBuilder } from "../syscalls/steps.ts";
import { openFile, socketPair, writeFile } from "./files.ts";
import type { HostInfo } from "./host.ts";
import { addNetworkCalls, openSockets } from "./network.ts";
import { setCapabilities } from "./program.ts";
import { pivotRoot } from "./root_mount.ts";
import { execFromSealedMemfd } from "./sealed_program.ts";
import { beginSyscallList, recordState } from "./state.ts";
import { mountSharedMemory } from "./system_files.ts";
import { type ContainerSpec, LaunchError, sandboxNetworkFd, type SandboxSpec, type UserMapping } from "./types.ts";
import { becomeRoot } from "./user_namespace.ts";

export function sandboxSyscalls(spec: SandboxSpec, host: HostInfo, processor: CpuArchitecture): Call[] {
  const steps = beginSyscallList();
  for (const path of spec.cgroups) writeFile(steps, path, "0");
  const self = openFile(steps, "/proc/self", O.PATH);
  const [here, there] = socketPair(steps);
  const helper = steps.fork("start the helper", 0, () => {
    steps.may("close", here);
    waitForPeer(steps, there);
    if (spec.users !== null) mapUsers(steps, self, spec.users, host);
    configureNetwork(steps, self, spec);
    notifyPeer(steps, there);
    steps.may("exit_group", 0);
  });
  steps.may("close", there);

  if (spec.networkOf !== undefined) {
    const network = openFile(steps, `/proc/${spec.networkOf}/ns/net`, O.RDONLY);
    steps.must("join the node's network", "setns", network, CLONE.NEWNET);
  }
  const users = spec.users === null ? 0 : CLONE.NEWUSER;
  const namespaceFlags = CLONE.NEWUTS | (spec.hostIpc ? 0 : CLONE.NEWIPC) | (spec.hostNetwork ? 0 : CLONE.NEWNET);
  steps.must("make the sandbox's namespaces", "unshare", users | namespaceFlags);
  notifyPeer(steps, here);
  waitForPeer(steps, here);
  steps.may("wait4", helper, 0, 0, 0);

  const root = mountRoot(steps, spec.directory);
  if (spec.users !== null) becomeRoot(steps);
  steps.must(`set the hostname ${spec.hostname}`, "sethostname", spec.hostname, spec.hostname.length);
  if (!spec.hostNetwork) openPortsAndPing(steps);
  for (const [name, value] of Object.entries(spec.sysctls)) writeFile(steps, sysctlPath(name, spec), value);
  steps.must("enter the root", "fchdir", root);
  pivotRoot(steps, host).detachOldRoot();
  if (spec.endsWithLauncher) steps.may("prctl", PR.SET_PDEATHSIG, SIGKILL, 0, 0, 0);
  if (spec.sharePid) {
    const pid = steps.fork("make a pid namespace", CLONE.NEWPID, () => execPause(steps, spec, processor));
    recordState(steps, "pid", pid);
    steps.may("close_range", 0, 0xffff_ffff, 0);
    steps.may("wait4", pid, 0, 0, 0);
  } else {
    recordState(steps, "pid", steps.may("getpid"));
    sleepForever(steps);
  }
  return steps.finish();
}

/** Wakes the other process from {@linkcode waitForPeer}, which aborts instead if this process exits first. */
function notifyPeer(steps: SyscallListBuilder, end: Argument): void {
  steps.may("write", end, "!", 1);
}

function waitForPeer(steps: SyscallListBuilder, end: Argument): void {
  const read = steps.may("read", end, new Uint8Array(1), 1);
  read.next.failed = read.next.zero = steps.abort;
}

/** Writes the sandbox's uid_map and gid_map. @param self a descriptor of the sandbox's directory in /proc */
function mapUsers(steps: SyscallListBuilder, self: Call, { uids, gids }: UserMapping, { isRoot }: HostInfo): void {
  const text = (ranges: UserMapping["uids"]) => ranges.map((range) => range.join(" ")).join("\n");
  writeFile(steps, "uid_map", text(uids), self);
  // Dropping a group can grant access to files that deny that group. So the kernel lets an unprivileged process write
  // gid_map only after setgroups is denied.
  if (!isRoot) writeFile(steps, "setgroups", "deny", self);
  writeFile(steps, "gid_map", text(gids), self);
}

function configureNetwork(steps: SyscallListBuilder, self: Call, { network }: SandboxSpec): void {
  if (network.length === 0) return;
  const sockets = [...openSockets(steps, network, "host")];
  for (const call of network) {
    if (call.kind !== "listen" || call.networkOf === undefined) continue;
    steps.must(call.label, "setns", openFile(steps, `/proc/${call.networkOf}/ns/net`, O.RDONLY), CLONE.NEWNET);
    sockets.push(...openSockets(steps, [call], "sandbox"));
  }
  const namespace = openFile(steps, "ns/net", O.RDONLY, self);
  steps.must("open the sandbox's network namespace", "dup3", namespace, sandboxNetworkFd, O.CLOEXEC);
  steps.must("enter the sandbox's network", "setns", sandboxNetworkFd, CLONE.NEWNET);
  const own = network.filter((call) => !("networkOf" in call));
  addNetworkCalls(steps, network, new Map([...sockets, ...openSockets(steps, own, "sandbox")]));
}

/** @throws LaunchError for a sysctl that belongs to none of the sandbox's own namespaces, and so would change the host */
function sysctlPath(name: string, { hostNetwork, hostIpc, users }: SandboxSpec): string {
  // As in sysctl(8), the first separator decides between dots and slashes, so an interface name may contain a dot.
  const path = /^[^/]*\./.test(name) ? name.replace(/[./]/g, (separator) => separator === "." ? "/" : ".") : name;
  if (path.split("/").includes("..")) throw new LaunchError(`set sysctl ${name}`, "EINVAL");
  const isNamespaced = /^kernel\/(hostname|domainname)$/.test(path) ||
    (!hostNetwork && path.startsWith("net/")) ||
    (!hostIpc && /^(kernel\/(shm|msg|sem)|fs\/mqueue\/)/.test(path)) ||
    (users !== null && path.startsWith("user/"));
  if (!isNamespaced) {
    throw new LaunchError(`set sysctl ${name}`, "EPERM", `sysctl ${name} is in none of the pod's own namespaces`);
  }
  return `/proc/sys/${path}`;
}

/**
 * Mounts the sandbox's root, which is the tmpfs that its containers share as /dev/shm. That needs no mount on the host,
 * and a container that may trace the sandbox finds nothing else under /proc/1/root.
 */
function mountRoot(steps: SyscallListBuilder, directory: string): Call {
  steps.must("make a mount namespace", "unshare", CLONE.NEWNS);
  steps.must("set mount propagation to rslave", "mount", 0, "/", 0, MS.REC | MS.SLAVE, 0);
  mountSharedMemory(steps, directory);
  return openFile(steps, directory, O.PATH);
}

/** Clones /dev/shm as a detached mount. It fails for a sandbox of an earlier release, whose root is read-only. */
export function openSharedMemoryTree(steps: SyscallListBuilder, spec: ContainerSpec, { isRoot }: HostInfo): Call {
  const kinds = isRoot ? ["mnt"] : ["user", "mnt"];
  const namespaces = kinds.map((kind) => openFile(steps, `/proc/${spec.sandboxPid}/ns/${kind}`, O.RDONLY));
  const tree = steps.inHelper("start a helper for /dev/shm", () => {
    for (const file of namespaces) steps.must("enter the sandbox for its /dev/shm", "setns", file, 0);
    const writeAccess = 2; // W_OK
    const check = steps.may("faccessat", AT_FDCWD, "/", writeAccess);
    // The result of the check is passed as the flags. It is 0 for a writable root; an error number makes the call fail.
    const root = steps.may("open_tree", AT_FDCWD, "/", check);
    const tree = steps.may("open_tree", root, "", OPEN_TREE_CLONE | O.CLOEXEC | AT_EMPTY_PATH);
    steps.may("close", root);
    return tree;
  });
  for (const file of namespaces) steps.may("close", file);
  return tree;
}

/** Lets any user bind low ports and send pings, as containerd 2 and Docker do. */
function openPortsAndPing(steps: SyscallListBuilder): void {
  const write = (name: string, ...values: string[]) => {
    const file = steps.may("openat", AT_FDCWD, `/proc/sys/net/ipv4/${name}`, O.WRONLY | O.CLOEXEC, 0);
    for (const value of values) steps.may("pwrite64", file, value, value.length, 0);
    steps.may("close", file);
  };
  write("ip_unprivileged_port_start", "0");
  // The kernel refuses a range that the user namespace does not map, so the widest accepted range remains.
  write("ping_group_range", "0 0", "0 65535", "0 2147483647");
}

/**
 * Runs the pause process, which is PID 1 of a shared PID namespace. It drops all capabilities, because a container with
 * CAP_SYS_PTRACE can trace it.
 */
function execPause(steps: SyscallListBuilder, { marks }: SandboxSpec, processor: CpuArchitecture): void {
  steps.must("set no_new_privs", "prctl", PR.SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  setCapabilities(steps, new Set());
  const pause = new SyscallListBuilder(-1);
  pause.may("prctl", PR.SET_DUMPABLE, 0, 0, 0, 0); // it runs outside the containers' cgroups and seccomp filters
  pause.may("prctl", PR.SET_NAME, "pause", 0, 0, 0);
  sleepForever(pause);
  execFromSealedMemfd(steps, { name: "/pause", program: buildElfExecutable(pause.finish(), processor), env: marks });
  sleepForever(steps);
}

/** Closes all descriptors. SIGCHLD is ignored, so the kernel reaps orphans that are reparented here. */
function sleepForever(steps: SyscallListBuilder): void {
  const ignore = 1;
  const bytesOfSignalSet = 8;
  steps.may("rt_sigaction", SIGCHLD, wordArray(ignore, 0, 0, 0), 0, bytesOfSignalSet);
  steps.may("close_range", 0, 0xffff_ffff, 0);
  const sleep = steps.may("ppoll", 0, 0, 0, 0, 0);
  sleep.next.failed = sleep.next.zero = sleep.next.more = sleep;
}
