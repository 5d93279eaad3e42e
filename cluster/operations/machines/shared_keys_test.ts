import assert from "node:assert/strict";
import { secrets } from "../../../api/resources.ts";
import { conflict } from "../../../api/status.ts";
import { operationTest } from "../testing.ts";
import { collectKeys, encryptKeys, fetchKeys, sharedKeyObjects } from "./shared_keys.ts";

operationTest("a joining control plane gets the CAs and the configuration, and no machine's own keys", {
  schedulerProfiles: [],
}, async (cluster) => {
  for (const file of ["pki/ca.key", "pki/admin.key", "config/audit.yaml", "config/.hidden"]) {
    await cluster.write(file, "text");
  }
  const keys = await collectKeys(cluster.spec, cluster.platform.disk);
  assert.deepEqual(keys, { files: { "pki/ca.key": "text", "config/audit.yaml": "text" }, schedulerProfiles: [] });

  const { api } = cluster;
  const token = { id: "abcdef", secret: "" };
  const key = "0".repeat(64);
  await assert.rejects(fetchKeys(api.client, token, key), /admits workers/);
  for (const [info, object] of sharedKeyObjects(token, {}, await encryptKeys(keys, key))) {
    await api.client.create(info, object);
  }
  assert.deepEqual(await fetchKeys(api.client, token, key), keys);
  api.intercept = () => conflict(secrets, "keys");
  await assert.rejects(fetchKeys(api.client, token, key), { code: 409 });
});
