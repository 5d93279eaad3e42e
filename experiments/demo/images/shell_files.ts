/** Presents a container's files to the shell, and reports where the real image has files that the model lacks. */
import { fromLatin1, fromUtf8 } from "../../../base/bytes.ts";
import type { FileSystem } from "../shell/types.ts";
import { type ContainerFiles, FileError } from "./files.ts";
import { maxWrittenBytes } from "./limits.ts";
import { type Inode, resolvePath } from "./storage.ts";

/** Real images have these paths, so that even the answer that one is missing would be wrong. */
const systemPath =
  /^\/(proc\/|sys\/|dev\/(u?random|zero|shm|tty)|(usr\/)?lib\/|etc\/(passwd|group|shadow|issue|profile|ssl|apt|apk|\w+[-_](release|version))(\/|$))/;

function isBinary(options: Parameters<FileSystem["readFile"]>[1]): boolean {
  const encoding = typeof options === "string" ? options : options?.encoding;
  return encoding === "binary" || encoding === "latin1";
}

function statOf({ entries, bytes, target, mode, modifiedAtMs }: Inode): Awaited<ReturnType<FileSystem["stat"]>> {
  return {
    isFile: (entries ?? target) === undefined,
    isDirectory: entries !== undefined,
    isSymbolicLink: target !== undefined,
    mode,
    size: (bytes ?? target)?.length ?? 4096,
    mtime: new Date(modifiedAtMs),
  };
}

export function fileSystemOf(files: ContainerFiles, notModelled: (what: string) => void): FileSystem {
  function read(path: string): Uint8Array {
    const { inode, parent, rest } = files.locate(path);
    // A missing directory in /etc is far more often a volume that is not mounted.
    const mayExist = inode === undefined && parent.isPartial && (rest.length === 1 || parent !== files.find("/etc"));
    if (mayExist || inode === undefined && systemPath.test(path)) notModelled(`the image's file ${path}`);
    return files.read(path);
  }

  function exists(path: string): boolean {
    const isFound = files.find(path) !== undefined;
    if (!isFound && systemPath.test(path)) notModelled(`the image's file ${path}`);
    return isFound;
  }

  function reportingLimit(write: () => unknown): void {
    try {
      write();
    } catch (error) {
      if (error instanceof FileError && error.code === "ENOSPC") {
        notModelled(`a container that writes more than ${maxWrittenBytes} bytes`);
      }
      throw error;
    }
  }

  function writer(appends: boolean): FileSystem["writeFile"] {
    return async (path, content, options) => {
      if (path === "/etc/resolv.conf" && content.length > 0) notModelled("the effect of a change to /etc/resolv.conf");
      const isBytes = typeof content === "string" && isBinary(options) && !/[\u0100-\uffff]/.test(content);
      reportingLimit(() => files.write(path, isBytes ? fromLatin1(content) : content, { appends }));
    };
  }

  function copy(from: string, to: string): void {
    if (`${files.locate(to).path}/`.startsWith(`${files.locate(from).path}/`.replace("//", "/"))) {
      throw new FileError("EINVAL");
    }
    const { entries, mode } = files.stat(from);
    if (entries === undefined) {
      return files.find(to) ? files.write(to, read(from)) : void files.create(to, { mode, bytes: read(from) });
    }
    files.makeDirectories(to);
    for (const name of files.list(from)) {
      const target = entries.get(name)?.target;
      if (target === undefined) copy(`${from}/${name}`, `${to}/${name}`);
      else files.create(`${to}/${name}`, { mode: 0o777, target });
    }
  }

  /** Returns a path and all below it, each before its children. */
  function pathsFrom(path: string): string[] {
    const names = [...files.stat(path, false).entries?.keys() ?? []];
    return [path, ...names.flatMap((name) => pathsFrom(resolvePath(path, name)))];
  }

  function removeAll(path: string): void {
    for (const each of pathsFrom(path).reverse()) files.remove(each);
  }

  return {
    readFile: async (path, options) =>
      isBinary(options) ? Array.from(read(path), (byte) => String.fromCharCode(byte)).join("") : fromUtf8(read(path)),
    readFileBuffer: async (path) => read(path),
    writeFile: writer(false),
    appendFile: writer(true),
    exists: async (path) => exists(path),
    async stat(path) {
      if (!exists(path)) throw new FileError("ENOENT");
      // Without an identity, cp and mv refuse to overwrite a file.
      return { ...statOf(files.stat(path)), identity: files.locate(path).path };
    },
    lstat: async (path) => statOf(files.stat(path, false)),
    async mkdir(path, options) {
      reportingLimit(() =>
        options?.recursive ? files.makeDirectories(path) : files.create(path, { mode: 0o755, entries: new Map() })
      );
    },
    async readdir(path) {
      if (files.stat(path).isPartial) notModelled(`the whole content of the image's ${path}`);
      return files.list(path);
    },
    async rm(path, options) {
      if (options?.force && files.locate(path, false).inode === undefined) return;
      if (options?.recursive) removeAll(path);
      else files.remove(path);
    },
    cp: async (from, to) => reportingLimit(() => copy(from, to)),
    async mv(from, to) {
      reportingLimit(() => copy(from, to));
      removeAll(from);
    },
    resolvePath,
    getAllPaths: () => pathsFrom("/"),
    chmod: async (path, mode) => files.change(path, { mode }),
    utimes: async (path, _accessed, modified) => files.change(path, { modifiedAtMs: modified.getTime() }),
    symlink: async (target, path) => reportingLimit(() => files.create(path, { mode: 0o777, target })),
    async link() {
      notModelled("a hard link");
      throw new FileError("EPERM");
    },
    async readlink(path) {
      const { target } = files.stat(path, false);
      if (target === undefined) throw new FileError("EINVAL");
      return target;
    },
    async realpath(path) {
      files.stat(path);
      return files.locate(path).path;
    },
  };
}
