import assert from "node:assert/strict";
import type { Disk } from "../../platform/mod.ts";
import { dockerArchive, streamOf, tarOf, withStore } from "./testing.ts";
import { readChunks } from "./unpack.ts";

Deno.test("ImageStore.load imports a `docker save` archive, and the image is then found by name, ID or ID prefix", async () => {
  const layers = [
    tarOf([{ path: "bin/", mode: 0o755 }, { path: "bin/app", text: "#!/bin/sh\n", mode: 0o755 }]),
    tarOf([{ path: "bin/.wh.app" }, { path: "etc/motd", text: "hello" }]),
  ];
  const archive = dockerArchive({ name: "app:1", layers, config: { Cmd: ["/bin/app"], Env: ["A=b"], User: "7" } });
  await withStore(async (store, _directory, open) => {
    const [image] = await store.load(streamOf(archive));
    assert.ok(image !== undefined);
    assert.deepEqual(image.names, ["docker.io/library/app:1"]);
    assert.deepEqual([image.config.cmd, image.config.env, image.config.user], [["/bin/app"], ["A=b"], "7"]);
    const [lower = "", upper = ""] = image.layers;
    assert.equal(await Deno.readTextFile(`${lower}/bin/app`), "#!/bin/sh\n");
    assert.equal((await Deno.stat(`${lower}/bin/app`)).mode, 0o100755);
    assert.equal((await Deno.lstat(`${upper}/bin/app`)).isCharDevice, true);
    const other = await open();
    for (const name of ["app:1", "docker.io/app:1", image.id, image.id.slice(7, 19)]) {
      assert.equal((await other.find(name))?.id, image.id, name);
    }
    assert.equal(await other.find("app:2"), null);
  });
});

Deno.test("readChunks() does not ask to write, so that a read-only OCI layout can be loaded", async () => {
  const disk: Pick<Disk, "open"> = {
    open: (_path, { readOnly }) => Promise.reject(new Error(`readOnly: ${readOnly}`)),
  };
  await assert.rejects(readChunks(disk as Disk, "blob").next(), /readOnly: true/);
});
