/** `tests/soak/deleted_claims_test.ts` compares such cases with Kubernetes's StatefulSet controller. */
import assert from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { node, objectOf, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";
import { capacityText } from "../../capacity/report/text.ts";
import { withMetadata } from "../helm/testing.ts";
import { scaleDownRemarks } from "./stateful_members.ts";

function statefulSet(replicas: number | undefined, whenScaled: string | undefined, start = 0): KubeObject {
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  return workload("StatefulSet", "db", 0, requesting(1), {
    replicas,
    ordinals: { start },
    persistentVolumeClaimRetentionPolicy: { whenScaled },
    volumeClaimTemplates: [{ metadata: { name: "data" }, spec }],
  });
}

function apply(
  manifests: readonly object[],
  others: readonly object[] = [],
  earlier = statefulSet(2, "Retain"),
): ReturnType<typeof benchOn> {
  const annotations = { "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify(earlier) };
  const cluster = [
    node("a"),
    withMetadata(earlier, { annotations }),
    ...podsOf("StatefulSet", "db", ["a", "a"], requesting(1)),
    ...others,
    // This pod has the name of a replica by chance, and the StatefulSet ignores it.
    objectOf("v1", "Pod", "db-2024", { spec: requesting(1, { nodeName: "a" }) }),
  ];
  return benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), { "app.yaml": manifests });
}

async function claimsLostWith(manifest: object, earlier?: KubeObject): Promise<string[]> {
  const { remarks } = answerIn(await apply([manifest], [], earlier));
  return remarks.filter(({ code }) => code === "claim-scaled-away").flatMap(({ objects }) => objects);
}

Deno.test("the claims of the ordinals that a StatefulSet gives up are named if it deletes them", async () => {
  assert.deepEqual(await claimsLostWith(statefulSet(1, "Delete")), ["persistentvolumeclaim/data-db-1"]);
  assert.deepEqual(await claimsLostWith(statefulSet(2, "Delete", 1)), ["persistentvolumeclaim/data-db-0"]);
  assert.deepEqual(await claimsLostWith(statefulSet(2, "Delete")), []);
  assert.deepEqual(await claimsLostWith(statefulSet(1, "Retain")), []);
});

Deno.test("a workload that mounts a claim which a scale-down deletes is doubted", async () => {
  function reader(claimName: string, replicas = 1): KubeObject {
    const volumes = [{ name: "v", persistentVolumeClaim: { claimName } }];
    return workload("Deployment", "reader", replicas, requesting(1, { volumes }));
  }
  async function isDoubted(added: readonly object[], present: readonly object[] = []): Promise<boolean> {
    const { remarks } = answerIn(await apply([statefulSet(1, "Delete"), ...added], present));
    return remarks.some(({ code, verdict }) => code === "needed-claim-scaled-away" && verdict === "unknown");
  }
  assert.equal(await isDoubted([reader("data-db-1")]), true);
  assert.equal(await isDoubted([], [reader("data-db-1")]), true);
  assert.equal(await isDoubted([reader("data-db-1", 0)]), false);
  assert.equal(await isDoubted([reader("data-db-0")]), false);
});

Deno.test("a scale-down is not doubted for the removed replica itself, or for what has finished or is deleted", () => {
  const spec = requesting(1, { volumes: [{ name: "v", persistentVolumeClaim: { claimName: "data-db-1" } }] });
  const orphan = objectOf("v1", "Pod", "db-1", { metadata: { labels: { app: "db" } }, spec });
  const finished = objectOf("v1", "Pod", "backup", { spec, status: { phase: "Succeeded" } });
  const cluster = [orphan, finished, workload("Deployment", "reader", 1, spec)];
  const codesWith = (...deleted: string[]) =>
    scaleDownRemarks({ applied: [statefulSet(1, "Delete")], written: new Map(), deleted: new Set(deleted) }, cluster)
      .map(({ code }) => code);
  assert.deepEqual(codesWith("deployment/reader"), ["claim-scaled-away"]);
  assert.deepEqual(codesWith(), ["claim-scaled-away", "needed-claim-scaled-away"]);
});

Deno.test("the cluster's policy may stay if the manifest states none", async () => {
  const earlier = statefulSet(2, "Delete");
  assert.deepEqual(await claimsLostWith(statefulSet(1, undefined), earlier), ["persistentvolumeclaim/data-db-1"]);
  assert.deepEqual(await claimsLostWith(statefulSet(1, "Retain"), earlier), []);
  assert.deepEqual(await claimsLostWith(statefulSet(1, undefined)), []);
});

Deno.test("a manifest that no longer states the replicas shrinks its StatefulSet to one", async () => {
  assert.deepEqual(await claimsLostWith(statefulSet(undefined, "Delete")), ["persistentvolumeclaim/data-db-1"]);
});

Deno.test("lost data is the first finding of the text, also if the application does not fit", async () => {
  const { report } = await apply([statefulSet(1, "Delete"), workload("Deployment", "large", 1, requesting(99))]);
  const text = capacityText(report);
  const [first = "", second = ""] = text.split(/^- /m).slice(1);
  assert.match(text, /^Does not fit/);
  assert.match(first, /data may be lost.*data-db-1/s);
  assert.match(second, /^Not placed/);
});
