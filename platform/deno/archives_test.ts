import assert from "node:assert/strict";
import { statSync } from "node:fs";
import zlib from "node:zlib";
import { archivesCases } from "../test_archives.ts";
import { archives } from "./archives.ts";
import { skipIf } from "./test_tools.ts";

for (const { name, run } of archivesCases) {
  Deno.test(`deno: ${name}`, async () => {
    const directory = await Deno.makeTempDir({ prefix: "archives-" });
    try {
      await run(archives, directory);
    } finally {
      await Deno.remove(directory, { recursive: true });
    }
  });
}

Deno.test("deno: Archives.decompress reads consecutive zstd frames, as chunked image layers have them", async () => {
  const frames = ["one, ", "two"].map((text) => new Uint8Array(zlib.zstdCompressSync(text)));
  const plain = await Array.fromAsync(archives.decompress(ReadableStream.from(frames), "zstd"));
  assert.equal(new TextDecoder().decode(Uint8Array.from(plain.flatMap((bytes) => [...bytes]))), "one, two");
});

// The roots of procfs and of sysfs both have the number 1.
const sharesNumber = ["/proc", "/sys"].every((path) => statSync(path, { throwIfNoEntry: false })?.ino === 1);
const twoDevices = "deno: a FileTree tells files apart that have one inode number on different devices";

Deno.test(skipIf(sharesNumber ? null : "/proc and /sys are not the kernel's", twoDevices), () => {
  const tree = archives.openTree("/");
  try {
    assert.notEqual(tree.stat("proc")?.inode, tree.stat("sys")?.inode);
  } finally {
    tree.close();
  }
});
