import assert from "node:assert/strict";
import { concatBytes, fromUtf8, utf8 } from "../../../base/bytes.ts";
import { encodeEntry, entryWithDefaults, type TarEntry, TarReader } from "../../../containers/mod.ts";
import { loadArchives } from "../../../platform/deno/mod.ts";
import { skipIf, testWith } from "../../../platform/deno/test_tools.ts";
import type { FileTree } from "../../../platform/mod.ts";
import { cliPlatform } from "../../host/access/tool_platform.ts";
import type { ClusterSpec } from "../../model/spec.ts";
import { appendDigest, appendDocument, appendStream, verifyBackup, withFileAppender } from "./archive.ts";
import { runFileJob } from "./file_jobs.ts";
import { entryNames, formatVersion, type Manifest } from "./format.ts";
import { fingerprintTree, walkTree } from "./pack.ts";

const platform = cliPlatform();
const { disk } = platform;
const spec: ClusterSpec = {
  version: 1,
  name: "demo",
  clusterId: "0a1b",
  controlPlanes: 1,
  workers: 1,
  hollowNodes: 0,
  runtime: "hollow",
  timers: "fast",
  slice: 64,
  port: 1,
};
const manifest: Manifest = { format: formatVersion, savedAt: "2026", directory: "/x", images: [], withImages: false };

class Scratch {
  readonly path = Deno.makeTempDirSync({ prefix: "sauropod-backup-" });
  readonly file = `${this.path}/backup`;

  async sh(script: string): Promise<string> {
    const { success, stdout, stderr } = await new Deno.Command("sh", { args: ["-ec", script], cwd: this.path })
      .output();
    assert.ok(success, fromUtf8(stderr));
    return fromUtf8(stdout);
  }

  /** A backup of `from/`, with a valid digest whatever is added. */
  async save(given: { manifest?: Manifest; spec?: ClusterSpec; more?: readonly TarEntry[] } = {}): Promise<void> {
    await this.sh("mkdir -p from/pki from/volumes/a; echo ca >from/pki/ca.crt");
    Deno.writeTextFileSync(this.file, "");
    await withFileAppender(disk, this.file, async (append) => {
      await appendDocument(append, entryNames.manifest, given.manifest ?? manifest);
      await appendDocument(append, entryNames.spec, given.spec ?? spec);
      await appendStream(append, { path: entryNames.store, sizeBytes: 2 }, [utf8("db")]);
    });
    assert.ok(await runFileJob(spec, { action: "pack", directory: `${this.path}/from`, file: this.file }, platform));
    Deno.writeFileSync(this.file, concatBytes((given.more ?? []).map(encodeEntry)), { append: true });
    await appendDigest(disk, this.file);
  }

  async unpack(): Promise<void> {
    await this.sh("rm -rf to; mkdir to");
    await runFileJob(spec, { action: "unpack", directory: `${this.path}/to`, file: this.file }, platform);
  }

  [Symbol.dispose](): void {
    Deno.removeSync(this.path, { recursive: true });
  }
}

const obstacle = Deno.build.os === "linux" ? null : "file trees need Linux";

testWith(
  ["tar"],
  skipIf(obstacle, "a backup preserves a volume's links, FIFOs and sparse files, is readable by GNU tar, omits logs"),
  async () => {
    using scratch = new Scratch();
    await scratch.sh(`
    mkdir -p from/volumes/a/empty from/volumes/.drafts from/logs from/data/store-0 from/data/kubelet-w/pods
    cd from/volumes/a
    echo one >.wh.not-a-whiteout; echo two >"$(printf 'latin\\351\\nline')"; echo three >${"n".repeat(200)}
    ln .wh.not-a-whiteout second-name; ln -s /etc/passwd link; mkfifo fifo; ln -P link link-twin; ln fifo fifo-twin
    chmod 4710 second-name
    printf x >holes; truncate -s 3M holes; printf y >>holes; truncate -s 5M holes
    [ "$(id -u)" != 0 ] || chown 999:998 empty`);
    await scratch.save();
    assert.deepEqual(await verifyBackup(disk, scratch.file), { path: scratch.file, manifest, spec });
    await scratch.unpack();
    await scratch.sh("mkdir gnu; tar -xpf backup -C gnu");
    const listing = (side: string) =>
      scratch.sh(
        `cd ${side}/volumes/a; find . -printf '%p %y %m %U:%G %n %T@ %l\\n' | sort; find . -type f -exec cksum {} + | sort`,
      );
    for (const side of ["to", "gnu"]) assert.equal(await listing(side), await listing("from"), side);
    assert.ok((Deno.statSync(`${scratch.path}/to/volumes/a/holes`).blocks ?? 0) < 100, "holes stay holes");
    assert.doesNotMatch(await scratch.sh("tar -tf backup"), /drafts|logs|store-0|pods/);
    assert.equal(await scratch.sh("head -c -2048 backup | sha256sum | cut -c-64"), await scratch.sh("cat gnu/sha256"));
  },
);

Deno.test(skipIf(obstacle, "verifyBackup() refuses a file that is cut, changed or extended anywhere"), async () => {
  using scratch = new Scratch();
  await scratch.save();
  const whole = Deno.readFileSync(scratch.file);
  const variants = [concatBytes([whole, new Uint8Array(512)])];
  for (let at = 0; at < whole.length; at += 128) {
    variants.push(whole.subarray(0, at), whole.with(at + at % 127, (whole[at + at % 127] ?? 0) ^ 1));
  }
  for (const bytes of variants) {
    Deno.writeFileSync(scratch.file, bytes);
    await assert.rejects(verifyBackup(disk, scratch.file), { name: "CliError", message: /damaged|not a backup/ });
  }
});

Deno.test(skipIf(obstacle, "verifyBackup() names a newer format, whatever follows its manifest"), async () => {
  using scratch = new Scratch();
  await scratch.save({
    manifest: { ...manifest, format: 2 },
    more: [entryWithDefaults({ path: "new", kind: "file" })],
  });
  await assert.rejects(verifyBackup(disk, scratch.file), /its format is 2, and this version reads 1/);
});

Deno.test(skipIf(obstacle, "a crafted backup is refused, and writes nothing outside its directory"), async () => {
  using scratch = new Scratch();
  const outside = `${scratch.path}/outside`;
  await scratch.sh("mkdir outside; echo secret >outside/file");
  const file = (path: string) => entryWithDefaults({ path, kind: "file" });
  const link = (path: string, link = outside) => entryWithDefaults({ path, kind: "link", link });
  const hardLink = (link: string) => entryWithDefaults({ path: "volumes/a/name", kind: "name", link });
  const crafted = [
    [file("../outside/new")],
    [file(`${outside}/new`)],
    [file("volumes/a/../../../outside/new")],
    [link("volumes/a/link"), file("volumes/a/link/new")],
    [link("volumes/a/link", `${outside}/file`), file("volumes/a/link")],
    [link("volumes/a/link"), hardLink("volumes/a/link/file")],
    [hardLink("../outside/file")],
    [hardLink("pki/ca.crt")],
    [link("config")],
    [link("volumes/b")],
    [link("volumes/.snapshots")],
    [link(entryNames.images)],
    [entryWithDefaults({ path: "pki/fifo", kind: "fifo" })],
    [file("kubeconfig.undo.json")],
    [file(entryNames.spec)],
  ];
  for (const more of crafted) {
    await scratch.save({ more });
    await assert.rejects(verifyBackup(disk, scratch.file), /Cannot restore/, more.at(-1)?.path);
    await assert.rejects(scratch.unpack(), /Cannot restore/);
  }
  assert.equal(await scratch.sh("ls outside; stat -c %h outside/file; cat outside/file"), "file\n1\nsecret\n");
  for (const change of [{ clusterId: "../x" }, { workerNames: ["../../x"] }]) {
    await scratch.save({ spec: { ...spec, ...change } });
    await assert.rejects(verifyBackup(disk, scratch.file), /cluster.json is invalid/);
  }
});

Deno.test(skipIf(obstacle, "walkTree() stays in a directory that a pod swaps for a link"), async () => {
  using scratch = new Scratch();
  await scratch.sh("mkdir -p outside volume/d; echo host >outside/b; echo pod | tee volume/d/a >volume/d/b");
  const tree = (await loadArchives()).openTree(`${scratch.path}/volume`);
  try {
    for (const { parent, name, path } of walkTree(tree, () => true)) {
      if (path === "d/a") {
        await scratch.sh("mv volume/d volume/e; ln -s ../outside volume/d; ln -sf ../../outside/b volume/e/a");
      }
      if (path === "d/a") assert.throws(() => parent.read(name, 0, 9), /symbolic links/);
      if (path === "d/b") assert.equal(fromUtf8(parent.read(name, 0, 9)), "pod\n");
    }
  } finally {
    tree.close();
  }
});

testWith(
  ["tar"],
  skipIf(obstacle, "fingerprintTree() changes when file content changes without an mtime change, as through mmap"),
  async () => {
    using scratch = new Scratch();
    await scratch.sh("mkdir -p volumes/a; echo 1 >volumes/a/db");
    const tree = (await loadArchives()).openTree(scratch.path);
    const withContent = (real: FileTree, text: string): FileTree => ({
      ...real,
      openDirectory: (name) => withContent(real.openDirectory(name), text),
      read: () => utf8(text),
    });
    try {
      assert.equal(await fingerprintTree(withContent(tree, "1\n")), await fingerprintTree(tree));
      assert.notEqual(await fingerprintTree(withContent(tree, "2\n")), await fingerprintTree(tree));
    } finally {
      tree.close();
    }
  },
);

Deno.test("an extended attribute with = or % in its name survives a backup archive round trip", () => {
  const extended = new Map([["user.a=b", utf8("c")], ["user.%3D", utf8("d")]]);
  let found: TarEntry | undefined;
  const reader = new TarReader({ entry: (entry) => void (found = entry), data() {}, end() {} });
  reader.write(encodeEntry({ ...entryWithDefaults({ path: "f", kind: "file" }), extended }));
  assert.deepEqual(found?.extended, extended);
});

Deno.test(skipIf(obstacle, "a backup fails on a symlink among the cluster's files outside the volumes"), async () => {
  using scratch = new Scratch();
  await scratch.sh("mkdir -p from/config; ln -s ../../secret from/config/link");
  await assert.rejects(scratch.save(), /config\/link of the cluster's directory: it is a link/);
});

testWith(
  ["tar"],
  skipIf(obstacle, "a backup skips what pods mounted in a node's root, but includes a disk mounted as a volume"),
  async () => {
    using scratch = new Scratch();
    const mountPoints = ["data/kubelet-a/root/mnt/é", "volumes/a"];
    await scratch.sh(mountPoints.map((each) => `mkdir -p ${each}; echo 1 >${each}/file`).join("; "));
    const tree = (await loadArchives()).openTree(scratch.path);
    try {
      const before = await fingerprintTree(tree, mountPoints);
      await scratch.sh(`echo 2 >${mountPoints[0]}/file`);
      assert.equal(await fingerprintTree(tree, mountPoints), before);
      await scratch.sh(`echo 2 >${mountPoints[1]}/file`);
      assert.notEqual(await fingerprintTree(tree, mountPoints), before);
    } finally {
      tree.close();
    }
  },
);
