import { decodeTextFile, TextFileError } from "../../base/text_file.ts";
import { readUpTo } from "../../platform/async/mod.ts";
import { usageError } from "./errors.ts";
import { isSystemError, systemFailure } from "./system_errors.ts";
import { mayExist } from "./files.ts";

/** The largest configuration, manifest or certificate that is read. */
export const maxUserFileBytes = 64 * 1024 * 1024;

/** Reads a user-specified file, which may be a pipe. @throws CliError with the path and the reason */
export async function readUserBytes(path: string, maxBytes = maxUserFileBytes): Promise<Uint8Array> {
  try {
    return await readBounded((await Deno.open(path)).readable, path, maxBytes);
  } catch (cause) {
    if (!isSystemError(cause)) throw cause;
    throw usageError(`Cannot read ${path}: ${systemFailure(cause).reason}`, { cause });
  }
}

/** @param name the source's name for the error @throws CliError if it exceeds `maxBytes` */
export async function readBounded(
  source: ReadableStream<Uint8Array>,
  name: string,
  maxBytes = maxUserFileBytes,
): Promise<Uint8Array> {
  const bytes = await readUpTo(source, maxBytes);
  if (bytes !== null) return bytes;
  throw usageError(`Cannot read ${name}: it is larger than ${maxBytes / 2 ** 20} MiB`);
}

/** Reads standard input as a user's text file. @throws CliError if it is a terminal */
export async function readStandardInput(maxBytes = maxUserFileBytes): Promise<string> {
  return decodeUserText(await readStandardInputBytes(maxBytes), "standard input");
}

/** @throws CliError if standard input is a terminal */
export async function readStandardInputBytes(maxBytes = maxUserFileBytes): Promise<Uint8Array> {
  const name = "standard input";
  if (Deno.stdin.isTerminal()) throw usageError(`Cannot read ${name}: nothing is piped in`);
  return await readBounded(Deno.stdin.readable, name, maxBytes);
}

/** Reads a user-specified text file. @throws CliError with the path, the line and the reason */
export async function readUserFile(path: string): Promise<string> {
  return decodeUserText(await readUserBytes(path), path);
}

/** Decodes the bytes of a user's text file. @param path the source's name for the error */
export function decodeUserText(bytes: Uint8Array, path: string): string {
  try {
    return decodeTextFile(bytes);
  } catch (cause) {
    if (!(cause instanceof TextFileError)) throw cause;
    throw usageError(`Cannot use ${path}, ${cause.message}`, { cause });
  }
}

/** Like {@linkcode readUserFile}, but returns null if the file does not exist. */
export async function readUserFileIfPresent(path: string): Promise<string | null> {
  return await mayExist(path) ? await readUserFile(path) : null;
}

/** Writes a user-specified file. An existing one is replaced only after everything is written. */
export async function writeUserFile(path: string, content: ReadableStream<Uint8Array>): Promise<void> {
  const present = await Deno.stat(path).catch(() => null);
  // A pipe or a device has no content to lose, and must not be replaced.
  if (present !== null && !present.isFile) return await Deno.writeFile(path, content);
  const target = present === null ? path : await Deno.realPath(path);
  const temporary = `${target}.${crypto.randomUUID().slice(0, 8)}.tmp`;
  try {
    await Deno.writeFile(temporary, content, { createNew: true, ...(present?.mode ? { mode: present.mode } : {}) });
    {
      // Without this, a loss of power could leave an empty file in place of both the former and the new one.
      using file = await Deno.open(temporary);
      await file.sync();
    }
    await Deno.rename(temporary, target);
  } catch (error) {
    await Deno.remove(temporary).catch(() => {});
    throw error;
  }
}

/** Checks, before long work, that its output file can be written. It changes nothing. @throws CliError */
export async function requireWritableFile(path: string): Promise<void> {
  try {
    const present = await Deno.stat(path).catch((error) =>
      error instanceof Deno.errors.NotFound ? null : Promise.reject(error)
    );
    if (present === null) {
      if (await Deno.lstat(path).then(() => true, () => false)) throw new Error("it is a link to nothing");
      // The probe has another name, because a kill would leave an empty file that is taken for the output.
      const probe = path.replace(/[^/]*$/, `.probe-${crypto.randomUUID()}`);
      await Deno.writeFile(probe, new Uint8Array(), { createNew: true }).then(() => Deno.remove(probe));
    } else if (present.isFile || present.isDirectory) (await Deno.open(path, { append: true })).close();
  } catch (cause) {
    throw usageError(`Cannot write ${path}: ${systemFailure(cause).reason}`, { cause });
  }
}

/** Makes a path absolute, for a command that changes its working directory before using it. */
export function toAbsolutePath<T extends string | undefined>(path: T): T | string {
  return path === undefined || path.startsWith("/") ? path : `${Deno.cwd()}/${path}`;
}

/** Returns whether a path gives its bytes only once, as a pipe does, or only to this process, as `/dev/stdin` does. */
export async function isStream(path: string): Promise<boolean> {
  const info = await Deno.stat(path).catch(() => null);
  if (info === null || info.isDirectory) return false;
  return !info.isFile || /^\/(dev\/stdin|(dev|proc\/[^/]+)\/fd\/\d+)$/.test(toAbsolutePath(path));
}
