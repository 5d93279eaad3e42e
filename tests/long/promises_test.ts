/** Tries to break the promises of the manual that no other test covers. tests/promises/index.ts lists them all. */
import assert from "node:assert/strict";
import { exists } from "../../cluster/system/files.ts";
import { assertIntact, inputs, populate } from "../commands/fixture.ts";
import { TestHome } from "../e2e/harness.ts";

Deno.test("cluster commands preserve the files and objects that the manual promises to keep", async (t) => {
  await using test = await TestHome.make();
  await populate(test);
  const files = inputs(test);
  const root = `${test.home}/clusters/default`;
  const refusal = async (...args: string[]) => {
    const { code, stderr } = await test.cluster(args, { timeoutMs: 180_000 });
    assert.notEqual(code, 0, args.join(" "));
    return stderr;
  };

  await t.step("other users can read neither the cluster's directory nor a snapshot or backup", async () => {
    for (const path of [root, files.snapshot, files.backup]) {
      assert.equal(((await Deno.stat(path)).mode ?? 7) & 0o77, 0);
    }
  });

  await t.step("there is no backup schedule until one is set", async () => {
    assert.match((await test.cluster(["backup", "list"])).stderr, /saves no scheduled backups/);
  });

  await t.step("snapshot save touches no file beside its own", async () => {
    await Deno.writeTextFile(`${test.home}/download.part`, "mine");
    await test.clusterOk("snapshot", "save", `${test.home}/download`);
    assert.equal(await Deno.readTextFile(`${test.home}/download.part`), "mine");
  });

  await t.step("image rm removes nothing unless all names exist", async () => {
    await refusal("image", "rm", "app:1", "missing:1");
    assert.match(await test.clusterOk("image", "ls"), /app/);
  });

  await t.step("service uninstall leaves a unit that it did not write", async () => {
    const unit = `${test.home}/systemd/user/sauropod-default.service`;
    await Deno.mkdir(`${test.home}/systemd/user`, { recursive: true });
    await Deno.writeTextFile(unit, "[Unit]\n");
    // Root's units lie in /etc, so the command is told that it is an ordinary user's.
    await Deno.writeTextFile(`${test.home}/as_user.js`, "Deno.uid = () => 1000;");
    const options = { denoFlags: ["--preload", `${test.home}/as_user.js`], env: { XDG_CONFIG_HOME: test.home } };
    assert.match((await test.cluster(["service", "uninstall"], options)).stderr, /is left alone/);
    assert.equal(await Deno.readTextFile(unit), "[Unit]\n");
  });

  await t.step("addons disable leaves the user's object that has the name of the add-on's", async () => {
    await test.ok("delete", "storageclass", "standard");
    await test.apply(
      "apiVersion: storage.k8s.io/v1\nkind: StorageClass\nmetadata: {name: standard}\nprovisioner: a.test/b",
    );
    await test.clusterOk("addons", "disable", "storage");
    await test.ok("get", "storageclass", "standard");
  });

  await t.step("node remove keeps volumes and static pods' manifests", async () => {
    await test.clusterOk("node", "add");
    await Deno.mkdir(`${root}/data/kubelet-worker-2/manifests`, { recursive: true });
    await Deno.writeTextFile(`${root}/data/kubelet-worker-2/manifests/.mine`, "mine");
    await test.clusterOk("node", "remove", "worker-2");
    const kept = [...Deno.readDirSync(root)].find(({ name }) => name.startsWith("manifests-worker-2"));
    assert.equal(await Deno.readTextFile(`${root}/${kept?.name}/.mine`), "mine");
    await assertIntact(test);
  });

  await t.step("a save fails while a file keeps changing, and keeps the earlier backup", async () => {
    const before = await Deno.readFile(files.backup);
    const script = 'while :; do echo "$((n += 1))" >"$0"; done';
    await using _writer = new Deno.Command("sh", { args: ["-c", script, `${root}/volumes/busy`] }).spawn();
    assert.match(await refusal("backup", "save", files.backup), /changed during each of 3 copies/);
    assert.deepEqual(await Deno.readFile(files.backup), before);
  });

  await t.step("down goes ahead beside a command that hangs, and keeps images and scheduled backups", async () => {
    const scheduled = `${test.home}/clusters/.backups/default/kept.backup`;
    await Deno.mkdir(`${test.home}/clusters/.backups/default`, { recursive: true });
    await Deno.writeTextFile(scheduled, "");
    using lock = await Deno.open(`${root}/lifecycle.lock`, { write: true });
    await lock.lock(true);
    await test.clusterOk("down");
    assert.deepEqual([exists(root), exists(scheduled)], [false, true]);
    assert.match(await test.clusterOk("image", "ls"), /app/);
  });
});

Deno.test("a restore whose pods do not become Ready exits with 3, and keeps the cluster and its logs", async () => {
  await using test = await TestHome.make();
  const backup = `${test.home}/backup`;
  const needed = `${test.home}/needed`;
  const log = `${test.home}/clusters/default/logs/earlier.log`;
  await Deno.writeTextFile(needed, "");
  await test.clusterOk("up", "--all-in-one", "--control-planes", "1", "--workers", "1", "--runtime", "process");
  await test.apply(`
apiVersion: v1
kind: Pod
metadata: { name: p }
spec:
  containers:
    - { name: c, image: "sauropod.dev/host:1", command: [sleep, "1000"], readinessProbe: { exec: { command: [cat, "${needed}"] } } }
`);
  await test.ok("wait", "--for=condition=Ready", "pod/p", "--timeout=90s");
  await test.clusterOk("backup", "save", backup);
  await Deno.remove(needed);
  await Deno.writeTextFile(log, "");
  const { code, stderr } = await test.cluster(["backup", "restore", backup, "--wait", "25s"], { timeoutMs: 180_000 });
  assert.deepEqual([code, /pods are not Ready again: default\/p/.test(stderr), exists(log)], [3, true, true], stderr);
  await test.ok("get", "pod", "p");
});
