import assert from "node:assert/strict";
import { createDenoPlatform } from "../platform/deno/mod.ts";
import { createLocalVolumes } from "./local_volumes.ts";
import { skipIf } from "../platform/deno/test_tools.ts";

Deno.test(
  skipIf(
    Deno.build.os === "linux" ? null : "needs Linux",
    "local volume clones and snapshots keep links, sparse files and modes, and leave nothing on failure",
  ),
  async () => {
    const platform = createDenoPlatform({ component: "test", logLevel: "error" });
    const directory = await Deno.makeTempDir();
    try {
      const { make, copies } = createLocalVolumes(platform.disk, directory, {
        ...platform,
        path: Deno.env.get("PATH") ?? "",
      });
      assert.ok(copies);
      const a = await make("a");
      await Deno.writeTextFile(`${a}/file`, "before", { mode: 0o600 });
      await Deno.link(`${a}/file`, `${a}/twin`);
      await Deno.symlink("../elsewhere", `${a}/link`);
      await Deno.writeTextFile(`${a}/hole`, "");
      await Deno.truncate(`${a}/hole`, 2 ** 26);
      await copies.save({ from: "a", to: "s" });
      await Deno.writeTextFile(`${a}/file`, "after");
      await copies.save({ from: "a", to: "s" });
      assert.ok((await copies.sizeOf("s") ?? Infinity) < 2 ** 20);
      const b = await copies.restore({ from: "s", to: "b" });
      const { nlink, mode } = await Deno.stat(`${b}/twin`);
      assert.deepEqual([await Deno.readTextFile(`${b}/twin`), nlink, mode, await Deno.readLink(`${b}/link`)], [
        "before",
        2,
        0o100600,
        "../elsewhere",
      ]);
      assert.equal(await Deno.readTextFile(`${await copies.clone({ from: "a", to: "c" })}/file`), "after");

      await assert.rejects(copies.clone({ from: "../a", to: "d" }), /"..\/a" is not the name of a local volume/);
      await Deno.truncate(`${directory}/.snapshots/s.tar`, 700);
      await assert.rejects(copies.restore({ from: "s", to: "d" }), /tar ended with 2/);
      await copies.discard("s");
      assert.equal(await copies.sizeOf("s"), null);
      assert.deepEqual(await platform.disk.list(directory), [".drafts", ".snapshots", "a", "b", "c"]);
      assert.deepEqual(await platform.disk.list(`${directory}/.drafts`), []);
    } finally {
      await Deno.remove(directory, { recursive: true });
    }
  },
);
