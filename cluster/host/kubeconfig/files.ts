import { Buffer } from "node:buffer";
import { delimiter, dirname, resolve } from "node:path";
import { decodeTextFile, TextFileError } from "../../../base/text_file.ts";
import { withFile } from "../../../platform/files.ts";
import {
  accountOf,
  chownToSudoCaller,
  CliError,
  failedError,
  hostPlatform,
  isDiskFull,
  makeCallersDirectory,
  mayExist,
  sudoCaller,
  systemFailure,
} from "../../system/mod.ts";

/** Returns the user's kubeconfig paths in kubectl's order: those in `$KUBECONFIG`, or else `~/.kube/config`. */
export function kubeconfigPaths(): string[] {
  const named = (Deno.env.get("KUBECONFIG") ?? "").split(delimiter).filter((path) => path !== "");
  if (named.length > 0) return [...new Set(named)];
  const home = Deno.env.get("HOME") ?? Deno.env.get("USERPROFILE");
  return home === undefined || home === "" ? [] : [`${home}/.kube/config`];
}

/** Under sudo, returns the invoking user's kubeconfig path, unless KUBECONFIG or HOME was overridden. */
export function sudoUserKubeconfigPath(): string | undefined {
  const caller = (Deno.env.get("KUBECONFIG") ?? "") === "" ? sudoCaller() : null;
  if (caller === null || Deno.env.get("HOME") !== accountOf(0)?.home) return undefined;
  return `${caller.home}/.kube/config`;
}

/** Picks the file for a new context as kubectl and kind do: the first that exists, or else the last. */
export async function pathForNewContext(paths: readonly string[]): Promise<string | undefined> {
  for (const path of paths) if (await mayExist(path)) return path;
  return paths.at(-1);
}

/** Returns the text with any byte-order mark, or null. @throws CliError if it, or kubectl, cannot read the file */
export async function readKubeconfig(path: string): Promise<string | null> {
  let bytes: Uint8Array;
  try {
    bytes = await Deno.readFile(path);
  } catch (cause) {
    if (cause instanceof Deno.errors.NotFound) return null;
    throw cannotEditError(path, systemFailure(cause).reason, cause);
  }
  if (bytes[0] === 0 || bytes[1] === 0) {
    throw cannotEditError(path, "it is in UTF-16 without a byte-order mark", undefined, "save it as UTF-8");
  }
  try {
    return new TextDecoder(encodingOf(bytes), { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch (cause) {
    throw cannotEditError(path, whyNoText(bytes), cause, "save it as UTF-8");
  }
}

function encodingOf([first, second]: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" {
  if (first === 0xff && second === 0xfe) return "utf-16le";
  return first === 0xfe && second === 0xff ? "utf-16be" : "utf-8";
}

/** Encodes text in the file's current encoding. Text decoded from UTF-16 still starts with its byte-order mark. */
async function encodeAsExisting(path: string, text: string): Promise<Uint8Array> {
  const encoding = text.startsWith("\uFEFF") && await mayExist(path) ? encodingOf(await Deno.readFile(path)) : "utf-8";
  const bytes = Buffer.from(text, encoding === "utf-8" ? "utf8" : "utf16le");
  return encoding === "utf-16be" ? bytes.swap16() : bytes;
}

/** Explains why the bytes cannot be decoded, including the line number. */
function whyNoText(bytes: Uint8Array): string {
  try {
    decodeTextFile(bytes);
    return "it is not in UTF-8";
  } catch (error) {
    if (error instanceof TextFileError) return error.message.replace(/: save .*/, "");
    throw error;
  }
}

/** Builds the error for a kubeconfig that cannot be edited. @param way the suggested fix */
export function cannotEditError(path: string, reason: string, cause: unknown, way = "mend it"): CliError {
  return failedError(`Cannot change the kubeconfig ${path}: ${reason}`, {
    hint: `${way}, or set KUBECONFIG to another file`,
    cause,
  });
}

/** @throws CliError if {@linkcode writeKubeconfigText} would fail because the path is not writable */
export async function requireWritable(path: string): Promise<void> {
  const target = await realPath(path);
  try {
    if (await mayExist(target)) {
      (await Deno.open(target, { write: true })).close();
      return;
    }
    await makeCallersDirectory(dirname(target));
    const probe = await Deno.makeTempFile({ dir: dirname(target), prefix: ".sauropod-" });
    await Deno.remove(probe);
  } catch (cause) {
    throw cannotEditError(path, systemFailure(cause).reason, cause, "make it writable");
  }
}

/**
 * Replaces the file atomically where possible, so that a full disk or a crash leaves the old one intact. Symlinks,
 * owner and mode are preserved. A hard-linked or bind-mounted file is written in place.
 */
export async function writeKubeconfigText(path: string, text: string): Promise<void> {
  const target = await realPath(path);
  const info = await Deno.stat(target).catch(() => null);
  await makeCallersDirectory(dirname(target));
  const temporary = `${target}.${crypto.randomUUID().slice(0, 8)}.tmp`;
  const mode = info === null || info.mode === null ? 0o600 : info.mode & 0o7777;
  try {
    const bytes = await encodeAsExisting(target, text);
    try {
      await hostPlatform.disk.writeFileAtomic(temporary, bytes);
      await (info === null ? chownToSudoCaller(temporary) : preserveOwner(temporary, info));
      await Deno.chmod(temporary, mode);
      if (info !== null && (info.nlink ?? 1) > 1) {
        throw new Error("the file has other names, which must show the change");
      }
      await Deno.rename(temporary, target);
      await hostPlatform.disk.syncDirectory(dirname(target));
    } catch (error) {
      // Do not fall back to an in-place write for a new file or on a full disk.
      if (info === null || isDiskFull(error)) {
        await Deno.remove(temporary).catch(() => {});
        throw error;
      }
      await overwrite(target, bytes, info.size);
      // Until now this was the only complete copy.
      await Deno.remove(temporary).catch(() => {});
    }
  } catch (cause) {
    throw cannotEditError(path, systemFailure(cause).reason, cause, "make it writable");
  }
}

/** Writes a file in place without emptying it first. It grows before its text changes, so a full disk damages nothing. */
async function overwrite(path: string, bytes: Uint8Array, formerSize: number): Promise<void> {
  await withFile(hostPlatform.disk, path, {}, async (file) => {
    await file.writeAt(formerSize, bytes.subarray(formerSize)).catch(async (error) => {
      await file.truncate(formerSize);
      throw error;
    });
    await file.writeAt(0, bytes);
    await file.truncate(bytes.length);
    await file.sync();
  });
}

async function preserveOwner(path: string, { uid, gid }: Deno.FileInfo): Promise<void> {
  const own = await Deno.stat(path);
  if (own.uid !== uid || own.gid !== gid) await Deno.chown(path, uid, gid);
}

/** Resolves symlinks, including one whose target does not exist yet. */
export async function realPath(path: string): Promise<string> {
  let at = resolve(path);
  for (let links = 0; links < 40; links++) {
    const target = await Deno.readLink(at).catch(() => null);
    if (target === null) return at;
    at = resolve(dirname(at), target);
  }
  return at;
}
