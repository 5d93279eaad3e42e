import { dirname, resolve } from "node:path";
import { identify, isAlive, makeCallersDirectory, parseProcess, stretched } from "../../system/mod.ts";
import { cannotChange } from "./files.ts";

const waitMs = 3_000;
const pollMs = 30;

/**
 * Runs `body` while holding the lock that kubectl and kind take, a file `NAME.lock` that must not exist before. Where none can be
 * made, because the directory is not writable, nobody else can write either.
 */
export async function withKubeconfigLock<T>(path: string, body: () => Promise<T>): Promise<T> {
  const lock = `${path}.lock`;
  const deadline = performance.now() + stretched(waitMs);
  let held = false;
  while (!held) {
    try {
      await makeCallersDirectory(resolve(dirname(path)));
      await create(lock);
      held = true;
    } catch (cause) {
      if (!(cause instanceof Deno.errors.AlreadyExists)) break;
      // Not before the deadline: a holder in another pid namespace looks dead, but is done within milliseconds.
      if (performance.now() > deadline && !removeIfStale(lock)) {
        throw cannotChange(path, "another program is changing it", cause, `remove ${lock} if none does`);
      }
      await new Promise((resolve) => setTimeout(resolve, pollMs));
    }
  }
  try {
    return await body();
  } finally {
    if (held) await Deno.remove(lock).catch(() => {});
  }
}

/** A symbolic link, because it gets its content, the holder, in the step that creates it. It excludes kubectl as a file does. */
async function create(lock: string): Promise<void> {
  try {
    await Deno.symlink(JSON.stringify(identify(Deno.pid)), lock);
  } catch {
    // The file system may have no symbolic links. Any other error comes again here.
    (await Deno.open(lock, { write: true, createNew: true, mode: 0o600 })).close();
  }
}

/** @returns true when the lock is gone: it was that of a command of ours that has been killed */
function removeIfStale(lock: string): boolean {
  try {
    const holder = parseProcess(Deno.readLinkSync(lock));
    if (holder === null || isAlive(holder)) return false;
    Deno.removeSync(lock);
    return true;
  } catch (error) {
    return error instanceof Deno.errors.NotFound;
  }
}
