import assert from "node:assert/strict";
import { utf8 } from "../../../base/bytes.ts";
import { encodeEntry, entryWithDefaults } from "../../../containers/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { homeDirectory } from "../../directory/mod.ts";
import { cliPlatform } from "../../host/access/tool_platform.ts";
import { ScratchHome, specText } from "../../testing.ts";
import { killAtEachStep } from "../control/testing.ts";
import { replaceBackup, saveCluster } from "./save.ts";
import { appendDocument, appendStream, verifyBackup, withFileAppender } from "./archive.ts";
import { entryNames, formatVersion } from "./format.ts";

Deno.test("saveCluster() refuses to overwrite a non-backup file, to write inside the cluster, or to save an external etcd", async () => {
  const store = { endpoints: ["tcp:127.0.0.1:1"], tls: false, clientCertificate: false };
  const files = { "a/cluster.json": specText("a"), "b/cluster.json": specText("b", { store }), "thesis.txt": "mine" };
  using home = new ScratchHome(files);
  const save = (name: string, file: string) =>
    saveCluster({ name, path: `${home.path}/${file}`, withImages: false }, cliPlatform());
  await assert.rejects(save("a", "thesis.txt"), /it exists, and is not a backup/);
  await assert.rejects(save("a", "a/backup"), /in the cluster's own directory/);
  await assert.rejects(save("b", "backup"), /external etcd/);
  assert.deepEqual(home.files(), { ...files, "a/lifecycle.lock": "", "b/lifecycle.lock": "" });
});

Deno.test("saveCluster() refuses to back up a cluster whose restore was interrupted", async () => {
  using home = new ScratchHome({ "a/cluster.json": specText("a"), "a/restore/outgoing/cluster.json": specText("a") });
  const request = { name: "a", path: `${home.path}/backup`, withImages: false };
  await assert.rejects(saveCluster(request, cliPlatform()), /restore of cluster "a" was interrupted/);
});

Deno.test("saveCluster() refuses a cluster with a damaged key, whose backup could not be restored", async () => {
  const pki = ["ca.crt", "ca.key", "etcd-ca.crt", "etcd-ca.key", "sa.key", "sa.pub"].map((
    file,
  ) => [`a/pki/${file}`, ""]);
  using home = new ScratchHome({ "a/cluster.json": specText("a"), ...Object.fromEntries(pki) });
  const request = { name: "a", path: `${home.path}/backup`, withImages: false };
  await assert.rejects(saveCluster(request, cliPlatform()), /damaged: pki\/ca.crt, pki\/ca.key/);
});

Deno.test("a backup killed at any step leaves the old or the new backup file intact, and the next backup succeeds", () => {
  const path = `${homeDirectory()}/backup`;
  const save = ({ disk }: Platform, savedAt: string) =>
    replaceBackup(disk, path, `${path}.tmp`, () =>
      withFileAppender(disk, `${path}.tmp`, async (append) => {
        const manifest = { format: formatVersion, savedAt, directory: "/x", images: [], withImages: false };
        await appendDocument(append, entryNames.manifest, manifest);
        await appendDocument(append, entryNames.spec, JSON.parse(specText("a")));
        await appendStream(append, { path: entryNames.store, sizeBytes: 2 }, [utf8("db")]);
        await append(encodeEntry(entryWithDefaults({ path: "pki", kind: "directory" })));
        await appendStream(append, { path: "pki/ca.crt", sizeBytes: 2 }, [utf8("ca")]);
      }));
  const savedAt = async ({ disk }: Platform) => (await verifyBackup(disk, path)).manifest.savedAt;
  return killAtEachStep({
    prepare: (platform) => save(platform, "2025"),
    act: (platform) => save(platform, "2026"),
    async check(platform, hasFinished) {
      assert.match(await savedAt(platform), hasFinished ? /2026/ : /2025|2026/);
      await save(platform, "2027");
      assert.equal(await savedAt(platform), "2027");
    },
  });
});
