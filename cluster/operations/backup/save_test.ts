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
