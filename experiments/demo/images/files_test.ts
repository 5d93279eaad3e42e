import { deepStrictEqual as equal } from "node:assert/strict";
import { ContainerFiles, FileError, type Mount, orFileError } from "./files.ts";
import { inodeBytes, maxWrittenBytes } from "./limits.ts";
import { newDirectory } from "./storage.ts";

const clock = { now: () => 0 };

function mountOf(fields: Partial<Mount> = {}): Mount {
  return { inode: newDirectory(0, 0o777), isReadOnly: false, ...fields };
}

function filesOf(root = mountOf(), uid = 0, group = uid): ContainerFiles {
  return new ContainerFiles(root, new Map(), { uid, groups: [group] }, clock);
}

function codeOf(work: () => unknown): string {
  const result = orFileError(work);
  return result instanceof FileError ? result.code : "ok";
}

Deno.test("a file's owner is bound by its mode, even on a volume of the pod's fsGroup", () => {
  const files = filesOf(mountOf({ isGroupOwned: true }), 1000, 2000);
  files.write("/a", new Uint8Array());
  files.stat("/a").mode = 0;
  equal(codeOf(() => files.read("/a")), "EACCES");
});

Deno.test("the bits of the owner, of root's group or of the others decide, and root may do anything", () => {
  const root = mountOf();
  filesOf(root).create("/root", { mode: 0o040, bytes: new Uint8Array() });
  filesOf(root, 7).create("/user", { mode: 0o462, bytes: new Uint8Array() });
  const rightsOf = (files: ContainerFiles) =>
    ["/root", "/user"].map((path) =>
      (codeOf(() => files.read(path)) === "ok" ? "r" : "") + (codeOf(() => files.write(path, "")) === "ok" ? "w" : "")
    );
  equal(rightsOf(filesOf(root)), ["rw", "rw"]);
  equal(rightsOf(filesOf(root, 7)), ["", "r"]);
  equal(rightsOf(filesOf(root, 8, 0)), ["r", "w"]);
  equal(rightsOf(filesOf({ ...root, isGroupOwned: true }, 8)), ["rw", "rw"]);
  equal(rightsOf(filesOf({ ...root, isReadOnly: true })), ["r", "r"]);
  const changesOf = (files: ContainerFiles) =>
    [{ mode: 0o462 }, { modifiedAtMs: 1 }].map((change) => codeOf(() => files.change("/user", change)));
  equal([0, 7, 8].map((uid) => changesOf(filesOf(root, uid))), [["ok", "ok"], ["ok", "ok"], ["EPERM", "ok"]]);
  equal(changesOf(filesOf({ ...root, isReadOnly: true })), ["EROFS", "EROFS"]);
});

Deno.test("a path may pass through forty symbolic links, as on Linux", () => {
  const files = filesOf();
  files.write("/0", "text");
  for (let i = 1; i <= 41; i++) files.create(`/${i}`, { mode: 0o777, target: `${i - 1}` });
  equal(files.readText("/40"), "text");
  equal(codeOf(() => files.read("/41")), "ELOOP");
});

Deno.test("a link is followed in the middle of a path, and at its end only on request", () => {
  const files = filesOf();
  files.makeDirectories("/a/b");
  files.create("/link", { mode: 0o777, target: "a/b" });
  files.write("/link/c", "1");
  files.write("/link/c", "2", { appends: true });
  equal([files.readText("/a/b/c"), files.locate("/link/c", false).path], ["12", "/a/b/c"]);
  equal([files.locate("/link", false).path, files.locate("/link").path, files.locate("/").path], [
    "/link",
    "/a/b",
    "/",
  ]);
});

Deno.test("each misuse of a path has the error that Linux gives", () => {
  const files = new ContainerFiles(mountOf(), new Map([["/mount", mountOf()]]), { uid: 0, groups: [] }, clock);
  files.makeDirectories("/directory");
  files.write("/directory/file", "");
  const cases: [() => unknown, string][] = [
    [() => files.read("/directory"), "EISDIR"],
    [() => files.write("/directory", ""), "EISDIR"],
    [() => files.read("/directory/file/a"), "ENOTDIR"],
    [() => files.list("/directory/file"), "ENOTDIR"],
    [() => files.write("/absent/a", ""), "ENOENT"],
    [() => files.remove("/absent"), "ENOENT"],
    [() => files.makeDirectories("/directory/file"), "EEXIST"],
    [() => files.remove("/directory"), "ENOTEMPTY"],
    [() => files.remove("/mount"), "EBUSY"],
  ];
  equal(cases.map(([work]) => codeOf(work)), cases.map(([, code]) => code));
});

Deno.test("a container's files may fill its limit exactly, and what it overwrites or removes is free again", () => {
  const files = filesOf();
  const bytes = new Uint8Array(maxWrittenBytes - inodeBytes);
  for (let round = 0; round < 2; round++) {
    files.create("/a", { mode: 0o644, bytes });
    files.write("/a", bytes);
    equal(codeOf(() => files.write("/a", "x", { appends: true })), "ENOSPC");
    files.remove("/a");
  }
});
