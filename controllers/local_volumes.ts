import { fromUtf8 } from "../base/bytes.ts";
import type { Disk, Platform, Processes } from "../platform/mod.ts";
import * as limits from "./limits.ts";

/** Stores the cluster's built-in volumes, one directory each, on the disk that a machine's workers share. */
export interface LocalVolumes {
  /** @return the directory's path */
  make(name: string): Promise<string>;
  /** Deletes a volume recursively. It takes a name, not a path, so that no API object can direct it elsewhere. */
  remove(name: string): Promise<void>;
  readonly copies?: LocalCopies;
}

/** Copies between named volumes and snapshots. It is atomic, and does nothing if the target exists. */
type Copy = (names: { readonly from: string; readonly to: string }) => Promise<string>;

export interface LocalCopies {
  readonly save: Copy;
  readonly restore: Copy;
  readonly clone: Copy;
  sizeOf(snapshot: string): Promise<number | null>;
  discard(snapshot: string): Promise<void>;
}

type CopyDeps = Pick<Platform, "processes" | "random"> & {
  /** The PATH in which to find tar. */ readonly path: string;
};

/** @param directory an absolute path, created with the first volume */
export function createLocalVolumes(disk: Disk, directory: string, deps?: CopyDeps): LocalVolumes {
  return {
    async make(name) {
      const path = `${directory}/${validatedName(name)}`;
      await disk.mkdir(path);
      // Containers may run as any user, so make the directory world-writable.
      await disk.setMode(path, 0o777);
      // Nothing creates the directory again once its PersistentVolume exists, so it must survive a power failure.
      for (const each of [path, directory, directory.replace(/[^/]+$/, "")]) await disk.syncDirectory(each);
      return path;
    },
    remove: async (name) => await disk.remove(`${directory}/${validatedName(name)}`, { recursive: true }),
    ...(deps === undefined ? {} : { copies: createCopies(disk, directory, deps) }),
  };
}

/** Validates a name from an API object. A leading dot is rejected because internal directories use it. */
function isName(name: string): boolean {
  return /^\w[\w.-]*$/.test(name);
}

function validatedName(name: string): string {
  if (isName(name)) return name;
  throw new Error(`${JSON.stringify(name)} is not the name of a local volume or snapshot`);
}

/**
 * Implements snapshots as tar files. GNU tar traverses by directory descriptor and follows no symlink, so a pod may
 * safely change the volume meanwhile. It preserves owners, hard links, holes and attributes.
 */
function createCopies(disk: Disk, directory: string, { processes, random, path }: CopyDeps): LocalCopies {
  const volume = (name: string) => `${directory}/${validatedName(name)}`;
  const archive = (name: string) => `${directory}/.snapshots/${validatedName(name)}.tar`;
  const pack = (name: string, file: string) =>
    tar(processes, path, ["--create", "--sparse", "--format=posix", "-f", file, "-C", volume(name), "."]);
  async function unpack(file: string, into: string): Promise<void> {
    await disk.mkdir(into);
    await disk.setMode(into, 0o777);
    await tar(processes, path, ["--extract", "--preserve-permissions", "-f", file, "-C", into]);
  }

  async function once(name: string, target: string, fill: (draft: string) => Promise<void>): Promise<string> {
    const tempDirectory = `${directory}/.drafts/${name}`;
    try {
      if (await disk.inspect(target) !== null) return target;
      await disk.mkdir(tempDirectory);
      // Use a unique path, because a tar started by a killed controller manager may still be writing.
      const tempPath = `${tempDirectory}/${random.uuid()}`;
      await fill(tempPath);
      await disk.rename(tempPath, target);
      await disk.syncDirectory(target.slice(0, target.lastIndexOf("/")));
      return target;
    } finally {
      await disk.remove(tempDirectory, { recursive: true });
    }
  }

  return {
    save: async ({ from, to }) =>
      await once(to, archive(to), async (draft) => {
        await disk.mkdir(`${directory}/.snapshots`);
        await pack(from, draft);
        const file = await disk.open(draft, {});
        await file.sync().finally(() => file.close());
      }),
    restore: async ({ from, to }) => await once(to, volume(to), (draft) => unpack(archive(from), draft)),
    clone: async ({ from, to }) =>
      await once(to, volume(to), async (draft) => {
        await pack(from, `${draft}.tar`);
        await unpack(`${draft}.tar`, draft);
      }),
    sizeOf: async (name) => (await disk.stat(archive(name)))?.size ?? null,
    async discard(name) {
      if (isName(name)) await disk.remove(archive(name));
    },
  };
}

async function tar(processes: Processes, PATH: string, args: readonly string[]): Promise<void> {
  const child = processes.spawn("tar", {
    args: ["--numeric-owner", "--xattrs", "--xattrs-include=*", "--warning=none", ...args],
    env: { PATH },
    cwd: "/",
    stdin: "null",
    ownGroup: false,
  });
  await child.stdout.cancel();
  let stderrText = "";
  for await (const chunk of child.stderr) {
    stderrText = (stderrText + fromUtf8(chunk)).slice(0, limits.maxTarErrorChars);
  }
  const { code } = await child.exited;
  // GNU tar exits with 1, and here prints nothing, if a file changed while it was being read.
  if (code === 0 || (code === 1 && stderrText === "")) return;
  // The tar of macOS and that of BusyBox reject the options above.
  if (/Option \S+ is not supported|unrecognized option/.test(stderrText)) {
    throw new Error("copying a volume needs GNU tar");
  }
  throw new Error(`tar ended with ${code}: ${stderrText.trim()}`);
}

/** Simulated pods mount nothing, so their volumes need no directories. */
export const simulatedVolumes: LocalVolumes = { make: async (name) => `/simulated/${name}`, remove: async () => {} };
