import { deepStrictEqual as equal, rejects } from "node:assert/strict";
import { ContainerFiles } from "./files.ts";
import { maxWrittenBytes } from "./limits.ts";
import { fileSystemOf } from "./shell_files.ts";
import { newDirectory } from "./storage.ts";

function start() {
  const root = { inode: newDirectory(0), isReadOnly: false };
  const files = new ContainerFiles(root, new Map(), { uid: 0, groups: [] }, { now: () => 0 });
  const marks: string[] = [];
  return { files, marks, system: fileSystemOf(files, (what) => marks.push(what)) };
}

Deno.test("a missing file is reported as not modelled only where the real image may have it", async () => {
  const { files, marks, system } = start();
  for (const path of ["/etc", "/usr"]) files.create(path, { mode: 0o755, entries: new Map(), isPartial: true });
  files.write("/etc/group", "");
  for (const path of ["/etc/a", "/usr/a/b", "/proc/1", "/etc/volume/a", "/a"]) await rejects(system.readFile(path));
  await system.readFile("/etc/group");
  equal(await Promise.all(["/etc/group", "/etc/passwd", "/a"].map((path) => system.exists(path))), [
    true,
    false,
    false,
  ]);
  equal(marks, ["/etc/a", "/usr/a/b", "/proc/1", "/etc/passwd"].map((path) => `the image's file ${path}`));
});

Deno.test("a write is reported if it changes the resolver or exceeds the limit", async () => {
  const { files, marks, system } = start();
  files.makeDirectories("/etc");
  await system.writeFile("/etc/resolv.conf", "");
  await system.writeFile("/a", "text");
  await rejects(system.writeFile("/etc", "text"), /EISDIR/);
  equal(marks, []);
  await system.appendFile("/etc/resolv.conf", "x");
  await rejects(system.writeFile("/a", new Uint8Array(maxWrittenBytes)), /ENOSPC/);
  equal(marks.length, 2);
});

Deno.test("text is written as UTF-8, unless it is given as bytes and has only such", async () => {
  const { files, system } = start();
  const cases = [["é", "utf8", 2], ["é", "binary", 1], ["é", "latin1", 1], ["€", "binary", 3]] as const;
  for (const [text, encoding, length] of cases) {
    await system.writeFile("/a", text, encoding);
    equal(files.read("/a").length, length);
  }
  equal([await system.readFile("/a"), (await system.readFile("/a", { encoding: "binary" })).length], ["€", 3]);
});

Deno.test("a tree is moved with its links, and never into itself", async () => {
  const { files, system } = start();
  await system.mkdir("/a/b", { recursive: true });
  await system.writeFile("/a/b/file", "text");
  await system.symlink("b/file", "/a/link");
  await rejects(system.cp("/a", "/a/b/c"), /EINVAL/);
  await system.mv("/a", "/ab");
  equal(system.getAllPaths(), ["/", "/ab", "/ab/b", "/ab/b/file", "/ab/link"]);
  equal([await system.readlink("/ab/link"), files.readText("/ab/link")], ["b/file", "text"]);
  const stats = await Promise.all(["/ab/b/file", "/ab/b", "/ab/link"].map((path) => system.lstat(path)));
  equal(stats.map((each) => [each.isFile, each.isDirectory, each.isSymbolicLink].map(Number).join("")), [
    "100",
    "010",
    "001",
  ]);
  await rejects(system.rm("/absent"), /ENOENT/);
  for (const path of ["/absent", "/ab"]) await system.rm(path, { force: true, recursive: true });
  equal(system.getAllPaths(), ["/"]);
});
