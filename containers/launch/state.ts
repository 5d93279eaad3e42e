/**
 * The file `state`, which every list writes in its working directory: how what it does stands, for whoever asks, also
 * after the launcher's end.
 */
import { fromUtf8 } from "../../base/bytes.ts";
import { AT_FDCWD, O } from "../syscalls/constants.ts";
import { errorName } from "../syscalls/errors.ts";
import { addressOf, Call } from "../syscalls/program.ts";
import { Steps } from "../syscalls/steps.ts";
import { launchError } from "./failures.ts";
import type { ContainerState, LaunchError } from "./types.ts";

/** Where in the file is what. The wait status is that of wait(2); the failure is the last, because its length varies. */
const offsets = { shimPid: 0, pid: 8, waitStatus: 16, failure: 24 } as const;

/** Of the file, in every process of a list: whatever was open is closed before, so it gets the lowest number. */
export const stateFd = 3;

/** What every list begins with: nothing inherited but its three pipes, a session of its own, and its state. */
export function beginList(first?: (steps: Steps) => void): Steps {
  const steps = new Steps(stateFd);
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

/** Writes down a pid, or how one ended. */
export function recordState(steps: Steps, what: "shimPid" | "pid" | "waitStatus", value: Call | Uint8Array): void {
  steps.may("pwrite64", stateFd, addressOf(value), what === "waitStatus" ? 4 : 8, offsets[what]);
}

export interface ListState extends ContainerState {
  /** The process that the launcher started; 0 when it did not come so far. */
  readonly shimPid: number;
  /** Why it did not come to what it was to do. */
  readonly failure: LaunchError | null;
}

export function readState(bytes: Uint8Array): ListState {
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

/** Of a wait status: 128 + the signal when one ended the process, as shells say it. */
function exitCode(waitStatus: number): number {
  const signal = waitStatus & 0x7f;
  return signal === 0 ? (waitStatus >> 8) & 0xff : 128 + signal;
}

/** What {@linkcode Steps} write: the error as a negative number of 4 bytes, and the step. The first failure counts. */
function readFailure(bytes: Uint8Array): LaunchError {
  const errno = -new DataView(bytes.buffer, bytes.byteOffset).getInt32(0, true);
  const end = bytes.indexOf(0, 4);
  return launchError(fromUtf8(bytes.subarray(4, end < 0 ? bytes.length : end)), errorName(errno));
}
