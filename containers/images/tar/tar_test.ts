import assert from "node:assert/strict";
import fc from "fast-check";
import { concatBytes, fromUtf8, toLatin1, utf8 } from "../../../base/bytes.ts";
import { encodePax } from "./pax.ts";
import { TarReader } from "./reader.ts";
import { blockBytes, paddingOf, type TarEntry, TarError } from "./types.ts";
import { encodeEntry, endOfArchive, entryWithDefaults } from "./writer.ts";

interface Read {
  readonly entry: TarEntry;
  readonly bytes: Uint8Array;
}

/** Reads an archive that comes in pieces of `size` bytes. */
function read(archive: Uint8Array, size = archive.length): Read[] {
  const found: Read[] = [];
  const reader = new TarReader({
    entry: (entry) => void found.push({ entry, bytes: new Uint8Array(entry.sizeBytes) }),
    data: (offset, bytes) => found.at(-1)?.bytes.set(bytes, offset),
    end: () => {},
  });
  for (let at = 0; at < archive.length; at += size) reader.write(archive.subarray(at, at + size));
  reader.finish();
  return found;
}

function padded(bytes: Uint8Array): Uint8Array {
  return concatBytes([bytes, new Uint8Array(paddingOf(bytes.length))]);
}

/** A header of any type, as old tools write them. */
function header(
  type: string,
  entry: Partial<TarEntry> & { path: string },
  change?: (block: Uint8Array) => void,
): Uint8Array {
  const block = encodeEntry(entryWithDefaults({ kind: "file", ...entry })).slice(-blockBytes);
  block[156] = type.charCodeAt(0);
  change?.(block);
  block.fill(0x20, 148, 156);
  const sum = block.reduce((total, byte) => total + byte, 0);
  block.set(utf8(`${sum.toString(8).padStart(6, "0")}\0 `), 148);
  return block;
}

const byteText = (maxLength: number) =>
  fc.uint8Array({ minLength: 1, maxLength }).map((bytes) => toLatin1(bytes).replaceAll("\0", "x"));

const entries = fc.record({
  path: byteText(300),
  kind: fc.constantFrom("file", "directory", "link", "name", "character", "block", "fifo"),
  mode: fc.integer({ min: 0, max: 0o7777 }),
  uid: fc.integer({ min: 0, max: 0xffff_fffe }),
  gid: fc.integer({ min: 0, max: 0xffff_fffe }),
  modified: fc.record({
    seconds: fc.integer({ min: -(2 ** 40), max: 2 ** 40 }),
    nanoseconds: fc.integer({ min: 0, max: 999_999_999 }),
  }, { noNullPrototype: true }),
  extended: fc.dictionary(fc.stringMatching(/^user\.[a-z]{1,9}$/), fc.uint8Array(), { maxKeys: 3 })
    .map((record) => new Map(Object.entries(record))),
  content: fc.uint8Array({ maxLength: 2000 }),
});

Deno.test("TarReader round-trips what encodeEntry wrote, however the stream is split", () => {
  fc.assert(
    fc.property(fc.array(entries, { maxLength: 4 }), fc.integer({ min: 1, max: 3000 }), (files, size) => {
      const written = files.map(({ content, ...entry }) => {
        const bytes = entry.kind === "file" ? content : new Uint8Array(0);
        const isDevice = entry.kind === "character" || entry.kind === "block";
        const link = entry.kind === "link" || entry.kind === "name" ? `to/${entry.path}` : "";
        return {
          entry: entryWithDefaults({ ...entry, link, sizeBytes: bytes.length, major: isDevice ? 7 : 0 }),
          bytes,
        };
      });
      const archive = [...written.flatMap(({ entry, bytes }) => [encodeEntry(entry), padded(bytes)]), endOfArchive];
      assert.deepEqual(read(concatBytes(archive), size), written);
    }),
    { seed: 5, numRuns: 200 },
  );
});

Deno.test("TarReader understands GNU long names, and skips global headers", () => {
  const long = "directory/".repeat(30) + "file";
  const [found] = read(concatBytes([
    header("g", { path: "pax_global_header", sizeBytes: 20 }),
    padded(encodePax([["comment", utf8("0123456")]])),
    header("L", { path: "././@LongLink", sizeBytes: long.length + 1 }),
    padded(utf8(`${long}\0`)),
    header("0", { path: "short", sizeBytes: 2 }),
    padded(utf8("hi")),
  ]));
  assert.deepEqual([found?.entry.path, fromUtf8(found?.bytes ?? new Uint8Array())], [long, "hi"]);
});

Deno.test("TarReader reconstructs sparse files in all four formats", () => {
  const expected = `ab${"\0".repeat(998)}cd${"\0".repeat(3998)}`;
  const octal = (value: number) => utf8(`${value.toString(8).padStart(11, "0")}\0`);
  const old = header("S", { path: "file", sizeBytes: 4 }, (block) => {
    block.fill(0, 345);
    for (const [i, value] of [0, 2, 1000, 2].entries()) block.set(octal(value), 386 + i * 12);
    block.set(octal(5000), 483);
  });
  const pax = (records: readonly (readonly [string, string])[], content: string) => {
    const bytes = encodePax(records.map(([key, value]) => [key, utf8(value)]));
    return [
      header("x", { path: "x", sizeBytes: bytes.length }),
      padded(bytes),
      header("0", { path: "file", sizeBytes: content.length }),
      padded(utf8(content)),
    ];
  };
  const map = "2\n0\n2\n1000\n2\n".padEnd(512, "\0");
  const ways = [
    [old, padded(utf8("abcd"))],
    pax([["GNU.sparse.size", "5000"], ["GNU.sparse.offset", "0"], ["GNU.sparse.numbytes", "2"], [
      "GNU.sparse.offset",
      "1000",
    ], ["GNU.sparse.numbytes", "2"]], "abcd"),
    pax([["GNU.sparse.size", "5000"], ["GNU.sparse.map", "0,2,1000,2"]], "abcd"),
    pax([["GNU.sparse.major", "1"], ["GNU.sparse.minor", "0"], ["GNU.sparse.name", "file"], [
      "GNU.sparse.realsize",
      "5000",
    ]], `${map}abcd`),
  ];
  for (const [way, parts] of ways.entries()) {
    for (const size of [7, 10_000]) {
      const [found] = read(concatBytes([...parts, header("0", { path: "next" }), endOfArchive]), size);
      assert.equal(fromUtf8(found?.bytes ?? new Uint8Array()), expected, `way ${way}, in pieces of ${size}`);
    }
  }
});

Deno.test("TarReader rejects damaged and truncated archives", () => {
  const archive = concatBytes([header("0", { path: "file", sizeBytes: 600 }), new Uint8Array(1024), endOfArchive]);
  const damaged = archive.slice();
  damaged[3] = 7;
  assert.throws(() => read(damaged), TarError);
  for (const length of [100, 512, 1000]) {
    assert.throws(() => read(archive.subarray(0, length)), /breaks off/, `${length}`);
  }
  assert.equal(read(archive.subarray(0, 512 + 600)).length, 1, "without what fills up its last block");
  assert.throws(() => read(header("x", { path: "x", sizeBytes: 2 ** 30 })), /extended header/);
  assert.throws(() => read(header("Z", { path: "x" })), /type "Z"/);
});
