import type { Disk } from "../mod.ts";
import { DenoFile, directoryMode, fileMode, ignoreMissing, toFileInfo, withMappedErrorsSync } from "./disk.ts";

/**
 * Wraps `disk` so that cheap operations on small, cached files run synchronously. They take microseconds, less than a
 * thread pool round trip, especially on a busy machine. Recursive removals, listings and syncs stay asynchronous.
 */
export function withSyncFastPath(disk: Disk): Disk {
  return {
    ...disk,
    async open(path, { create = false, truncate = false }) {
      const options = { read: true, write: true, create, truncate, mode: fileMode };
      return new DenoFile(path, withMappedErrorsSync(`open ${path}`, () => Deno.openSync(path, options)));
    },
    readFile: async (path) => withMappedErrorsSync(`read ${path}`, () => Deno.readFileSync(path)),
    rename: async (from, to) => withMappedErrorsSync(`rename ${from} to ${to}`, () => Deno.renameSync(from, to)),
    async remove(path, options) {
      if (options?.recursive === true) return await disk.remove(path, options);
      withMappedErrorsSync(`remove ${path}`, () => orMissing(() => Deno.removeSync(path), undefined));
    },
    mkdir: async (path) =>
      withMappedErrorsSync(
        `make directory ${path}`,
        () => Deno.mkdirSync(path, { recursive: true, mode: directoryMode }),
      ),
    stat: async (path) =>
      withMappedErrorsSync(`stat ${path}`, () =>
        orMissing(() => {
          const { size, isDirectory } = Deno.statSync(path);
          return { size, isDirectory };
        }, null)),
    inspect: async (path) =>
      withMappedErrorsSync(`inspect ${path}`, () => orMissing(() => toFileInfo(Deno.lstatSync(path)), null)),
    setMode: async (path, mode) => withMappedErrorsSync(`set the mode of ${path}`, () => Deno.chmodSync(path, mode)),
    link: async (target, path) =>
      withMappedErrorsSync(`link ${path} to ${target}`, () => Deno.symlinkSync(target, path)),
    readLink: async (path) => withMappedErrorsSync(`read link ${path}`, () => Deno.readLinkSync(path)),
  };
}

function orMissing<T, M>(work: () => T, missing: M): T | M {
  try {
    return work();
  } catch (error) {
    ignoreMissing(error);
    return missing;
  }
}
