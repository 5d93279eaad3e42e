import { deepStrictEqual as deepEqual, ok, rejects, strictEqual as equal, throws } from "node:assert/strict";
import { concatBytes, fromUtf8, toLatin1, utf8 } from "../base/bytes.ts";
import type { Archives, FileAttributes } from "./archives.ts";

/** A case that the real and the simulated archives must both pass. Run as root, they keep owners and devices too. */
export interface ArchivesCase {
  readonly name: string;
  /** @param directory an existing, empty directory */
  readonly run: (archives: Archives, directory: string) => Promise<void>;
}

async function* pieces(...texts: readonly (string | Uint8Array)[]): AsyncGenerator<Uint8Array> {
  for (const text of texts) yield typeof text === "string" ? utf8(text) : text;
}

async function all(bytes: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  return concatBytes(await Array.fromAsync(bytes));
}

const described: FileAttributes = { mode: 0o640, uid: 7, gid: 8, modified: { seconds: 1_000_000, nanoseconds: 5 } };

export const archivesCases: readonly ArchivesCase[] = [
  {
    name: "Archives.decompress gives back what compress took, member after member, and fails where gzip breaks off",
    async run(archives) {
      for (const kind of ["none", "gzip", "zstd"] as const) {
        const packed = await all(archives.compress(pieces("one, ", "two"), kind));
        equal(fromUtf8(await all(archives.decompress(pieces(packed), kind))), "one, two", kind);
      }
      const members = await Promise.all(["one, ", "two"].map((text) => all(archives.compress(pieces(text), "gzip"))));
      equal(fromUtf8(await all(archives.decompress(pieces(...members), "gzip"))), "one, two");
      const half = concatBytes(members).subarray(0, 30);
      await rejects(all(archives.decompress(pieces(half), "gzip")), Error);
    },
  },
  {
    name: "FileTree keeps content with holes, names of any bytes, attributes, and several names of one file",
    run(archives, directory) {
      const tree = archives.openTree(directory);
      const nonUtf8Name = toLatin1(new Uint8Array([0x64, 0xff, 0x65]));
      tree.makeDirectory(nonUtf8Name);
      const file = tree.makeFile(`${nonUtf8Name}/file`);
      file.write(5, utf8("end"));
      file.truncate(10);
      file.close();
      tree.makeName(`${nonUtf8Name}/again`, `${nonUtf8Name}/file`);
      tree.makeLink("link", `${nonUtf8Name}/nowhere`);
      tree.setAttributes(`${nonUtf8Name}/file`, "file", described);
      tree.setAttributes("link", "link", described);
      tree.setExtended(`${nonUtf8Name}/file`, "user.note", new Uint8Array([0, 255]));
      deepEqual([tree.list(""), tree.list(nonUtf8Name)], [[nonUtf8Name, "link"].sort(), ["again", "file"]]);
      equal(fromUtf8(tree.read(`${nonUtf8Name}/again`, 0, 100)), "\0\0\0\0\0end\0\0");
      equal(tree.readLink("link"), `${nonUtf8Name}/nowhere`);
      deepEqual(tree.readExtended(`${nonUtf8Name}/file`).get("user.note"), new Uint8Array([0, 255]));
      const stat = tree.stat(`${nonUtf8Name}/file`);
      const other = tree.stat(`${nonUtf8Name}/again`);
      deepEqual([stat?.mode, stat?.modified, stat?.sizeBytes, stat?.names], [0o640, described.modified, 10, 2]);
      equal(stat?.inode, other?.inode);
      if (tree.privileged) deepEqual([stat?.uid, tree.stat("link")?.gid], [7, 8]);
      tree.remove(nonUtf8Name);
      tree.remove(nonUtf8Name);
      equal(tree.stat(nonUtf8Name), null);
      tree.sync();
      tree.close();
      return Promise.resolve();
    },
  },
  {
    name: "FileTree makes whiteouts for everybody, other devices for root, and refuses what is there already",
    run(archives, directory) {
      const tree = archives.openTree(directory);
      tree.makeDevice("gone", "character", 0, 0);
      deepEqual([tree.stat("gone")?.kind, tree.stat("gone")?.major], ["character", 0]);
      throws(() => tree.makeFile("gone"), { name: "DiskError", kind: "alreadyExists" });
      throws(() => tree.makeFile("no/file"), { name: "DiskError", kind: "notFound" });
      const disk = () => tree.makeDevice("disk", "block", 259, 70_000);
      if (tree.privileged) {
        disk();
        deepEqual([tree.stat("disk")?.major, tree.stat("disk")?.minor], [259, 70_000]);
      } else throws(disk, { name: "DiskError", kind: "permission" });
      ok(tree.list("").includes("gone"));
      tree.close();
      return Promise.resolve();
    },
  },
];
