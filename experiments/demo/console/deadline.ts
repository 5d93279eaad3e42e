import { requestTimeoutMs } from "./limits.ts";
import type { ConsoleContext } from "./types.ts";

/** Runs `work`, and rejects at the request timeout or when the command is cancelled, even if `work` ignores its signal. */
export async function withDeadline<T>(
  { subject, signal }: Pick<ConsoleContext, "subject" | "signal">,
  timeoutError: () => Error,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  signal.throwIfAborted();
  const controller = new AbortController();
  const ended = Promise.withResolvers<never>();
  function end(reason: unknown): void {
    ended.reject(reason);
    controller.abort(reason);
  }
  const onAbort = () => end(signal.reason);
  const timer = subject.platform.timers.schedule(requestTimeoutMs, () => end(timeoutError()));
  signal.addEventListener("abort", onAbort);
  try {
    return await Promise.race([ended.promise, work(controller.signal)]);
  } finally {
    timer.cancel();
    signal.removeEventListener("abort", onAbort);
  }
}
