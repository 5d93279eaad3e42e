import assert from "node:assert/strict";
import { featuresOf } from "../../../api/versions/mod.ts";
import { createStoredCodec, parseEncryptionConfiguration } from "../../../apiserver/mod.ts";
import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { loadCiphers } from "../../../platform/deno/mod.ts";
import { createLocalStore, saveBackup } from "../../../store/mod.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import { hostPlatform } from "../../system/mod.ts";
import { ScratchHome } from "../../testing.ts";
import type { KeyValue } from "../../../store/types.ts";
import { ObjectRewriter, readSavedObjects } from "./objects.ts";

const platform = { ...createWorld({ seed: 1 }).host("here").platform, disk: hostPlatform.disk };
const deps = { ciphers: await loadCiphers(), random: platform.random, features: featuresOf({}) };
const plain = createStoredCodec([], deps);
const encrypting = createStoredCodec(
  parseEncryptionConfiguration({
    apiVersion: "apiserver.config.k8s.io/v1",
    kind: "EncryptionConfiguration",
    resources: [{
      resources: ["*.*"],
      providers: [{ aesgcm: { keys: [{ name: "one", secret: new Uint8Array(32).toBase64() }] } }],
    }],
  }),
  deps,
);

function encrypted(path: string, object: object): KeyValue {
  const key = utf8(`/registry/${path}`);
  return { key, value: encrypting.encrypt(key, utf8(JSON.stringify(object))) } as KeyValue;
}

const handle = "pvc-0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f";
const provisioned = { "pv.kubernetes.io/provisioned-by": "sauropod.dev/local" };

function restoredPath(savedDirectory: string | null, annotations: object, field: string, path: string): string {
  const rewriter = new ObjectRewriter(
    { savedDirectory, directory: "/new/b", isLocalNode: () => true, joined: null },
    plain,
  );
  const value = utf8(JSON.stringify({ metadata: { name: "pv", annotations }, spec: { [field]: { path } } }));
  const kv = { key: utf8("/registry/persistentvolumes/pv"), value } as KeyValue;
  return JSON.parse(fromUtf8(rewriter.rewrite(kv))).spec[field].path;
}

Deno.test("a restore rewrites PersistentVolume paths from the old cluster directory to the new one, however they are spelled", () => {
  for (const saved of ["/old/a", "/old//a", "/old/./a/", null]) {
    for (const path of [`/old/a/volumes/${handle}`, `/old//a/volumes/${handle}`]) {
      assert.equal(restoredPath(saved, provisioned, "hostPath", path), `/new/b/volumes/${handle}`);
      assert.equal(restoredPath(saved, {}, "local", `${path}/sub`), `/new/b/volumes/${handle}/sub`);
    }
    assert.equal(restoredPath(saved, {}, "hostPath", "/srv/volumes/data"), "/srv/volumes/data");
  }
  assert.equal(
    restoredPath("/link/a", provisioned, "hostPath", `/old/a/volumes/${handle}`),
    `/new/b/volumes/${handle}`,
  );
});

Deno.test("a snapshot's Kubernetes version is inferred from the highest kubeletVersion among its Nodes", () => {
  const rewriter = new ObjectRewriter(
    { savedDirectory: null, directory: "/b", isLocalNode: () => true, joined: null },
    plain,
  );
  const versions = [undefined, "fake", "v1.37.0", "v1.36.0"].map((kubeletVersion) => {
    const value = utf8(JSON.stringify({ status: { nodeInfo: { kubeletVersion } } }));
    rewriter.rewrite({ key: utf8("/registry/minions/n"), value } as KeyValue);
    return rewriter.savedVersion;
  });
  assert.deepEqual(versions, [undefined, undefined, "1.37", "1.37"]);
});

const objects = {
  pod: encrypted("pods/default/p", {
    metadata: { uid: "u" },
    spec: { nodeName: "n", containers: [{ image: "mine:1" }] },
    status: { conditions: [{ type: "Ready", status: "True" }] },
  }),
  volume: encrypted("persistentvolumes/own", {
    spec: { local: { path: "/old/volumes/own" } },
    status: { phase: "Bound" },
  }),
  node: encrypted("minions/n", { metadata: { name: "n" }, status: { nodeInfo: { kubeletVersion: "v1.36.0" } } }),
};
const target = {
  savedDirectory: "/old",
  directory: "/new",
  isLocalNode: () => true,
  joined: { node: "n", address: "192.0.2.1" },
};

Deno.test("a restore decrypts, rewrites and re-encrypts objects, with identical bytes for every store member", () => {
  const rewriter = new ObjectRewriter(target, encrypting);
  const expected = { pod: /"Ready","status":"False"/, volume: /"\/new\/volumes\/own"/, node: /192\.0\.2\.1/ };
  for (const name of ["pod", "volume", "node"] as const) {
    const value = rewriter.rewrite(objects[name]);
    assert.match(JSON.stringify(encrypting.decode({ ...objects[name], value })), expected[name]);
    assert.deepEqual(rewriter.rewrite(objects[name]), value);
  }
  assert.deepEqual([...rewriter.readyPods, ...rewriter.ownVolumes, rewriter.savedVersion], ["u", "own", "1.36"]);
});

Deno.test("a restore fails on an object that it cannot read, and leaves other clients' keys alone", () => {
  const rewriter = new ObjectRewriter(target, plain);
  assert.throws(() => rewriter.rewrite(objects.pod), /no key decrypts \/registry\/pods\/default\/p/);
  const value = utf8("k8s\0");
  assert.throws(() => rewriter.rewrite({ ...objects.pod, value }), /cannot be decoded/);
  assert.equal(rewriter.rewrite({ key: utf8("/other/pods/p"), value } as KeyValue), value);
});

Deno.test("a backup finds the images and volumes that encrypted objects reference, and fails on an undecryptable value", async () => {
  using home = new ScratchHome({});
  const store = createLocalStore(platform);
  const read = async (file: string, pairs: readonly KeyValue[]) => {
    await store.txn({ compare: [], success: pairs.map((kv) => ({ kind: "put", ...kv })), failure: [] });
    await saveBackup(store, { path: `${home.path}/${file}`, clusterId: "c", note: "" }, platform);
    return await readSavedObjects(platform.disk, `${home.path}/${file}`, encrypting, {
      directory: "/old",
      machine: "",
    });
  };
  assert.deepEqual(await read("whole", Object.values(objects)), { images: ["mine:1"], volumes: ["own"] });
  const lost = { key: utf8("/registry/secrets/default/s"), value: utf8("k8s:enc:aesgcm:v1:lost:x") } as KeyValue;
  await assert.rejects(read("lost", [lost]), /no key decrypts \/registry\/secrets/);
  store.close();
});

Deno.test("a backup includes the archives of ready local VolumeSnapshots on this machine, and no others", async () => {
  using home = new ScratchHome({});
  const store = createLocalStore(platform);
  const content = (snapshotHandle: string, readyToUse: boolean, driver = "sauropod.dev/local") =>
    encrypted(`snapshot.storage.k8s.io/volumesnapshotcontents/${snapshotHandle}`, {
      spec: { driver },
      status: { snapshotHandle, readyToUse },
    });
  const pairs = [content("a", true), content("b", false), content("c@far", true), content("d", true, "other")];
  await store.txn({ compare: [], success: pairs.map((kv) => ({ kind: "put", ...kv })), failure: [] });
  await saveBackup(store, { path: `${home.path}/snap`, clusterId: "c", note: "" }, platform);
  store.close();
  const saved = await readSavedObjects(platform.disk, `${home.path}/snap`, encrypting, {
    directory: "/a",
    machine: "",
  });
  assert.deepEqual(saved.volumes, [".snapshots/a.tar"]);
});

Deno.test("a restore clears ServiceAccount token Secrets signed by an untrusted key, and leaves other Secrets unchanged", () => {
  const jwt = (kid: string) =>
    `${utf8(JSON.stringify({ kid })).toBase64({ alphabet: "base64url", omitPadding: true })}.a.b`;
  const secret = (token: string, type = "kubernetes.io/service-account-token") =>
    encrypted("secrets/default/s", { type, data: { token: btoa(token) } });
  const rewrite = (kv: KeyValue, codec = encrypting) =>
    new ObjectRewriter({ ...target, tokenKeyIds: ["new", "former"] }, codec).rewrite(kv);
  const dead = secret(jwt("dropped"));
  assert.doesNotMatch(JSON.stringify(encrypting.decode({ ...dead, value: rewrite(dead) })), /"token":/);
  for (const kv of [secret(jwt("former")), secret("mine"), secret(jwt("dropped"), "Opaque")]) {
    assert.equal(rewrite(kv), kv.value);
  }
  assert.equal(rewrite(dead, plain), dead.value, "a Secret that no key decrypts is restored as it is");
});
