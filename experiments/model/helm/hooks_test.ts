import { deepStrictEqual as equal } from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { objectOf } from "../../../tests/kit/objects.ts";
import { isDeletedBeforeCreation, runsToCompletion, stepsOf } from "./hooks.ts";

function hook(name: string, phases: string, weight = "", policy = ""): KubeObject {
  const annotations = {
    "helm.sh/hook": phases,
    "helm.sh/hook-weight": weight,
    ...policy && { "helm.sh/hook-delete-policy": policy },
  };
  return objectOf("batch/v1", "Job", name, { metadata: { annotations } });
}

Deno.test("the hooks of a phase run by weight and then by name, and a weight that is no integer counts as 0", () => {
  const objects = [
    hook("ten", "pre-install", "10"),
    hook("b", "pre-install, post-upgrade", "1.5"),
    hook("two", "pre-install", "+2"),
    hook("a", "pre-install"),
    hook("c", "pre-install", "0"),
    hook("negative", "pre-install", "-1"),
    hook("test", "test"),
    { ...hook("plain", "test"), metadata: { name: "plain" } },
  ];
  const namesOf = (isUpgrade: boolean) => {
    const { pre, main, post } = stepsOf(objects, isUpgrade);
    return [pre, main, post].map((step) => step.map(({ metadata }) => metadata?.name).join(" "));
  };
  equal(namesOf(false), ["negative a b c two ten", "plain", ""]);
  equal(namesOf(true), ["", "plain", "b"]);
});

Deno.test("Helm waits only for a hook that is a built-in Job or Pod", () => {
  const job = hook("a", "pre-install");
  const cases: [KubeObject, boolean][] = [
    [job, true],
    [{ ...job, apiVersion: "v1", kind: "Pod" }, true],
    [{ ...job, apiVersion: "v1", kind: "Secret" }, false],
    [{ ...job, apiVersion: "batch.volcano.sh/v1alpha1" }, false],
    [{ ...job, metadata: { name: "a" } }, false],
  ];
  for (const [object, expected] of cases) equal(runsToCompletion(object), expected, JSON.stringify(object));
});

Deno.test("a hook is deleted before its creation unless it has only other policies", () => {
  const policies = ["", "hook-succeeded,before-hook-creation", "hook-succeeded"];
  equal(policies.map((each) => isDeletedBeforeCreation(hook("a", "pre-install", "", each))), [true, true, false]);
});
