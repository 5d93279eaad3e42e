import assert from "node:assert/strict";
import fc from "fast-check";
import { fromUtf8 } from "../../base/bytes.ts";
import type { FileTree } from "../../platform/archives.ts";
import { createSimTree } from "../../platform/sim/file_tree.ts";
import { LayerWriter } from "./layer_writer.ts";
import { TarReader } from "./tar/reader.ts";
import { TarError } from "./tar/types.ts";
import { tarOf, type TestFile } from "./testing.ts";

function unpack(files: readonly TestFile[], tree: FileTree = createSimTree({ privileged: true })): FileTree {
  const writer = new LayerWriter(tree);
  const reader = new TarReader(writer);
  reader.write(tarOf(files));
  reader.finish();
  writer.finish();
  return tree;
}

function textOf(tree: FileTree, path: string): string {
  return fromUtf8(tree.read(path, 0, 1000));
}

const isOpaque = (tree: FileTree, path: string) => tree.readExtended(path).has("trusted.overlay.opaque");

Deno.test("LayerWriter keeps owners, modes, times, devices, capabilities and hard links", () => {
  const modified = { seconds: 1_000, nanoseconds: 500 };
  const capability = new Uint8Array([1, 0, 0, 2, 0, 0x20, 255]);
  const extended = new Map([["security.capability", capability]]);
  const tree = unpack([
    { path: "./", mode: 0o700 },
    { path: "bin/", uid: 3, modified },
    { path: "bin/ping", text: "x", mode: 0o4755, uid: 1, gid: 2, modified, extended },
    { path: "bin/alias", kind: "name", link: "./bin/ping" },
    { path: "dev/null", kind: "character", major: 1, minor: 3 },
  ]);
  const ping = tree.stat("bin/ping");
  assert.deepEqual([ping?.mode, ping?.uid, ping?.gid, ping?.modified, ping?.names], [0o4755, 1, 2, modified, 2]);
  assert.deepEqual(tree.readExtended("bin/ping"), extended);
  assert.deepEqual([tree.stat("")?.mode, tree.stat("bin")?.uid, tree.stat("bin")?.modified], [0o700, 3, modified]);
  assert.deepEqual([tree.stat("dev/null")?.kind, tree.stat("dev/null")?.minor], ["character", 3]);
});

Deno.test("LayerWriter converts whiteouts to overlayfs's format, and keeps files that the layer adds at the same path", () => {
  const tree = unpack([
    { path: "etc/.wh.motd" },
    { path: "cache/.wh..wh..opq" },
    { path: "cache/new", text: "n" },
    { path: ".wh..wh.plnk/3" },
    { path: "replaced/.wh.file" },
    { path: "replaced/file", text: "mine" },
    { path: ".wh.directory" },
    { path: "directory/" },
    { path: "late/" },
    { path: ".wh.late" },
  ]);
  assert.deepEqual([tree.stat("etc/motd")?.kind, tree.stat("etc/motd")?.major], ["character", 0]);
  assert.deepEqual([isOpaque(tree, "cache"), isOpaque(tree, "etc"), textOf(tree, "cache/new")], [true, false, "n"]);
  assert.equal(textOf(tree, "replaced/file"), "mine");
  assert.deepEqual([isOpaque(tree, "directory"), isOpaque(tree, "late")], [true, true]);
});

Deno.test("LayerWriter lets a later tar entry replace an earlier one at the same path, even a whole directory", () => {
  const tree = unpack([
    { path: "a/b/c", text: "old" },
    { path: "a", kind: "link", link: "/etc" },
    { path: "a/passwd", text: "in the layer" },
    { path: "f", text: "1" },
    { path: "f", text: "2" },
  ]);
  assert.deepEqual([tree.stat("a")?.kind, textOf(tree, "etc/passwd")], ["link", "in the layer"]);
  assert.equal(textOf(tree, "f"), "2");
});

Deno.test("LayerWriter follows the layer's own symlinks, and stays inside the layer", () => {
  const tree = unpack([
    { path: "lib", kind: "link", link: "usr/lib" },
    { path: "lib/x", text: "x" },
    { path: "y", kind: "name", link: "lib/x" },
    { path: "usr/up", kind: "link", link: "../../../lib" },
    { path: "usr/up/z", text: "z" },
  ]);
  assert.deepEqual([tree.readLink("lib"), tree.list("usr/lib"), textOf(tree, "y")], ["usr/lib", ["x", "z"], "x"]);
  assert.throws(() => unpack([{ path: "a", kind: "link", link: "a" }, { path: "a/b" }]), /too many symbolic links/);
});

Deno.test("LayerWriter refuses a layer that would lead out of its directory", () => {
  const bad: readonly (readonly TestFile[])[] = [
    [{ path: "../x", text: "" }],
    [{ path: "a/../../x", text: "" }],
    [{ path: "/../x", text: "" }],
    [{ path: "hosts", kind: "name", link: "../../etc/hosts" }],
    [{ path: "l", kind: "link", link: "/etc" }, { path: "hosts", kind: "name", link: "l/hosts" }],
    [{ path: "d/" }, { path: "x", kind: "name", link: "d" }],
    [{ path: "a/.wh...", text: "" }, { path: "a/.wh...", text: "" }, { path: "b/../../c" }],
    [{ path: "", kind: "link", link: "/etc" }],
  ];
  for (const files of bad) assert.throws(() => unpack(files), TarError, JSON.stringify(files));
  const tree = unpack([{ path: "/etc/shadow", text: "absolute paths begin in the layer" }]);
  assert.deepEqual(tree.list(""), ["etc"]);
});

Deno.test("LayerWriter skips entries that need root when it runs as an ordinary user", () => {
  const extended = new Map([["security.capability", new Uint8Array(3)], ["user.x", new Uint8Array(1)]]);
  const tree = unpack([
    { path: "dev/sda", kind: "block", major: 8 },
    { path: "dev/", mode: 0o555, uid: 5 },
    { path: "f", text: "", extended },
    { path: ".wh.g" },
  ], createSimTree({ privileged: false }));
  assert.deepEqual([tree.stat("dev/sda"), tree.stat("dev")?.mode, tree.stat("dev")?.uid], [null, 0o755, 0]);
  assert.deepEqual([...tree.readExtended("f").keys(), tree.stat("g")?.kind], ["user.x", "character"]);
});

Deno.test("LayerWriter never writes through a symlink or dot segment for random layers; it rejects them with TarError", () => {
  // The simulated tree throws another error when a path has a link, `.` or `..` on its way.
  const part = fc.constantFrom("a", "b", "..", ".", "", ".wh.a", ".wh.b", ".wh..wh..opq", ".wh...", ".wh.");
  const path = fc.array(part, { minLength: 1, maxLength: 4 }).map((parts) => parts.join("/"));
  const file = fc.record({ path, link: path, kind: fc.constantFrom("file", "directory", "link", "name", "fifo") });
  let accepted = 0;
  fc.assert(
    fc.property(fc.array(file, { maxLength: 8 }), (files) => {
      try {
        unpack(files);
        accepted++;
      } catch (error) {
        if (!(error instanceof TarError)) throw error;
      }
    }),
    { seed: 9, numRuns: 1000 },
  );
  assert.ok(accepted > 100, `${accepted}`);
});
