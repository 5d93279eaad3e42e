import { deepStrictEqual as deepEqual } from "node:assert/strict";
import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { plainHttp, push, simRegistry, simStore, simTest } from "../../../containers/images/test_registry.ts";
import { dockerArchive, streamOf, tarOf } from "../../../containers/images/testing.ts";
import { toImageInfo } from "./images.ts";

simTest("toImageInfo() pins an image that no registry has, so that a full disk does not delete it", async (world) => {
  const registry = await simRegistry(world, "hub");
  const node = world.host("node");
  const store = await simStore(node, plainHttp("hub"));
  const imageOf = (name: string, text: string) => ({
    name,
    layers: [tarOf([{ path: "f", text }])],
    architecture: "amd64",
  });
  const pinned = async () => {
    const images = (await store.list()).map(toImageInfo).filter((image) => image.pinned);
    return images.flatMap(({ names = [] }) => names.filter((name) => !name.includes("@"))).sort();
  };
  await push(registry, imageOf("foreign:1", "foreign"));
  await store.pull("hub:5000/foreign:1");
  await store.load(streamOf(dockerArchive(imageOf("hub:5000/app:1", "app"))));
  await store.push("hub:5000/app:1");
  await store.pull("hub:5000/app:1");
  deepEqual(await pinned(), ["hub:5000/app:1"], "a pull of its copy leaves it pinned");
  await store.load(streamOf(dockerArchive(imageOf("hub:5000/app:1", "newer"))));
  deepEqual((await store.list()).filter((image) => toImageInfo(image).pinned).length, 1, "a replaced one is not");
  await store.tag("hub:5000/foreign:1", "mine:1");
  const tagged = ["docker.io/library/mine:1", "hub:5000/app:1", "hub:5000/foreign:1"];
  deepEqual(await pinned(), tagged);

  const { disk } = node.platform;
  const catalog = fromUtf8(await disk.readFile("/images/images.json"));
  await disk.writeFileAtomic("/images/images.json", utf8(catalog.replaceAll('"localNames"', '"unknown"')));
  deepEqual(await pinned(), tagged, "the records of earlier releases");
  await store.remove("mine:1");
  deepEqual(await pinned(), ["hub:5000/app:1"]);
});
