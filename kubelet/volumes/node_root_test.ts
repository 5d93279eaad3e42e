import assert from "node:assert/strict";
import { createDisk } from "../../platform/deno/mod.ts";
import { createNodeRoot } from "./node_root.ts";

Deno.test("createNodeRoot() follows no link that a pod or a backup has left in the root", async () => {
  const directory = await Deno.makeTempDir();
  const outside = `${directory}/outside`;
  try {
    await Deno.mkdir(outside, { mode: 0o700 });
    for (const name of ["etc", "tmp", "var"]) {
      await Deno.mkdir(`${directory}/${name}`);
      await Deno.symlink(outside, `${directory}/${name}/${name}`);
      await createNodeRoot(createDisk(), `${directory}/${name}`, "worker-1");
      assert.deepEqual([[...Deno.readDirSync(outside)], (await Deno.stat(outside)).mode], [[], 0o40700], name);
    }
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});
