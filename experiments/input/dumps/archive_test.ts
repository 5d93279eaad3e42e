import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { concatBytes, fromUtf8 } from "../../../base/bytes.ts";
import type { TarEntry } from "../../../containers/images/tar/types.ts";
import { encodeEntry, endOfArchive, entryWithDefaults } from "../../../containers/images/tar/writer.ts";
import { readCluster, readObjects } from "../mod.ts";
import { decompressed, listArchive } from "./archive.ts";
import { kubectlGet, Scratch, tarGzOf, tarOf } from "./test_layouts.ts";

const node = (name: string) => kubectlGet([{ apiVersion: "v1", kind: "Node", metadata: { name } }], "yaml");

function header(entry: Partial<TarEntry> & Pick<TarEntry, "path" | "kind">): Uint8Array {
  return encodeEntry(entryWithDefaults(entry));
}

Deno.test("an archive is refused past each of its limits, and a huge file already by its header", async () => {
  const limits = { entries: 3, unpackedBytes: 2 ** 21, keptBytes: 2 ** 20 };
  const list = (files: Record<string, string>) => listArchive("a.tgz", tarGzOf(new Map(Object.entries(files))), limits);
  const large = "x".repeat(0.6 * 2 ** 20);
  assert.equal((await list({ "a.log": large, "b.log": large, "c.json": large })).files.length, 3);
  await assert.rejects(list({ a: "", b: "", c: "", d: "" }), /more than 3 entries/);
  await assert.rejects(list({ "a.json": large, "b.yaml": large }), /more than 1 MiB of YAML and JSON/);
  await assert.rejects(list({ "a.log": large + large, "b.log": large + large }), /unpacks to more than 2 MiB/);
  await assert.rejects(list({ ["a".repeat(5_000)]: "" }), /a name of more than/);
  const padded = gzipSync(concatBytes([tarOf(new Map([["a", ""]])), new Uint8Array(2 ** 22)]));
  await assert.rejects(listArchive("a.tgz", padded, limits), /unpacks to more than 2 MiB/);
  await assert.rejects(listArchive("a.tar", header({ path: "a", kind: "file", sizeBytes: 2 ** 33 })), /4 GiB/);
});

Deno.test("an archive whose gzip is cut off is refused, even if all of its files are whole", async () => {
  const whole = tarGzOf(new Map([["a.yaml", node("a")]]));
  await assert.rejects(listArchive("a.tgz", whole.subarray(0, -12)), /damaged or incomplete/);
});

Deno.test("an archive's entries write no file and follow no symbolic link", async () => {
  using scratch = new Scratch();
  const outside = scratch.write(node("outside"), "outside.yaml");
  const archive = concatBytes([
    header({ path: "link.yaml", kind: "link", link: outside }),
    header({ path: "hard.yaml", kind: "name", link: outside }),
    tarOf(new Map([[outside, node("absolute")], ["../up.yaml", node("up")]])),
  ]);
  const file = scratch.write(archive, "a.tar");
  const { objects } = await readCluster({ file });
  assert.deepEqual(objects.map(({ object }) => object.metadata?.name).sort(), ["absolute", "up"]);
  assert.equal(fromUtf8(Deno.readFileSync(outside)), node("outside"));
  assert.deepEqual([...Deno.readDirSync(scratch.root)].map(({ name }) => name).sort(), ["0", "1"]);
});

Deno.test("an archive that is no chart is refused as manifests before helm is looked for", async () => {
  using scratch = new Scratch();
  const path = scratch.write(tarGzOf(new Map([["dump/nodes.yaml", node("a")]])), "dump.tar.gz");
  await assert.rejects(readObjects([{ path }]), /the archive has no Chart\.yaml/);
});

Deno.test("an archive may reach each limit exactly", async () => {
  const tar = tarOf(new Map([["a.json", "{}"]]));
  const { files } = await listArchive("a.tar", tar, { entries: 1, unpackedBytes: tar.length, keptBytes: 2 });
  assert.equal(files.length, 1);
});

Deno.test("an archive keeps manifests, their hard links and kubectl's lists, and names links except logs", async () => {
  const short = node("a");
  const long = node("a".repeat(2_000));
  const contents = { "a.yaml": "a: 1", "a.log": "text", short, long };
  const tar = concatBytes([
    tarOf(new Map(Object.entries(contents)), ".//", ["b.log", "pods"]).subarray(0, -endOfArchive.length),
    header({ path: "hard.yaml", kind: "name", link: "./a.yaml" }),
    endOfArchive,
  ]);
  const { files, links } = await listArchive("a.tar", tar);
  const texts = await Promise.all(files.map(async ({ path, read }) => [path, fromUtf8(await read())]));
  assert.deepEqual(Object.fromEntries(texts), { ...contents, "a.log": "", "b.log": "", pods: "", "hard.yaml": "a: 1" });
  assert.deepEqual(links, ["pods"]);
});

Deno.test("a list is kept whole although it is decompressed in many pieces", async () => {
  const text = `${node("a")}# ${"x".repeat(300_000)}`;
  const { files: [file = assert.fail()] } = await listArchive("a.tgz", tarGzOf(new Map([["nodes", text]])));
  assert.equal(fromUtf8(await file.read()), text);
});

Deno.test("a tar archive that ends within a file is refused by its name", async () => {
  const cutOff = header({ path: "a.yaml", kind: "file", sizeBytes: 10 });
  await assert.rejects(listArchive("a.tar", cutOff), /Cannot read a.tar as a tar archive/);
});

Deno.test("a file with only half of gzip's magic number is not decompressed", async () => {
  for (const bytes of [Uint8Array.of(0x1f, 0), Uint8Array.of(0, 0x8b)]) {
    assert.equal(await decompressed("a", bytes), bytes);
  }
});
