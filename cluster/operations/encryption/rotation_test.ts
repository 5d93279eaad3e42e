import assert from "node:assert/strict";
import { must } from "../../../base/assert.ts";
import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { clusterPaths } from "../../directory/mod.ts";
import { loadStoredCodec } from "../../host/apiserver/mod.ts";
import { machine, specOf } from "../../testing.ts";
import { followRoster } from "../machines/follower.ts";
import { createKeyUpdater } from "../machines/key_distribution.ts";
import {
  adoptRoster,
  applyConfiguration,
  changeSettings,
  readEncryptionConfig,
  sealEncryptionConfig,
} from "../machines/mod.ts";
import { withStore } from "../reshape/mod.ts";
import { componentOf, FakeCluster, onMachines, operationTest, threeMachines } from "../testing.ts";
import { rotateKey } from "./mod.ts";

const encrypting = { apiServer: { encryption: true } } as const;
const key = utf8("/registry/secrets/default/s");

/** Returns a configuration that encrypts Secrets with the first of the named keys, and leaves Events alone. */
function configWith(...names: string[]): string {
  const identity = { identity: {} };
  const providers = names.map((name) => ({ aesgcm: { keys: [{ name, secret: btoa(name.padEnd(32)) }] } }));
  const resources = [{ resources: ["events"], providers: [identity] }, {
    resources: ["secrets"],
    providers: [...providers, identity],
  }];
  return JSON.stringify({ apiVersion: "apiserver.config.k8s.io/v1", kind: "EncryptionConfiguration", resources });
}

async function storeSecret(cluster: FakeCluster): Promise<void> {
  await cluster.write(clusterPaths.encryption, configWith("former"));
  await cluster.write("pki/ca.key", "CA key");
  const codec = await loadStoredCodec(cluster.spec, cluster.directory, cluster.platform);
  await cluster.startStore();
  const value = codec.encrypt(key, utf8("secret"));
  await withStore(
    cluster.context,
    (store) => store.txn({ compare: [], success: [{ kind: "put", key, value }], failure: [] }),
  );
  cluster.setComponents(componentOf("scheduler-0"), componentOf("apiserver-0"));
}

const rotations = [
  ["without a roster", {}, true],
  ["with a roster", onMachines(machine("a", [0])), false],
] as const;
for (const [kind, fields, dropsOldKeys] of rotations) {
  operationTest(`a key rotation ${kind} encrypts every value again, and drops the old key only on request`, {
    ...encrypting,
    ...fields,
  }, async (cluster) => {
    const { spec, directory, platform } = cluster;
    await storeSecret(cluster);
    void followRoster(cluster.context, cluster.signal);
    // Virtual time passes while the real cryptography runs.
    await rotateKey({ ...cluster.context, waitMs: 10_000_000 }, { dropsOldKeys });
    const { kvs } = await withStore(cluster.context, (store) => store.range({ key }));
    const stored = must(kvs[0], "it is stored");
    assert.match(new TextDecoder().decode(stored.value), /^k8s:enc:aesgcm:v1:key-/);
    assert.equal(fromUtf8((await loadStoredCodec(spec, directory, platform)).decrypt(stored).plain), "secret");
    assert.equal((await readEncryptionConfig(platform.disk, directory)).includes("former"), !dropsOldKeys);
    assert.deepEqual(
      cluster.actions.filter((each) => each !== "reload"),
      Array(dropsOldKeys ? 3 : 2).fill("apiserver-0"),
    );
  });
}

operationTest("a key rotation that cannot succeed restarts nothing", encrypting, async (cluster) => {
  const rotate = (spec = cluster.spec) => rotateKey({ ...cluster.context, spec }, { dropsOldKeys: true });
  await storeSecret(cluster);
  await assert.rejects(rotate(specOf()), /encrypts nothing at rest/);
  await assert.rejects(
    rotate({ ...cluster.spec, store: { endpoints: [], tls: false, clientCertificate: false } }),
    /external etcd/,
  );
  await cluster.write(clusterPaths.encryption, configWith());
  await assert.rejects(rotate(), /every rule begins with identity/);
  await cluster.write(clusterPaths.encryption, configWith("another"));
  await assert.rejects(rotate(), { hint: /^no key was removed/ });
  assert.deepEqual(cluster.actions, []);
});

operationTest("a key rotation names a machine that is down", { ...encrypting, ...threeMachines }, async (cluster) => {
  await cluster.startStore();
  await cluster.stopMachine("c");
  await assert.rejects(rotateKey(cluster.context, { dropsOldKeys: false }), /machine c does not respond/);
});

operationTest("no apiserver restarts with new keys after one has not become ready", {}, async (cluster) => {
  await cluster.write(clusterPaths.encryption, "");
  cluster.setComponents(
    componentOf("apiserver-0"),
    componentOf("apiserver-1", { ready: false }),
    componentOf("apiserver-2"),
  );
  await assert.rejects(applyConfiguration(cluster.context, "", 100), /apiserver-1 has not become ready/);
  assert.deepEqual(cluster.actions, ["apiserver-0", "apiserver-1"]);
});

operationTest("a machine takes over keys in its turn, and only if they decrypt what it writes", {
  ...threeMachines,
  machineId: "b",
}, async (cluster) => {
  const { directory, platform: { disk }, api: { client } } = cluster;
  await cluster.write("pki/ca.key", "CA key");
  await cluster.write(clusterPaths.encryption, configWith("own"));
  const sealed = await sealEncryptionConfig(disk, directory, configWith("former", "next"));
  await changeSettings(cluster.context, () => ({ encryptionKeys: { generation: 1, sealed } }));
  cluster.setComponents(componentOf("apiserver-1"));
  const update = createKeyUpdater(cluster.context);
  await update(client);
  await adoptRoster(cluster.context, await cluster.publishMachine("a", { state: "leaving" }));
  await assert.rejects(update(client), /copy that key there/);
  await cluster.write(clusterPaths.encryption, configWith("former"));
  await update(client);
  await update(client);
  assert.deepEqual(cluster.actions, ["apiserver-1"]);
  assert.deepEqual((await cluster.publishedRoster()).machines.map(({ keyGeneration }) => keyGeneration), [
    undefined,
    1,
    undefined,
  ]);
});
