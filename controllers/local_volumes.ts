import { fromUtf8 } from "../base/bytes.ts";
import type { Disk, Platform, Processes } from "../platform/mod.ts";
import * as limits from "./limits.ts";

/** Where volumes lie that the cluster makes itself: a directory each, on the disk that the workers of one machine share. */
export interface LocalVolumes {
  /** @return the directory's path */
  make(name: string): Promise<string>;
  /** With all that is in it. Asked by name: no object can make it remove anything else. */
  remove(name: string): Promise<void>;
  /** Absent: there are no snapshots and no clones. */
  readonly copies?: LocalCopies;
}

/** Names of volumes and snapshots. A copy appears whole or not at all, and one that is there is not made again. */
type Copy = (names: { readonly from: string; readonly to: string }) => Promise<string>;

export interface LocalCopies {
  readonly save: Copy;
  readonly restore: Copy;
  readonly clone: Copy;
  /** Returns a snapshot's size in bytes, or null if there is no such snapshot. */
  sizeOf(snapshot: string): Promise<number | null>;
  discard(snapshot: string): Promise<void>;
}

type CopyDeps = Pick<Platform, "processes" | "random"> & { /** Where tar is looked for. */ readonly path: string };

/** @param directory absolute; made when the first volume is */
export function createLocalVolumes(disk: Disk, directory: string, deps?: CopyDeps): LocalVolumes {
  return {
    async make(name) {
      const path = `${directory}/${checked(name)}`;
      await disk.mkdir(path);
      // Any user of any image writes there.
      await disk.setMode(path, 0o777);
      return path;
    },
    remove: async (name) => await disk.remove(`${directory}/${checked(name)}`, { recursive: true }),
    ...(deps === undefined ? {} : { copies: createCopies(disk, directory, deps) }),
  };
}

/** Handles come from API objects. No name begins with a dot, so none is one of our own directories. */
function isName(name: string): boolean {
  return /^\w[\w.-]*$/.test(name);
}

function checked(name: string): string {
  if (isName(name)) return name;
  throw new Error(`${JSON.stringify(name)} is not the name of a local volume or snapshot`);
}

/**
 * A snapshot is a tar file. GNU tar walks by open directories and follows no link, which matters because a pod may change
 * the volume meanwhile; and it keeps owners, hard links, holes and attributes.
 */
function createCopies(disk: Disk, directory: string, { processes, random, path }: CopyDeps): LocalCopies {
  const volume = (name: string) => `${directory}/${checked(name)}`;
  const archive = (name: string) => `${directory}/.snapshots/${checked(name)}.tar`;
  const pack = (name: string, file: string) =>
    tar(processes, path, ["--create", "--sparse", "--format=posix", "-f", file, "-C", volume(name), "."]);
  async function unpack(file: string, into: string): Promise<void> {
    await disk.mkdir(into);
    await disk.setMode(into, 0o777);
    await tar(processes, path, ["--extract", "--preserve-permissions", "-f", file, "-C", into]);
  }

  async function once(name: string, target: string, fill: (draft: string) => Promise<void>): Promise<string> {
    const drafts = `${directory}/.drafts/${name}`;
    try {
      if (await disk.inspect(target) !== null) return target;
      await disk.mkdir(drafts);
      // The tar of a controller manager that was killed may still be writing its own.
      const draft = `${drafts}/${random.uuid()}`;
      await fill(draft);
      await disk.rename(draft, target);
      await disk.syncDirectory(target.slice(0, target.lastIndexOf("/")));
      return target;
    } finally {
      await disk.remove(drafts, { recursive: true });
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
  let complaints = "";
  for await (const chunk of child.stderr) {
    complaints = (complaints + fromUtf8(chunk)).slice(0, limits.tarErrorChars);
  }
  const { code } = await child.exited;
  // GNU tar ends with 1, and says nothing here, when a file changed while it was read.
  if (code === 0 || (code === 1 && complaints === "")) return;
  throw new Error(`tar ended with ${code}: ${complaints.trim()}`);
}
