/** `tests/soak/deleted_claims_test.ts` compares such cases with Helm. */
import assert from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { node, objectOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";
import { withMetadata } from "./testing.ts";

const labels = { "app.kubernetes.io/managed-by": "Helm", "app.kubernetes.io/instance": "shop" };
const annotations = { "meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": "default" };
const keep = { annotations: { "helm.sh/resource-policy": "keep" } };
const mounting = requesting(1, { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] });
const web = withMetadata(workload("Deployment", "web", 1, mounting), { labels });
const claim = objectOf("v1", "PersistentVolumeClaim", "data", {
  spec: { accessModes: ["ReadWriteMany"], resources: { requests: { storage: "1Gi" } } },
});
const outside = ["unknown: claim-outside-chart"];
const assumed = ["fits: claim-taken-to-stay"];

function output(...objects: KubeObject[]): string {
  return objects.map((each) => `---\n# Source: app/templates/all.yaml\n${JSON.stringify(each)}\n`).join("");
}

/** Returns the remarks on the fate of the cluster's claim, for an upgrade to the given files. */
async function remarksOn(present: KubeObject, ...contents: (string | KubeObject[])[]): Promise<string[]> {
  const files = Object.fromEntries(contents.map((each, i) => [`${i}.yaml`, each]));
  const add = (at: string) => ({ add: Object.keys(files).map((name) => `${at}/${name}`) });
  const { remarks } = answerIn(await benchOn([node("a"), withMetadata(web, { annotations }), present], add, files));
  const codes = ["claim-outside-chart", "claim-may-lose-policy", "claim-taken-to-stay"];
  return remarks.filter(({ code }) => codes.includes(code)).map(({ verdict, code }) => `${verdict}: ${code}`);
}

Deno.test("a claim without Helm's annotations is doubted if a file states it or it has the release's labels", async () => {
  assert.deepEqual(await remarksOn(claim, output(web)), assumed);
  assert.deepEqual(await remarksOn(claim, output(web), [claim]), outside);
  assert.deepEqual(await remarksOn(withMetadata(claim, { labels }), output(web)), outside);
  const unrecognized = workload("Deployment", "site", 1, requesting(1));
  assert.deepEqual(await remarksOn(claim, output(unrecognized), [claim]), outside);
});

Deno.test("a kept claim is doubted only if its file lacks the policy", async () => {
  const kept = withMetadata(claim, { labels, ...keep });
  assert.deepEqual(await remarksOn(kept, output(web)), []);
  assert.deepEqual(await remarksOn(kept, output(web), [kept]), []);
  assert.deepEqual(await remarksOn(kept, output(web), [claim]), ["unknown: claim-may-lose-policy"]);
});

Deno.test("a claim in Helm's output is an assumption, and a doubt if it has a file of its own", async () => {
  const installed = withMetadata(claim, { labels, annotations });
  assert.deepEqual(await remarksOn(installed, output(web, claim)), assumed);
  assert.deepEqual(await remarksOn(installed, output(web), output(claim)), outside);
});
