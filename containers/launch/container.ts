/**
 * Builds the system-call list that starts a container: OCI `create` and `start` in one step. Three processes run parts
 * of it. The shim, which the launcher spawns, opens what is needed from the host and later waits for the container. A
 * short-lived helper joins the sandbox's namespaces, so that the shim stays outside them. The helper clones the
 * container's init process as a child of the shim; that process prepares the rootfs (rootfs.ts) and executes the
 * program (program.ts).
 */
import { AT_FDCWD, AT_REMOVEDIR, CLONE, O, PR, SIGKILL } from "../syscalls/constants.ts";
import type { CpuArchitecture } from "../syscalls/numbers.ts";
import type { Call } from "../syscalls/program.ts";
import type { SyscallListBuilder } from "../syscalls/steps.ts";
import { restrictDevices } from "./device_cgroup.ts";
import { closeFdsFrom, openFile } from "./files.ts";
import type { HostInfo } from "./host.ts";
import { encodeInt32s, execProgram } from "./program.ts";
import { makeRootDirectories, mountIdMappedLayers } from "./root_mount.ts";
import { openBindMounts, prepareRootfs } from "./rootfs.ts";
import { openSharedMemoryTree } from "./sandbox.ts";
import { reexecFromSealedMemfd } from "./sealed_program.ts";
import { beginSyscallList, recordState, stateFd } from "./state.ts";
import { openStreams } from "./streams.ts";
import type { ContainerSpec } from "./types.ts";
import { closeUserNamespace, type IdMapping, openUserNamespace } from "./user_namespace.ts";

const launcherFd = stateFd + 1;

/** @param idMapping maps the sandbox's user and group IDs to those of the host */
export function containerSyscalls(
  spec: ContainerSpec,
  host: HostInfo,
  idMapping: IdMapping,
  processor: CpuArchitecture,
): Call[] {
  const steps = beginSyscallList((steps) => reexecFromSealedMemfd(steps, processor, spec.marks));
  setOomScore(steps, spec.oomScoreAdj);
  // The launcher waits for this pipe to close. It is close-on-exec, so it stays open through every step that can fail.
  steps.must("keep the launcher's pipe", "dup3", 1, launcherFd, O.CLOEXEC);
  const streams = openStreams(steps, spec, idMapping);
  const cgroupDirectories = spec.cgroups.map(({ directory }) => directory);
  // The process is single-threaded, so `tasks` is enough on cgroup v1. Moving one thread avoids a kernel lock that
  // waits for an RCU grace period.
  const members = spec.cgroupVersion === 1 ? "tasks" : "cgroup.procs";
  const cgroups = cgroupDirectories.map((directory) => openFile(steps, `${directory}/${members}`, O.WRONLY));
  // The cgroup must be readable by any user, because language runtimes size heaps and thread pools from its files.
  for (const directory of cgroupDirectories) steps.may("fchmodat", AT_FDCWD, directory, 0o755);
  if (host.isHostRoot && !spec.privileged) restrictDevices(steps, spec);
  if (spec.endsWithLauncher) watchLauncher(steps);
  makeRootDirectories(steps, spec, idMapping);
  const isMapped = spec.hasOwnUsers && host.isHostRoot;
  if (isMapped) openUserNamespace(steps, spec.sandboxPid);
  const layers = isMapped ? mountIdMappedLayers(steps, spec) : null;
  // An unprivileged shim cannot call open_tree. The container's process then does it, as root of its user namespace.
  const detached = host.isRoot ? openBindMounts(steps, spec, host) : null;
  const shm = openSharedMemoryTree(steps, spec, host);
  const sandbox = openNamespaces(steps, spec);

  const pid = steps.inHelper("start the helper", () => {
    for (const { kind, file } of sandbox) steps.must(`join the sandbox's ${kind} namespace`, "setns", file, 0);
    const cloneFlags = CLONE.NEWNS | (spec.pidNamespace === "own" ? CLONE.NEWPID : 0);
    return steps.fork("start the container's process", CLONE.PARENT | cloneFlags, () => {
      steps.may("setsid");
      for (const cgroup of cgroups) steps.must("join the cgroup", "write", cgroup, "0", 1);
      steps.must("make a cgroup namespace", "unshare", CLONE.NEWCGROUP);
      prepareRootfs(steps, spec, {
        host,
        layers,
        shm,
        detached: detached ?? openBindMounts(steps, spec, host),
        connectStreams: () => streams.connect(steps),
      });
      closeFdsFrom(steps, launcherFd + 1);
      // In a shared PID namespace, other processes must not reach this process's file descriptors through /proc.
      if (spec.pidNamespace !== "own" && !host.hasSingleId) steps.may("prctl", PR.SET_DUMPABLE, 0, 0, 0, 0);
      execProgram(steps, spec, { host });
    });
  });

  // The rest runs in the shim. It outlives the launcher and keeps only the container's streams and state file open.
  recordState(steps, "pid", pid);
  const trees = Object.values(detached ?? {}).flat().map(({ tree }) => tree);
  const namespaces = sandbox.map(({ file }) => file);
  const files = [0, 1, 2, launcherFd, shm, ...namespaces, ...cgroups, ...trees, ...(layers === null ? [] : [layers])];
  for (const file of files) steps.may("close", file);
  if (isMapped) closeUserNamespace(steps);
  steps.may("chdir", "/");
  streams.copy(steps);
  if (spec.endsWithLauncher) killWithLauncher(steps, pid);
  const waitStatus = new Uint8Array(8);
  steps.may("wait4", pid, waitStatus, 0, 0);
  streams.finish(steps);
  // Overlayfs leaves this directory with mode 0, which would keep a rootless user from removing it.
  steps.may("fchmodat", AT_FDCWD, `${spec.directory}/work/work`, 0o700);
  for (const directory of spec.endsWithLauncher ? cgroupDirectories : []) {
    steps.may("unlinkat", AT_FDCWD, directory, AT_REMOVEDIR);
  }
  recordState(steps, "waitStatus", waitStatus);
  return steps.finish();
}

const launcherPidFd = 104;

function watchLauncher(steps: SyscallListBuilder): void {
  const process = steps.must("watch the launcher", "pidfd_open", steps.may("getppid"), 0);
  steps.must("watch the launcher", "dup3", process, launcherPidFd, O.CLOEXEC);
  steps.may("close", process);
}

/** Kills the container when the launcher exits. PR_SET_PDEATHSIG is unsuitable, because a UID change clears it. */
function killWithLauncher(steps: SyscallListBuilder, pid: Call): void {
  const readable = 1; // POLLIN on a pidfd means that the process has exited
  steps.thread("watch the launcher", () => {
    const wait = steps.may("ppoll", encodeInt32s([launcherPidFd, readable]), 1, 0, 0, 0);
    wait.next.failed = wait;
    steps.may("kill", pid, SIGKILL);
  });
}

/** The container inherits OCI `process.oomScoreAdj` from the shim. Errors are ignored: lowering it needs root. */
function setOomScore(steps: SyscallListBuilder, score: number): void {
  const text = String(score);
  const file = steps.may("openat", AT_FDCWD, "/proc/self/oom_score_adj", O.WRONLY | O.CLOEXEC, 0);
  steps.may("write", file, text, text.length);
  steps.may("close", file);
}

/** Opens the namespaces to join (OCI `linux.namespaces` with a `path`). New ones are created with the process. */
function openNamespaces(
  steps: SyscallListBuilder,
  spec: ContainerSpec,
): { readonly kind: string; readonly file: Call }[] {
  const { pidNamespace, sandboxPid, hasOwnUsers, keepsNetwork = false } = spec;
  const sharedNamespaces = [...(hasOwnUsers ? ["user"] : []), ...(keepsNetwork ? [] : ["net"]), "ipc", "uts"];
  const kinds = sharedNamespaces.map((kind) => ({ kind, of: sandboxPid }));
  if (pidNamespace === "sandbox") kinds.push({ kind: "pid", of: sandboxPid });
  else if (typeof pidNamespace === "object") kinds.push({ kind: "pid", of: pidNamespace.of });
  return kinds.map(({ kind, of }) => ({ kind, file: openFile(steps, `/proc/${of}/ns/${kind}`, O.RDONLY) }));
}
