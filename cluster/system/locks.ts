import { DeadlineError, defaultWaitMs, scaledTimeout } from "./deadlines.ts";

const lockPollMs = 20;

/**
 * Takes an exclusive lock on a file, held until the file is closed or the process exits.
 * @param holder describes the likely holder in the timeout error @throws DeadlineError
 */
export async function lockFile(path: string, holder: string, waitMs = defaultWaitMs): Promise<Deno.FsFile> {
  const file = await Deno.open(path, { create: true, write: true, mode: 0o600 });
  const deadline = performance.now() + scaledTimeout(waitMs);
  try {
    while (!await file.tryLock(true)) {
      if (performance.now() > deadline) throw new DeadlineError(holder, scaledTimeout(waitMs));
      await new Promise((resolve) => setTimeout(resolve, lockPollMs));
    }
    return file;
  } catch (error) {
    file.close();
    throw error;
  }
}

/** Runs `body` while holding an exclusive lock on a file. @throws DeadlineError */
export async function withLock<T>(path: string, body: () => Promise<T>): Promise<T> {
  using _lock = await lockFile(path, `another command, which holds the lock ${path}`);
  return await body();
}
