/** `tests/soak/installation_test.ts` compares such choices with Kubernetes's. */
import assert from "node:assert/strict";
import { node, objectOf, requesting, workload } from "../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../bench/test_cluster.ts";
import { hostLabel } from "../objects/shapes.ts";

const common = { accessModes: ["ReadWriteOnce"], storageClassName: "own" };
const claim = (name: string, spec: object = {}) =>
  objectOf("v1", "PersistentVolumeClaim", name, {
    spec: { ...common, resources: { requests: { storage: "1Gi" } }, ...spec },
  });
const volume = (name: string, spec: object = {}) =>
  objectOf("v1", "PersistentVolume", name, {
    spec: { ...common, capacity: { storage: "1Gi" }, hostPath: { path: `/${name}` }, ...spec },
    status: { phase: "Available" },
  });
const on = (name: string) => ({
  nodeAffinity: {
    required: { nodeSelectorTerms: [{ matchExpressions: [{ key: hostLabel, operator: "In", values: [name] }] }] },
  },
});
const classOf = (volumeBindingMode: string) =>
  objectOf("storage.k8s.io/v1", "StorageClass", "own", {
    provisioner: "kubernetes.io/no-provisioner",
    volumeBindingMode,
  });
const atOnce = classOf("Immediate");
const waiting = classOf("WaitForFirstConsumer");
const user = (name: string) =>
  workload("Deployment", name, 1, requesting(1, { volumes: [{ name, persistentVolumeClaim: { claimName: name } }] }));

async function verdictFor(cluster: readonly object[], manifests: readonly object[]): Promise<string> {
  const files = { "app.yaml": [...manifests, user("a")] };
  const objects = [node("n0"), node("n1"), ...cluster];
  return answerIn(await benchOn(objects, (at) => ({ add: [`${at}/app.yaml`] }), files)).verdict;
}

Deno.test("a claim that binds at once is doubted if it matters which of several volumes it gets", async () => {
  const apart = [volume("v", on("n0")), volume("w", on("n1"))];
  assert.equal(await verdictFor([atOnce, ...apart], [claim("a")]), "unknown");
  assert.equal(await verdictFor([atOnce], [...apart, claim("a")]), "unknown");
  assert.equal(await verdictFor([atOnce, volume("v", on("gone")), volume("w", on("n1"))], [claim("a")]), "unknown");
  assert.equal(await verdictFor([waiting, ...apart], [claim("a")]), "fits");
  assert.equal(await verdictFor([atOnce, volume("v"), volume("w")], [claim("a"), claim("b")]), "fits");
  const large = [volume("v"), volume("w", { capacity: { storage: "5Gi" } })];
  assert.equal(await verdictFor([atOnce, ...large], [claim("a")]), "fits");
  const needsLarge = claim("b", { resources: { requests: { storage: "5Gi" } } });
  assert.equal(await verdictFor([atOnce], [...large, claim("a"), needsLarge]), "unknown");
});

Deno.test("a claim is doubted if it could get a volume that another claim names", async () => {
  const claims = [claim("a"), claim("b", { volumeName: "w" })];
  for (const each of [atOnce, waiting]) {
    assert.equal(await verdictFor([each], [volume("v"), volume("w"), ...claims]), "unknown");
  }
  const reserved = volume("w", { claimRef: { namespace: "default", name: "b" } });
  assert.equal(await verdictFor([atOnce], [volume("v"), reserved, ...claims]), "fits");
  const own = volume("v", { claimRef: { namespace: "default", name: "a" } });
  assert.equal(await verdictFor([atOnce], [own, volume("w"), ...claims]), "fits");
});

Deno.test("a refusal is doubted if another workload's pending claim is taken to get the new volume first", async () => {
  const cluster = [waiting, { ...claim("old"), status: { phase: "Pending" } }, user("old")];
  assert.equal(await verdictFor(cluster, [volume("v"), claim("a")]), "unknown");
  assert.equal(await verdictFor(cluster, [volume("v"), volume("w"), claim("a")]), "fits");
  assert.equal(await verdictFor(cluster, [claim("a")]), "does not fit");
});

Deno.test("a claim that waits for its pod is doubted if another claim needs one of its equal volumes", async () => {
  const fast = { ...volume("v"), metadata: { name: "v", labels: { speed: "fast" } } };
  const selecting = claim("b", { selector: { matchLabels: { speed: "fast" } } });
  assert.equal(await verdictFor([waiting, volume("w"), fast], [claim("a"), selecting]), "unknown");
  assert.equal(await verdictFor([waiting, volume("w"), fast], [claim("a"), claim("b")]), "fits");
});

Deno.test("two pending claims that wait for their pods are doubted if the manifests bring a volume", async () => {
  const pending = ["a", "old"].map((name) => ({ ...claim(name), status: { phase: "Pending" } }));
  assert.equal(await verdictFor([waiting, ...pending, user("old")], [volume("v")]), "unknown");
});

Deno.test("a pending claim without a class chooses among the volumes without one, despite a new default class", async () => {
  const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
  const pending = { ...claim("a", { storageClassName: undefined }), status: { phase: "Pending" } };
  const volumes = ["n0", "n1"].map((name) => volume(name, { ...on(name), storageClassName: "" }));
  assert.equal(
    await verdictFor([{ ...atOnce, metadata: { name: "other" } }, pending], [{
      ...waiting,
      metadata: { name: "own", annotations },
    }, ...volumes]),
    "unknown",
  );
});

Deno.test("a pending claim without a class chooses among the default class's volumes if a new claim takes its own", async () => {
  const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
  const pending = { ...claim("a", { storageClassName: undefined }), status: { phase: "Pending" } };
  const manifests = [
    { ...atOnce, metadata: { name: "own", annotations } },
    volume("classless", { storageClassName: "" }),
    ...["n0", "n1"].map((name) => volume(name, on(name))),
    claim("b", { storageClassName: "" }),
  ];
  assert.equal(await verdictFor([{ ...atOnce, metadata: { name: "other" } }, pending], manifests), "unknown");
});
