import { dirname, resolve } from "node:path";
import {
  hostPlatform,
  identifyProcess,
  isAlive,
  makeCallersDirectory,
  parseProcess,
  scaledTimeout,
  signalProcess,
} from "../../system/mod.ts";
import { cannotEditError } from "./files.ts";

const waitMs = 3_000;
const pollMs = 30;

/** Runs `body` holding `PATH.lock`, as kubectl and kind do. An unwritable directory has no other writer to lock out. */
export async function withKubeconfigLock<T>(path: string, body: () => Promise<T>): Promise<T> {
  const lock = `${path}.lock`;
  const deadline = performance.now() + scaledTimeout(waitMs);
  let isLocked = false;
  while (!isLocked) {
    try {
      await makeCallersDirectory(resolve(dirname(path)));
      await create(lock);
      isLocked = true;
    } catch (cause) {
      if (!(cause instanceof Deno.errors.AlreadyExists)) break;
      // Break a stale lock only after the deadline, because a live holder in another PID namespace looks dead.
      if (performance.now() > deadline && !removeIfStale(lock)) {
        throw cannotEditError(path, "another program is changing it", cause, `remove ${lock} if none does`);
      }
      await new Promise((resolve) => setTimeout(resolve, pollMs));
    }
  }
  try {
    return await body();
  } finally {
    // A lock that came back after a loss of power would block kubectl's changes.
    if (isLocked) {
      await Deno.remove(lock).then(() => hostPlatform.disk.syncDirectory(resolve(dirname(lock)))).catch(() => {});
    }
  }
}

/** Creates the lock as a symlink, which records the holder atomically. It blocks kubectl just as a file does. */
async function create(lock: string): Promise<void> {
  try {
    await Deno.symlink(JSON.stringify(identifyProcess(Deno.pid) ?? { pid: Deno.pid, startTime: "" }), lock);
  } catch {
    // Use a plain file, as the filesystem may not support symlinks. Any other error is thrown again by this call.
    (await Deno.open(lock, { write: true, createNew: true, mode: 0o600 })).close();
  }
}

/** Removes the lock if the Sauropod process that held it is dead. @returns whether the lock is gone */
function removeIfStale(lock: string): boolean {
  try {
    const holder = parseProcess(Deno.readLinkSync(lock));
    // Without /proc a command has no start time, so any process with its pid counts as the holder.
    if (holder === null || (holder.startTime === "" ? signalProcess(holder.pid, 0) : isAlive(holder))) return false;
    Deno.removeSync(lock);
    return true;
  } catch (error) {
    return error instanceof Deno.errors.NotFound;
  }
}
