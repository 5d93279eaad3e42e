/**
 * Checks whether containers can run by exercising each required feature in throwaway namespaces. Reading /proc is not
 * enough: kernel modules appear only after first use, and overlayfs depends on the backing file system.
 */
import { fromUtf8 } from "../base/bytes.ts";
import type { Processes } from "../platform/mod.ts";
import { mountAttrBytes } from "./launch/files.ts";
import { SyscallListRunner, type SyscallRunnerPlatform } from "./launch/lists.ts";
import { addNetworkCalls, openSockets } from "./launch/network.ts";
import { beginSyscallList } from "./launch/state.ts";
import { type LaunchError, type NetworkCall, sandboxNetworkFd } from "./launch/types.ts";
import { ipv4Bytes } from "./network/addresses.ts";
import { nftablesCall, routeCall } from "./network/cluster_network.ts";
import { createBridgeMessage, createVethMessage } from "./network/links.ts";
import { serviceRulesProbe } from "./network/nftables/probe.ts";
import { linkForAddress } from "./network/own_links.ts";
import { AT_FDCWD, CLONE, MOUNT_ATTR, MS, O } from "./syscalls/constants.ts";
import type { CpuArchitecture } from "./syscalls/numbers.ts";
import { type Call, wordArray } from "./syscalls/program.ts";
import type { SyscallListBuilder } from "./syscalls/steps.ts";

export { componentsCgroup, missingControllers } from "./confinement/cgroups/hierarchies.ts";

/** The checks, in the order in which they run. Only the last is optional. */
export const trialSteps = {
  namespaces: "create namespaces",
  overlay: "mount an overlay",
  mountAttributes: "set mount attributes",
  proc: "mount a new /proc",
  bridge: "create a bridge",
  veth: "create a veth pair",
  nftables: "load nftables rules for Services",
} as const;

export interface TrialOptions {
  /** An absolute scratch directory on the file system that containers would use. It is removed afterwards. */
  readonly directory: string;
  readonly processor: CpuArchitecture;
  /** When rootless, the wrapper command that runs its remaining arguments as root in a new user namespace. */
  readonly wrapper?: { readonly program: string; readonly args: readonly string[]; readonly path: string };
}

export type TrialResult =
  | { readonly kind: "passed"; readonly hasNftables: boolean }
  | { readonly kind: "failed"; readonly failure: LaunchError }
  /** The wrapper or the launcher's program did not run. */
  | { readonly kind: "notStarted"; readonly stderr: string };

/** @throws {ProcessError} when the wrapper or the launcher's program cannot be executed */
export async function probeContainerSupport(
  platform: SyscallRunnerPlatform,
  options: TrialOptions,
): Promise<TrialResult> {
  const { directory, processor, wrapper } = options;
  const processes: Processes = wrapper === undefined ? platform.processes : {
    spawn: (program, spawn) =>
      platform.processes.spawn(wrapper.program, {
        ...spawn,
        args: [...wrapper.args, program],
        env: { PATH: wrapper.path },
      }),
  };
  const lists = new SyscallListRunner({ ...platform, processes }, directory, processor);
  try {
    const child = await lists.start(trialList(wrapper !== undefined), directory);
    const [stderr] = await Promise.all([new Response(child.stderr).bytes(), child.stdout.cancel(), child.exited]);
    const { shimPid, failure } = await lists.state(directory);
    if (shimPid === 0) return { kind: "notStarted", stderr: fromUtf8(stderr).trim() };
    if (failure === null) return { kind: "passed", hasNftables: true };
    const isOptional = failure.step === trialSteps.nftables || failure.code === "EPROTONOSUPPORT";
    return isOptional ? { kind: "passed", hasNftables: false } : { kind: "failed", failure };
  } finally {
    await platform.disk.remove(directory, { recursive: true });
  }
}

function trialList(isRootless: boolean): Call[] {
  const steps = beginSyscallList();
  steps.must(trialSteps.namespaces, "unshare", CLONE.NEWNS | CLONE.NEWNET | CLONE.NEWIPC | CLONE.NEWUTS);
  steps.must(trialSteps.namespaces, "mount", 0, "/", 0, MS.REC | MS.PRIVATE, 0);
  tryOverlay(steps, isRootless);
  const child = steps.fork(trialSteps.namespaces, CLONE.NEWPID, () => {
    tryProc(steps);
    tryNetwork(steps);
    steps.may("exit_group", 0);
  });
  steps.may("wait4", child, 0, 0, 0);
  return steps.finish();
}

function tryOverlay(steps: SyscallListBuilder, isRootless: boolean): void {
  const label = trialSteps.overlay;
  for (const name of ["lower", "upper", "work", "merged"]) steps.must(label, "mkdirat", AT_FDCWD, name, 0o700);
  // Without `volatile`, unmounting would sync the whole backing file system.
  const options = `lowerdir=lower,upperdir=upper,workdir=work,volatile${isRootless ? ",userxattr" : ""}`;
  steps.must(label, "mount", "overlay", "merged", "overlay", 0, options);
  // The kernel creates these directories with mode 0, but an unprivileged user must be able to remove them.
  for (const path of ["work/work", "work/work/incompat", "work/work/incompat/volatile"]) {
    steps.may("fchmodat", AT_FDCWD, path, 0o700);
  }
  // On some file systems the mount succeeds, but read-only.
  steps.may("close", steps.must(label, "openat", AT_FDCWD, "merged/file", O.WRONLY | O.CREAT, 0o600));
  const attributes = wordArray(MOUNT_ATTR.NODEV, 0, 0, 0);
  steps.must(trialSteps.mountAttributes, "mount_setattr", AT_FDCWD, "merged", 0, attributes, mountAttrBytes);
}

/** In a user namespace the access-time flags must match those of the host's /proc. */
function tryProc(steps: SyscallListBuilder): void {
  const flags = MS.NOSUID | MS.NODEV | MS.NOEXEC;
  const noAccessTimes = 1024;
  const defaultMount = steps.may("mount", "proc", "lower", "proc", flags, 0);
  steps.must(trialSteps.proc, "mount", "proc", "lower", "proc", flags | noAccessTimes, 0);
  defaultMount.next.zero = steps.may("getpid");
}

function tryNetwork(steps: SyscallListBuilder): void {
  const link = (address: string) => linkForAddress(ipv4Bytes(address));
  const calls: NetworkCall[] = [
    routeCall(trialSteps.bridge, createBridgeMessage(link("10.64.1.1"))),
    routeCall(trialSteps.veth, createVethMessage(link("10.64.1.2"), link("10.64.1.3"))),
  ];
  const network = steps.must(trialSteps.proc, "openat", AT_FDCWD, "lower/self/ns/net", O.RDONLY, 0);
  steps.must(trialSteps.veth, "dup3", network, sandboxNetworkFd, 0);
  addNetworkCalls(steps, calls, openSockets(steps, calls, "host"));
  // This check comes last and uses its own socket, because containers can run without netfilter.
  const rules = [nftablesCall(trialSteps.nftables, serviceRulesProbe())];
  addNetworkCalls(steps, rules, openSockets(steps, rules, "host"));
}
