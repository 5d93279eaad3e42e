import assert from "node:assert/strict";
import { dockerArchive, streamOf, tarOf, type TestImage, withStore } from "./testing.ts";
import type { ImageStore, StoredImage } from "./types.ts";

const base = tarOf([{ path: "etc/os-release", text: "ID=test\n" }]);

async function load(store: ImageStore, image: TestImage): Promise<StoredImage> {
  const [loaded] = await store.load(streamOf(dockerArchive(image)));
  assert.ok(loaded !== undefined);
  return loaded;
}

async function directoriesOf(directory: string): Promise<number> {
  return (await Array.fromAsync(Deno.readDir(`${directory}/layers`))).filter((entry) => entry.isDirectory).length;
}

Deno.test("ImageStore.load moves a tag to the most recently loaded image, and stores a shared layer once", async () => {
  await withStore(async (store, directory) => {
    const first = await load(store, { name: "app", layers: [base, tarOf([{ path: "v", text: "1" }])] });
    const second = await load(store, { name: "app", layers: [base, tarOf([{ path: "v", text: "2" }])] });
    assert.notEqual(first.id, second.id);
    assert.equal(first.layers[0], second.layers[0]);
    assert.equal(await directoriesOf(directory), 3);
    assert.equal((await store.find("app"))?.id, second.id);
    assert.deepEqual((await store.find(first.id))?.names, []);
  });
});

Deno.test("an image is unpacked again for a process with its own layer directory, and removing it deletes both copies", async () => {
  await withStore(async (store, directory, open) => {
    const image = await load(store, { name: "app", layers: [base, tarOf([{ path: "v", text: "1" }])] });
    const other = await open({ layers: "others" });
    const found = await other.find("app");
    assert.deepEqual(found?.layers, image.layers.map((path) => path.replace("/layers/", "/others/")));
    assert.equal(await Deno.readTextFile(`${found?.layers[1]}/v`), "1");
    assert.deepEqual((await store.find("app"))?.layers, image.layers);
    assert.deepEqual(found?.names, image.names);
    await other.remove("app");
    assert.equal(await directoriesOf(directory), 0);
    assert.deepEqual(await Array.fromAsync(Deno.readDir(`${directory}/others`)), []);
  });
});

Deno.test("ImageStore.remove deletes an image's blobs, except those that another image or a container uses", async () => {
  await withStore(async (store, directory) => {
    const one = await load(store, { name: "one", layers: [base, tarOf([{ path: "v", text: "1" }])] });
    await load(store, { name: "two", layers: [base, tarOf([{ path: "v", text: "2" }])] });
    await store.tag("one", "uno:1");
    const container = `${directory}/container`;
    await Deno.mkdir(container);
    await store.hold(one.id, container);
    await store.remove("one");
    assert.deepEqual((await store.find("uno:1"))?.names, ["docker.io/library/uno:1"]);
    await store.remove(one.id);
    assert.equal(await store.find("uno:1"), null);
    assert.equal(await directoriesOf(directory), 3, "the container's layers stay");
    await Deno.remove(container);
    await store.remove("two");
    assert.equal(await directoriesOf(directory), 0);
    assert.deepEqual(await Array.fromAsync(Deno.readDir(`${directory}/blobs`)), []);
    await assert.rejects(store.remove("two"), { name: "ImageError", kind: "notFound" });
  });
});

Deno.test("ImageStore.hold protects a container's images from deletion on disk, and rejects an image already removed", async () => {
  await withStore(async (store, directory) => {
    const images: StoredImage[] = [];
    for (const name of ["own", "volume"]) {
      images.push(await load(store, { name, layers: [tarOf([{ path: "v", text: name }])] }));
    }
    const container = `${directory}/container`;
    await Deno.mkdir(container);
    await Promise.all(images.map(({ id }) => store.hold(id, container)));
    for (const { id } of images) await store.remove(id);
    assert.equal(await directoriesOf(directory), 2);
    await assert.rejects(store.hold("own", container), { name: "ImageError", kind: "notFound" });
    await Deno.remove(container);
    await store.collect({ maxBytes: 0, minAgeMs: 0, inUse: new Set() });
    assert.equal(await directoriesOf(directory), 0);
    assert.deepEqual(await Array.fromAsync(Deno.readDir(`${directory}/holds`)), []);
  });
});

Deno.test("ImageStore.collect deletes least recently used images first, and spares recent ones and those in use", async () => {
  await withStore(async (store, directory) => {
    const images: StoredImage[] = [];
    for (const name of ["a", "b", "c", "d"]) {
      images.push(await load(store, { name, layers: [tarOf([{ path: "v", text: name.repeat(100_000) }])] }));
    }
    const [a, b, c, d] = images.map(({ id }) => id);
    const inUse = new Set([a ?? ""]);
    await Deno.mkdir(`${directory}/container`);
    await store.hold(b ?? "", `${directory}/container`);
    const young = await store.collect({ maxBytes: 0, minAgeMs: 3_600_000, inUse });
    assert.deepEqual(young, { removed: [], freedBytes: 0 });
    const some = await store.collect({ maxBytes: 650_000, minAgeMs: 0, inUse });
    assert.deepEqual(some.removed.map(({ id }) => id), [c]);
    assert.ok(some.freedBytes > 200_000 && some.freedBytes < 210_000, `${some.freedBytes}`);
    const all = await store.collect({ maxBytes: 0, minAgeMs: 0, inUse });
    assert.deepEqual(all.removed.map(({ id }) => id), [d]);
    assert.deepEqual((await store.list()).map(({ id }) => id).sort(), [a, b].sort());
  });
});

Deno.test("a layer that adds a file without its parent directory's tar entry keeps the lower layer's directory mode", async () => {
  await withStore(async (store) => {
    const below = tarOf([{ path: "tmp/", mode: 0o1777 }, { path: "opt/", kind: "link", link: "/" }]);
    const image = await load(store, {
      name: "app",
      layers: [below, tarOf([{ path: "tmp/file" }, { path: "opt/file" }])],
    });
    const upper = image.layers[1] ?? "";
    assert.equal((await Deno.stat(`${upper}/tmp`)).mode, 0o41777);
    assert.equal((await Deno.stat(`${upper}/opt`)).mode, 0o40755);
  });
});

Deno.test("a layer that occurs twice in an image is mounted once, at its topmost position", async () => {
  await withStore(async (store) => {
    const empty = tarOf([]);
    const other = tarOf([{ path: "a" }]);
    const image = await load(store, { name: "app", layers: [empty, base, empty, other] });
    assert.equal(image.layers.length, 3);
    const order = await load(store, { name: "same", layers: [base, empty, other] });
    assert.deepEqual(image.layers, order.layers);
  });
});

Deno.test("ImageStore.save writes an archive that loads as the same image, under the same name", async () => {
  await withStore(async (store) => {
    const image = await load(store, { name: "localhost:5000/app:1", layers: [base], config: { Cmd: ["x"] } });
    assert.deepEqual((await store.history(image.id)).map(({ createdBy }) => createdBy), ["step 0"]);
    const archive = new Uint8Array(await new Response(await store.save(["localhost:5000/app:1"])).arrayBuffer());
    await withStore(async (other) => {
      const [again] = await other.load(streamOf(archive));
      assert.deepEqual([again?.id, again?.names], [image.id, ["localhost:5000/app:1"]]);
    });
    await assert.rejects(store.save(["nothing"]), { name: "ImageError", kind: "notFound" });
  });
});

Deno.test("an image store whose images.json is missing fails its operations and deletes nothing, until the file is back", async () => {
  await withStore(async (store, directory, open) => {
    await load(store, { name: "app", layers: [base] });
    await Deno.rename(`${directory}/images.json`, `${directory}/aside`);
    for (const each of [store, await open({})]) {
      await assert.rejects(each.collect({ maxBytes: 0, minAgeMs: 0, inUse: new Set() }), /images.json is missing/);
      await assert.rejects(load(each, { name: "other", layers: [base] }), /images.json is missing/);
    }
    await Deno.rename(`${directory}/aside`, `${directory}/images.json`);
    assert.equal(await directoriesOf(directory), 1);
    assert.ok((await Array.fromAsync(await store.save(["app"]))).length > 0);
  });
});

Deno.test("ImageStore.save fails on a blob that does not match its digest", async () => {
  await withStore(async (store, directory) => {
    await load(store, { name: "app", layers: [base] });
    const { images: [{ layers: [{ blob }] }] } = JSON.parse(await Deno.readTextFile(`${directory}/images.json`));
    const path = `${directory}/blobs/${blob.replace("sha256:", "")}`;
    await Deno.writeFile(path, (await Deno.readFile(path)).with(0, 0));
    await assert.rejects(Array.fromAsync(await store.save(["app"])), /blob of the image is damaged/);
  });
});

Deno.test("the image store detects that its index (images.json) is missing, even if layers are kept in another directory", async () => {
  await withStore(async (_, directory, open) => {
    await load(await open({ layers: "layers-by-range" }), { name: "app", layers: [base] });
    await Deno.remove(`${directory}/images.json`);
    await assert.rejects((await open({})).list(), /images.json is missing/);
  });
});

Deno.test("an image build removes its scratch directory, whether it succeeds or fails", async () => {
  await withStore(async (store, directory) => {
    await store.make(({ scratch }) => Deno.writeTextFile(`${scratch}/file`, "text"));
    await assert.rejects(store.make(() => Promise.reject(new Error("a step failed"))), /a step failed/);
    assert.deepEqual(await Array.fromAsync(Deno.readDir(`${directory}/scratch`)), []);
  });
});
