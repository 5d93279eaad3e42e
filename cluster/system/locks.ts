import { poll } from "../../platform/async/mod.ts";
import { DiskError } from "../../platform/mod.ts";
import { DeadlineError, defaultWaitMs, scaledTimeout } from "./deadlines.ts";
import { hostPlatform } from "./host.ts";

/** An exclusive lock, held until it is disposed or the process exits. */
export interface FileLock extends Disposable {
  /** False once the locked file has been removed, even if another one has taken its name. */
  isCurrent(): Promise<boolean>;
}

/** @param holder describes the likely holder in the timeout error @throws DeadlineError */
export async function lockFile(
  path: string,
  holder: string,
  waitMs = defaultWaitMs,
  platform = hostPlatform,
): Promise<FileLock> {
  const timeoutMs = scaledTimeout(waitMs);
  // The holder may remove the directory. A waiter then gets a stale lock, and must not create the file again.
  const retry = () =>
    platform.disk.tryLock(path, { shared: false, create: false }).catch((error) => {
      if (!(error instanceof DiskError && error.kind === "notFound")) throw error;
      return { isCurrent: () => Promise.resolve(false), release() {} };
    });
  const lock = await platform.disk.tryLock(path, { shared: false }) ??
    await poll(platform, { timeoutMs, intervalMs: 20 }, retry);
  if (lock === undefined) throw new DeadlineError(holder, timeoutMs);
  return { isCurrent: lock.isCurrent, [Symbol.dispose]: lock.release };
}

/** Runs `body` while holding an exclusive lock on a file. @throws DeadlineError */
export async function withLock<T>(path: string, body: () => Promise<T>, platform = hostPlatform): Promise<T> {
  using _lock = await lockFile(path, `another command, which holds the lock ${path}`, defaultWaitMs, platform);
  return await body();
}
