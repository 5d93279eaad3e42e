/** `tests/soak/deleted_claims_test.ts` compares such cases with Kubernetes's StatefulSet controller. */
import assert from "node:assert/strict";
import { node, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";
import { capacityText } from "../../capacity/report/text.ts";

function statefulSet(replicas: number, whenScaled: string, start = 0): object {
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  return workload("StatefulSet", "db", replicas, requesting(1), {
    ordinals: { start },
    persistentVolumeClaimRetentionPolicy: { whenScaled },
    volumeClaimTemplates: [{ metadata: { name: "data" }, spec }],
  });
}

function apply(...manifests: object[]): ReturnType<typeof benchOn> {
  const cluster = [node("a"), statefulSet(2, "Retain"), ...podsOf("StatefulSet", "db", ["a", "a"], requesting(1))];
  return benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), { "app.yaml": manifests });
}

async function claimsLostWith(manifest: object): Promise<string[]> {
  const { remarks } = answerIn(await apply(manifest));
  return remarks.filter(({ code }) => code === "claim-scaled-away").flatMap(({ objects }) => objects);
}

Deno.test("the claims of the ordinals that a StatefulSet gives up are named if it deletes them", async () => {
  assert.deepEqual(await claimsLostWith(statefulSet(1, "Delete")), ["persistentvolumeclaim/data-db-1"]);
  assert.deepEqual(await claimsLostWith(statefulSet(2, "Delete", 1)), ["persistentvolumeclaim/data-db-0"]);
  assert.deepEqual(await claimsLostWith(statefulSet(2, "Delete")), []);
  assert.deepEqual(await claimsLostWith(statefulSet(1, "Retain")), []);
});

Deno.test("lost data is the first finding of the text, also if the application does not fit", async () => {
  const { report } = await apply(statefulSet(1, "Delete"), workload("Deployment", "large", 1, requesting(99)));
  const text = capacityText(report);
  const [first = "", second = ""] = text.split(/^- /m).slice(1);
  assert.match(text, /^Does not fit/);
  assert.match(first, /data may be lost.*data-db-1/s);
  assert.match(second, /^Not placed/);
});
