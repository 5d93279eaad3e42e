/** A container replaces a directory of its volume by a link, right after the kubelet has looked at it. */
import { deepStrictEqual as deepEqual, rejects } from "node:assert/strict";
import { createDisk } from "../../platform/deno/disk.ts";
import type { Disk } from "../../platform/mod.ts";
import { applyFsGroup } from "./ownership.ts";
import { resolveSubPath } from "./sub_path.ts";

/** @param inspected below the volume: once this has been inspected, `a` becomes a link to a directory outside */
async function withSwap(inspected: string, work: (disk: Disk, volume: string) => Promise<unknown>): Promise<void> {
  const root = await Deno.realPath(await Deno.makeTempDir());
  const real = createDisk();
  const volume = `${root}/volume`;
  const outside = `${root}/outside`;
  try {
    for (const path of [`${volume}/a/b`, `${outside}/b`]) await real.mkdir(path);
    await real.setMode(volume, 0o777);
    const look = () => Promise.all(["", "/b", "/new"].map((name) => real.inspect(outside + name)));
    const before = await look();
    let isSwapped = false;
    const inspect: Disk["inspect"] = async (path) => {
      const info = await real.inspect(path);
      if (path !== `${volume}/${inspected}` || isSwapped) return info;
      isSwapped = true;
      await real.rename(`${volume}/a`, `${volume}/moved`);
      await real.link(outside, `${volume}/a`);
      return info;
    };
    await rejects(work({ ...real, inspect }, volume), /symbolic link/);
    deepEqual(await look(), before);
  } finally {
    await Deno.remove(root, { recursive: true });
  }
}

Deno.test("a subPath directory is not created outside its volume when a parent is swapped for a symlink in a race", () =>
  withSwap("a/new", (disk, volume) => resolveSubPath(disk, volume, "a/new")));

Deno.test("fsGroup changes no file outside the volume when a directory is swapped for a symlink in a race", async () => {
  const gid = Deno.uid() === 0 ? 2000 : Deno.gid() ?? 0;
  for (const inspected of ["a", "a/b"]) {
    await withSwap(inspected, (disk, volume) => applyFsGroup(disk, volume, gid, { readOnly: false }));
  }
});
