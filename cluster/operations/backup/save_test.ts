import assert from "node:assert/strict";
import { toolPlatform } from "../../host/access/tool_platform.ts";
import { ScratchHome, specText } from "../../testing.ts";
import { saveCluster } from "./save.ts";

Deno.test("saveCluster() refuses another file, the cluster's own directory and an external etcd, and changes nothing", async () => {
  const store = { endpoints: ["tcp:127.0.0.1:1"], tls: false, clientCertificate: false };
  const files = { "a/cluster.json": specText("a"), "b/cluster.json": specText("b", { store }), "thesis.txt": "mine" };
  using home = new ScratchHome(files);
  const save = (name: string, file: string) =>
    saveCluster({ name, path: `${home.path}/${file}`, withImages: false }, toolPlatform());
  await assert.rejects(save("a", "thesis.txt"), /it exists, and is not a backup/);
  await assert.rejects(save("a", "a/backup"), /in the cluster's own directory/);
  await assert.rejects(save("b", "backup"), /external etcd/);
  assert.deepEqual(home.files(), { ...files, "a/lifecycle.lock": "", "b/lifecycle.lock": "" });
});

Deno.test("saveCluster() refuses a cluster whose restore was interrupted, which may hold the older of two states", async () => {
  using home = new ScratchHome({ "a/cluster.json": specText("a"), "a/restore/outgoing/cluster.json": specText("a") });
  const request = { name: "a", path: `${home.path}/backup`, withImages: false };
  await assert.rejects(saveCluster(request, toolPlatform()), /restore of cluster "a" was interrupted/);
});
