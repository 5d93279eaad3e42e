/** Builds the system-call list that runs a command in a container (CRI `Exec`) and waits for it from outside. */
import { CLONE, O, PR, SIGKILL } from "../syscalls/constants.ts";
import type { CpuArchitecture } from "../syscalls/numbers.ts";
import type { Call } from "../syscalls/program.ts";
import type { SyscallListBuilder } from "../syscalls/steps.ts";
import { reopenNullInput } from "./devices.ts";
import { closeFdsFrom, openFile } from "./files.ts";
import type { HostInfo } from "./host.ts";
import { execProgram } from "./program.ts";
import { reexecFromSealedMemfd } from "./sealed_program.ts";
import { beginSyscallList, recordState, stateFd } from "./state.ts";
import { outputDrainSeconds } from "./streams.ts";
import { openTerminal, resizeTerminal, setControllingTerminal, terminalFd } from "./terminal.ts";
import type { ExecSpec } from "./types.ts";
import type { IdMapping } from "./user_namespace.ts";

/** @param idMapping maps the container's user and group IDs to those of the host */
export function execSyscalls(spec: ExecSpec, host: HostInfo, idMapping: IdMapping, processor: CpuArchitecture): Call[] {
  const steps = beginSyscallList((steps) => reexecFromSealedMemfd(steps, processor, {}));
  // A container started by an earlier release may be missing from some cgroup v1 hierarchies.
  const cgroups = spec.cgroups.map(({ directory }) => {
    const file = openFile(steps, `${directory}/cgroup.procs`, O.WRONLY);
    steps.unless("ENOENT");
    return file;
  });
  // The pipes are chowned so that a non-root user can reopen /dev/stdout. Without stdin, descriptor 0 is the host's
  // /dev/null, whose owner must not change.
  for (const fd of spec.stdin ? [0, 1, 2] : [1, 2]) {
    steps.may("fchown", fd, idMapping.uid(spec.uid) ?? 0, idMapping.gid(spec.gid) ?? 0);
  }
  const container = openNamespaces(steps, spec);
  const { terminal, pid } = steps.inHelper("start the helper", () => {
    for (const { kind, file } of container) steps.must(`join the container's ${kind} namespace`, "setns", file, 0);
    const terminal = spec.terminal === null ? null : openTerminal(steps);
    if (spec.terminal !== null) resizeTerminal(steps, terminalFd, spec.terminal);
    const pid = steps.fork("start the command's process", CLONE.PARENT, () => {
      // Processes already in the container must not reach this one's file descriptors through /proc.
      steps.may("prctl", PR.SET_DUMPABLE, 0, 0, 0, 0);
      steps.may("setsid");
      for (const cgroup of cgroups) {
        steps.must("join the cgroup", "write", cgroup, "0", 1);
        steps.unless("EBADF");
      }
      if (!spec.stdin) reopenNullInput(steps);
      if (terminal !== null) setControllingTerminal(steps, terminal);
      closeFdsFrom(steps, stateFd + 1);
      execProgram(steps, spec, { host, beforeExec: () => steps.may("prctl", PR.SET_PDEATHSIG, SIGKILL, 0, 0, 0) });
    });
    return { terminal, pid };
  });

  recordState(steps, "pid", pid);
  const waitStatus = new Uint8Array(8);
  if (terminal === null) {
    for (const fd of [0, 1, 2]) steps.may("close", fd);
    steps.may("wait4", pid, waitStatus, 0, 0);
  } else {
    steps.may("close", terminal); // the master reads EOF only once every slave descriptor is closed
    steps.thread("copy input", () => steps.relay(0, terminalFd));
    const output = steps.thread("copy output", () => steps.relay(terminalFd, 1));
    steps.may("wait4", pid, waitStatus, 0, 0);
    steps.join(output, outputDrainSeconds);
  }
  recordState(steps, "waitStatus", waitStatus);
  return steps.finish();
}

/** The user namespace comes first, because it grants the capabilities to join the others. */
function openNamespaces(
  steps: SyscallListBuilder,
  { pid, hasOwnUsers }: ExecSpec,
): { readonly kind: string; readonly file: Call }[] {
  const kinds = [...(hasOwnUsers ? ["user"] : []), "pid", "net", "ipc", "uts", "cgroup", "mnt"];
  return kinds.map((kind) => ({ kind, file: openFile(steps, `/proc/${pid}/ns/${kind}`, O.RDONLY) }));
}
