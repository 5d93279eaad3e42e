/** Each list's `state` file records PIDs, the wait status and the first failure, and outlives the launcher. */
import { fromUtf8 } from "../../base/bytes.ts";
import { AT_FDCWD, O } from "../syscalls/constants.ts";
import { errorName } from "../syscalls/errors.ts";
import { addressOf, Call } from "../syscalls/program.ts";
import { SyscallListBuilder } from "../syscalls/steps.ts";
import { launchError } from "./failures.ts";
import type { ContainerState, LaunchError } from "./types.ts";

/** The fields' byte offsets. The status is that of wait(2). The failure comes last, because its length varies. */
const offsets = { shimPid: 0, pid: 8, waitStatus: 16, failure: 24 } as const;

/** Every process of a list closes all descriptors above 2 first, so the state file's is always 3. */
export const stateFd = 3;

/** Starts a list: it creates a new session, closes inherited descriptors other than stdio, and opens the state file. */
export function beginSyscallList(first?: (steps: SyscallListBuilder) => void): SyscallListBuilder {
  const steps = new SyscallListBuilder(stateFd);
  first?.(steps);
  steps.may("setsid");
  steps.may("umask", 0);
  steps.may("close_range", stateFd, 0xffff_ffff, 0);
  const open = steps.may("openat", AT_FDCWD, "state", O.WRONLY | O.CREAT | O.TRUNC | O.CLOEXEC, 0o600);
  open.next.failed = steps.abort;
  steps.may("lseek", stateFd, offsets.failure, 0);
  recordState(steps, "shimPid", steps.may("getpid"));
  return steps;
}

export function recordState(
  steps: SyscallListBuilder,
  what: "shimPid" | "pid" | "waitStatus",
  value: Call | Uint8Array,
): void {
  steps.may("pwrite64", stateFd, addressOf(value), what === "waitStatus" ? 4 : 8, offsets[what]);
}

export interface LaunchState extends ContainerState {
  /** The PID of the process that the launcher spawned, or 0 if the list did not get as far as recording it. */
  readonly shimPid: number;
  readonly failure: LaunchError | null;
}

export function readState(bytes: Uint8Array): LaunchState {
  const padded = new Uint8Array(Math.max(bytes.length, offsets.failure + 4));
  padded.set(bytes);
  const view = new DataView(padded.buffer);
  return {
    shimPid: view.getUint32(offsets.shimPid, true),
    pid: view.getUint32(offsets.pid, true),
    exitCode: bytes.length < offsets.waitStatus + 4 ? null : exitCode(view.getUint32(offsets.waitStatus, true)),
    failure: bytes.length <= offsets.failure ? null : readFailure(padded.subarray(offsets.failure)),
  };
}

/** Converts a wait status to an exit code. As in a shell, death by a signal gives 128 plus its number. */
function exitCode(waitStatus: number): number {
  const signal = waitStatus & 0x7f;
  return signal === 0 ? (waitStatus >> 8) & 0xff : 128 + signal;
}

/** Decodes the first failure from {@linkcode SyscallListBuilder}: a negative errno in 4 bytes, the step's label and a zero byte. */
function readFailure(bytes: Uint8Array): LaunchError {
  const errno = -new DataView(bytes.buffer, bytes.byteOffset).getInt32(0, true);
  const end = bytes.indexOf(0, 4);
  return launchError(fromUtf8(bytes.subarray(4, end < 0 ? bytes.length : end)), errorName(errno));
}
