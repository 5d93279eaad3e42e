import assert from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { objectOf, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { uncheckedInput } from "../../input/testing.ts";
import { contentsOf } from "../contents.ts";
import { asHook, releaseWith } from "../helm/testing.ts";
import { namesThatMayExist } from "./refusals.ts";

Deno.test("an object of a kind that the input lacks may exist once one workload of the manifests has pods", () => {
  const service = objectOf("v1", "Service", "a");
  const given = [workload("Deployment", "web", 1, requesting(1)), service, asHook(objectOf("v1", "Secret", "a"))];
  const of = (
    isUpgrade: boolean,
    ...cluster: KubeObject[]
  ) => [...namesThatMayExist(given, releaseWith(given, { isUpgrade }), cluster, contentsOf(uncheckedInput(cluster)))];
  assert.deepEqual(of(false), []);
  assert.deepEqual(of(true, service), ["deployment/web"]);
  assert.deepEqual(of(false, ...podsOf("Deployment", "web", [""], requesting(1))), ["deployment/web", "service/a"]);
});
