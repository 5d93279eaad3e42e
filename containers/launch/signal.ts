import { signalNumber } from "../syscalls/signals.ts";
import type { Call } from "../syscalls/program.ts";
import { beginSyscallList } from "./state.ts";
import { LaunchError } from "./types.ts";

/** Builds a list that signals the given processes, and skips those that have exited. */
export function signalSyscalls(pids: readonly number[], signal: string): Call[] {
  const number = signalNumber(signal);
  if (number === null) throw new LaunchError(`send ${signal}`, "EINVAL");
  const steps = beginSyscallList();
  for (const pid of pids) {
    steps.must(`send ${signal} to ${pid}`, "kill", pid, number);
    steps.unless("ESRCH");
  }
  return steps.finish();
}
