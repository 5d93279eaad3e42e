import assert from "node:assert/strict";
import { archives } from "../../platform/deno/archives.ts";
import { createWorld } from "../../platform/sim/mod.ts";
import { ContentStore, type ContentStoreDeps } from "./content.ts";
import { maxDocumentBytes } from "./limits.ts";

Deno.test("a large blob that has its name is whole after a loss of power, even if nothing unpacks it", async () => {
  const bytes = new Uint8Array(maxDocumentBytes + 1).fill(1);
  for (let seed = 1; seed <= 5; seed++) {
    const world = createWorld({ seed });
    const host = world.host("host");
    const { disk } = host.platform;
    // The cast is safe, because writing a blob needs neither the locks nor the unpacker.
    const deps = { ...host.platform, archives, layers: "layers" } as unknown as ContentStoreDeps;
    const store = new ContentStore(deps, "/images");
    const path = await world.complete((async () => {
      await store.prepare();
      const blob = await store.newBlob();
      await blob.write(bytes);
      const { digest } = await blob.finish();
      for (const directory of ["/", "/images", "/images/blobs", "/images/scratch"]) await disk.syncDirectory(directory);
      return store.blobPath(digest);
    })());
    host.crash({ keepDisk: false });
    const found = await world.complete(host.restart().disk.readFile(path));
    assert.ok(found.length === bytes.length && !found.includes(0), `seed ${seed}`);
  }
});

Deno.test("a layer is absent if an interruption has left only its report", async () => {
  const world = createWorld({ seed: 1 });
  const { platform } = world.host("host");
  // The cast is safe, because looking for a layer needs neither the locks nor the unpacker.
  const store = new ContentStore({ ...platform, archives, layers: "layers" } as unknown as ContentStoreDeps, "/images");
  const diffId = `sha256:${"a".repeat(64)}` as const;
  await world.complete((async () => {
    await store.prepare();
    await platform.disk.writeFileAtomic(`${store.layerPath(diffId)}.json`, new Uint8Array(1));
    assert.ok(!await store.hasLayer(diffId));
    await platform.disk.mkdir(store.layerPath(diffId));
    assert.ok(await store.hasLayer(diffId));
  })());
});
