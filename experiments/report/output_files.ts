import {
  CliError,
  failedError,
  hostPlatform,
  isSystemError,
  systemFailure,
  usageError,
} from "../../cluster/system/mod.ts";
import { DiskError } from "../../platform/mod.ts";

const lockName = ".sauropod-lock";
/** A command whose launcher was killed needs some seconds to take its cluster down and write its report. */
const lockWaitMs = 60_000;
const lockPollMs = 100;

/**
 * Keeps other commands from writing into a directory of results, and waits for one that still does.
 * @param onWait gets what is waited for, at the start of a wait
 * @throws CliError
 */
export async function lockDirectory(
  directory: string,
  signal: AbortSignal,
  onWait: (what: string) => void,
): Promise<AsyncDisposable | null> {
  const path = `${directory}/${lockName}`;
  const { disk, timers } = hostPlatform;
  await writeFiles(directory, {});
  for (let waitedMs = 0; waitedMs < lockWaitMs && !(waitedMs > 0 && signal.aborted); waitedMs += lockPollMs) {
    // Some file systems have no locks. Any other problem of the directory shows at the first write.
    const lock = await disk.tryLock(path, { shared: false }).catch(() => undefined);
    if (lock === undefined) return null;
    // The last holder may have removed the file just after it was opened here.
    if (await lock?.isCurrent()) {
      return {
        async [Symbol.asyncDispose]() {
          await disk.remove(path).catch(() => {});
          lock?.release();
        },
      };
    }
    lock?.release();
    if (waitedMs === 0) onWait(`another command, which writes into ${directory}`);
    await timers.sleep(lockPollMs);
  }
  throw usageError(`Another command still writes into ${directory}`, { hint: "give another --out" });
}

/** Creates a directory and replaces files in it. @throws CliError if that is not possible */
export async function writeFiles(
  directory: string,
  files: Readonly<Record<string, string>>,
  append = false,
): Promise<void> {
  try {
    await Deno.mkdir(directory, { recursive: true });
    for (const [name, text] of Object.entries(files)) {
      if (name.includes("/")) await Deno.mkdir(`${directory}/${name.replace(/\/[^/]*$/, "")}`, { recursive: true });
      await Deno.writeTextFile(`${directory}/${name}`, text, { append });
    }
  } catch (cause) {
    throw usageError(`Cannot write to ${directory}: ${systemFailure(cause).reason}`, { cause });
  }
}

/** Puts off the failure to save a result, so that the runs go on and their result is still printed. */
export class ResultSaver {
  #failure: unknown;

  async save(write: () => Promise<unknown>): Promise<void> {
    try {
      await write();
    } catch (error) {
      if (!(error instanceof CliError || error instanceof DiskError || isSystemError(error))) throw error;
      this.#failure ??= error;
    }
  }

  /** @throws the first failure, which is never one of bad input */
  requireSaved(): void {
    const cause = this.#failure;
    if (cause !== undefined) throw cause instanceof CliError ? failedError(cause.message, { cause }) : cause;
  }
}

/**
 * Protects a user's file that has the name of an output.
 * @param ownStart the start of such a file that may be replaced, or null if none may
 * @throws CliError
 */
export async function refuseToReplace(path: string, ownStart: string | null, flag = "--out"): Promise<void> {
  using file = await Deno.open(path).catch(() => null);
  const start = new Uint8Array(ownStart?.length ?? 1);
  if (!await file?.read(start).catch(() => null) || new TextDecoder().decode(start) === ownStart) return;
  throw usageError(`${path} exists, and would be replaced`, { hint: `give another ${flag}, or move the file` });
}
