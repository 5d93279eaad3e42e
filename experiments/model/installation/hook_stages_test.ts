import { deepStrictEqual as equal } from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { defaultFeatures } from "../../../api/versions/mod.ts";
import { node, objectOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { uncheckedInput } from "../../input/testing.ts";
import { nameOf } from "../../objects/objects.ts";
import { contentsOf } from "../contents.ts";
import { stepsOf } from "../helm/hooks.ts";
import { asHook } from "../helm/testing.ts";
import { ClusterApi } from "../writes/cluster_api.ts";
import type { WithObjects } from "../writes/application.ts";
import { withSteps } from "./hook_stages.ts";

const metadata = { namespace: "default" };
const web = workload("Deployment", "web", 1, requesting(1));

function job(name: string, pod: object = {}): KubeObject {
  const template = { spec: requesting(1, { restartPolicy: "Never", ...pod }) };
  return objectOf("batch/v1", "Job", name, { metadata, spec: { template } });
}

async function install(
  given: readonly KubeObject[],
  isPrepared = false,
  present: readonly KubeObject[] = [],
): Promise<WithObjects> {
  const contents = contentsOf(uncheckedInput([node("n"), ...present]));
  await using api = await ClusterApi.start(defaultFeatures, contents.objects, given);
  const none = {
    refused: new Map(),
    unchanged: new Set<string>(),
    statedReplicas: new Map(),
    deleted: new Set<string>(),
  };
  const manifests = { ...none, names: new Set(given.map(nameOf)), api };
  return await withSteps(contents, stepsOf(given, false), () => isPrepared, manifests);
}

function podsAfter({ contents }: WithObjects): string[] {
  return contents.pods.map(({ owner, hook = "main", refusal }) => `${hook} ${owner.name}${refusal ? " refused" : ""}`);
}

Deno.test("the first hooks meet only those objects of the main step that are prepared, and none of its pods", async () => {
  const quota = objectOf("v1", "ResourceQuota", "a", { metadata, spec: { hard: { pods: "1" } } });
  const hook = asHook(job("migrate"), "hook-succeeded");
  equal(podsAfter(await install([quota, web, hook], true)), ["pre migrate", "main web"]);
  const closed = objectOf("v1", "ResourceQuota", "a", { metadata, spec: { hard: { pods: "0" } } });
  equal(podsAfter(await install([closed, hook], true)), ["pre migrate refused"]);
  equal(podsAfter(await install([closed, hook], false)), ["pre migrate"]);
});
