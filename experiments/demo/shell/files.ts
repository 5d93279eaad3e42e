/** The file system as one run of just-bash sees it: a host's files, devices for output, and the commands in /bin. */
import { type FileContent, type FsStat, InMemoryFs } from "just-bash";
import { fromLatin1, fromUtf8 } from "../../../base/bytes.ts";
import { errorMessage } from "../../../base/errors.ts";
import { serveAmbientFrom } from "../../../platform/sim/portable.ts";
import { maxBytes } from "./limits.ts";
import type { FileSystem, Host, ShellStreams } from "./types.ts";

/** These files pass their text to the streams at once, whereas just-bash returns other output when a script ends. */
export const outputDevices = { 1: "/dev/.stdout", 2: "/dev/.stderr" } as const;

/** The rewriter appends this to the target of a redirection, so that its opening can be told from other calls. */
export const redirectionMark = "\ue000";

/** The library's own writes replace a symbolic link, and reset a file's mode. */
class MemoryFiles extends InMemoryFs {
  override async writeFile(...[path, ...rest]: Parameters<InMemoryFs["writeFile"]>): Promise<void> {
    const target = await this.realpath(path).catch(() => path);
    const before = await this.stat(target).catch(() => null);
    await super.writeFile(target, ...rest);
    if (before !== null) await this.chmod(target, before.mode);
  }

  override async appendFile(...[path, ...rest]: Parameters<InMemoryFs["appendFile"]>): Promise<void> {
    await super.appendFile(await this.realpath(path).catch(() => path), ...rest);
  }
}

export function newFileSystem(
  platform: Host["platform"],
  files: Readonly<Record<string, FileContent>> = {},
): InMemoryFs {
  serveAmbientFrom(platform);
  return new MemoryFiles(files, { maxTotalBytes: maxBytes });
}

/** An empty path names no file, whereas the library would take it for the working directory. */
const missingPath = "/.missing/file";

const commandStat: FsStat = {
  isFile: true,
  isDirectory: false,
  isSymbolicLink: false,
  mode: 0o755,
  size: 0,
  mtime: new Date(0),
};

const errorTexts: Readonly<Record<string, string>> = {
  ENOENT: "No such file or directory",
  EROFS: "Read-only file system",
  EACCES: "Permission denied",
  EPERM: "Operation not permitted",
  EBUSY: "Device or resource busy",
  EISDIR: "Is a directory",
  ENOTDIR: "Not a directory",
  ENOSPC: "No space left on device",
};

/** Replaces the errors of a file system, such as `EROFS: read-only, open '/a'`, by the C library's words. */
export function withSystemErrorTexts(text: string): string {
  return text.replace(/\b(E[A-Z]{4,6}): [^\n]*/g, (whole, code: string) => errorTexts[code] ?? whole);
}

interface FileHooks extends Pick<ShellStreams, "stdout" | "stderr"> {
  discard(text: string): void;
  isCommand(name: string): boolean;
  /** The target of a redirection could not be created. */
  onFailedOpen(reason: string): void;
}

export function shellFiles(
  files: FileSystem,
  { stdout, stderr, discard, isCommand, onFailedOpen }: FileHooks,
): FileSystem {
  const devices = new Map<string, (text: string) => void>([
    [outputDevices[1], stdout],
    [outputDevices[2], stderr],
    ["/dev/null", discard],
    // These are reached only through a variable, since just-bash knows their names.
    ["/dev/stdout", stdout],
    ["/dev/stderr", stderr],
  ]);
  const isBuiltIn = (path: string) => devices.has(path) || isCommand(/^(?:\/usr)?\/bin\/(.+)/.exec(path)?.[1] ?? "");

  // The in-memory file system would create a missing directory.
  const requireDirectoryOf = (path: string) =>
    files.stat(files.resolvePath(path, "..")).catch((cause) => {
      throw new Error(`ENOENT: no such directory, open '${path}'`, { cause });
    });

  /** The last path that was resolved, with the directories that its spelling needs, as `a/../b` and `a/` need `a`. */
  let spelling = { resolved: "", directories: [""] };

  async function requireSpelledDirectories(path: string): Promise<void> {
    for (const each of spelling.resolved === path ? spelling.directories : []) {
      if (!(await files.stat(each)).isDirectory) throw new Error(`ENOTDIR: not a directory, open '${path}'`);
    }
  }

  function writer(method: "writeFile" | "appendFile"): FileSystem["writeFile"] {
    return async (path, content, options) => {
      const device = devices.get(path);
      if (device === undefined) {
        await requireSpelledDirectories(path);
        return await requireDirectoryOf(path).then(() => files[method](path, content, options));
      }
      if (content.length === 0) return;
      if (typeof content !== "string") return device(fromUtf8(content));
      device(options === "binary" ? decodeBytes(content) : content);
    };
  }

  /** The target of the redirection that just-bash is about to open. */
  let opening: string | undefined;
  function resolvePath(base: string, path: string): string {
    const name = path.replace(redirectionMark, "");
    const resolved = files.resolvePath(base, name || missingPath);
    const directories = [...name.matchAll(/(?<=.)\/(?=\.\.\/|\.?$)/g)]
      .map(({ index }) => files.resolvePath(base, name.slice(0, index)));
    spelling = { resolved, directories };
    opening = path.endsWith(redirectionMark) ? resolved : undefined;
    return resolved;
  }

  // A failed write would end the whole script, whereas an error of this earlier call fails only the command.
  async function exists(path: string): Promise<boolean> {
    if (path === opening) {
      await writer("appendFile")(path, "").catch((error) => {
        onFailedOpen(withSystemErrorTexts(errorMessage(error)));
        throw error;
      });
    }
    opening = undefined;
    return isBuiltIn(path) || await requireSpelledDirectories(path).then(() => files.exists(path), () => false);
  }

  // The optional methods are left out. With some, just-bash would fill /bin, /dev and /proc with files of its own.
  return {
    writeFile: writer("writeFile"),
    appendFile: writer("appendFile"),
    exists,
    stat: async (path) => isBuiltIn(path) ? commandStat : await files.stat(path),
    readFile: async (path, options) =>
      devices.has(path) ? "" : await requireSpelledDirectories(path).then(() => files.readFile(path, options)),
    readFileBuffer: async (path) =>
      devices.has(path)
        ? new Uint8Array()
        : await requireSpelledDirectories(path).then(() => files.readFileBuffer(path)),
    cp: (from, to, options) => requireDirectoryOf(to).then(() => files.cp(from, to, options)),
    mv: (from, to) => requireDirectoryOf(to).then(() => files.mv(from, to)),
    chmod: files.chmod.bind(files),
    getAllPaths: files.getAllPaths.bind(files),
    link: files.link.bind(files),
    lstat: files.lstat.bind(files),
    mkdir: files.mkdir.bind(files),
    readdir: files.readdir.bind(files),
    readlink: files.readlink.bind(files),
    realpath: files.realpath.bind(files),
    resolvePath,
    rm: files.rm.bind(files),
    symlink: files.symlink.bind(files),
    utimes: files.utimes.bind(files),
  };
}

/** Decodes one of just-bash's strings of bytes. Some of its commands pass text as such, which is returned unchanged. */
export function decodeBytes(bytes: string): string {
  if (/[\u0100-\uffff]/.test(bytes)) return bytes;
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(fromLatin1(bytes));
  } catch {
    return bytes;
  }
}
