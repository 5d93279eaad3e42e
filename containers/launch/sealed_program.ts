/**
 * Runs programs from a sealed memfd, because a container could otherwise overwrite the executable of a process that
 * enters it, through /proc/PID/exe (CVE-2019-5736).
 */
import { AT_EMPTY_PATH, F, PR } from "../syscalls/constants.ts";
import { bootProgram } from "../syscalls/executable.ts";
import type { CpuArchitecture } from "../syscalls/numbers.ts";
import { wordArray } from "../syscalls/program.ts";
import type { SyscallListBuilder } from "../syscalls/steps.ts";

const allowSealing = 2; // MFD_ALLOW_SEALING
const allSeals = 15; // F_SEAL_SEAL, SHRINK, GROW and WRITE
/** The memfd's descriptor. It stays open across the exec, which tells the list that it is on its second run. */
const sealedFd = 199;

interface Launch {
  readonly name: string;
  readonly program: Uint8Array;
  readonly env: Readonly<Record<string, string>>;
}

/** Executes `program` from a sealed memfd. If vm.memfd_noexec=2 forbids that, the list continues. */
export function execFromSealedMemfd(steps: SyscallListBuilder, { name, program, env }: Launch): void {
  const file = steps.may("memfd_create", name.slice(name.lastIndexOf("/") + 1), allowSealing);
  steps.may("write", file, program, program.length);
  steps.may("fcntl", file, F.ADD_SEALS, allSeals);
  steps.may("dup3", file, sealedFd, 0);
  steps.may("close", file);
  const environment = wordArray(...Object.entries(env).map(([key, value]) => `${key}=${value}`), 0);
  steps.may("execveat", sealedFd, "", wordArray(name, 0), environment, AT_EMPTY_PATH);
}

const bootPrograms: Partial<Record<CpuArchitecture, Uint8Array>> = {};

/** Re-executes the list under a sealed copy of the boot program. This must be the first thing that the list does. */
export function reexecFromSealedMemfd(steps: SyscallListBuilder, processor: CpuArchitecture, env: Launch["env"]): void {
  const probe = steps.may("fcntl", sealedFd, F.GETFD);
  execFromSealedMemfd(steps, {
    name: "sauropod-shim",
    program: bootPrograms[processor] ??= bootProgram(processor),
    env,
  });
  probe.next.zero = steps.may("prctl", PR.SET_NAME, "sauropod-shim", 0, 0, 0);
}
