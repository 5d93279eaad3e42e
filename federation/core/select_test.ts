import { strictEqual as equal } from "node:assert/strict";
import type { PropagationPolicy, ResourceSelector } from "../types.ts";
import { policyAnnotationsOf, selectPolicy } from "./select.ts";

const template = { apiVersion: "v1", kind: "Secret", metadata: { namespace: "team", name: "s", labels: { a: "b" } } };

function policy(
  key: string,
  selector: Partial<ResourceSelector> = {},
  spec: Partial<PropagationPolicy["spec"]> = {},
): PropagationPolicy {
  const [name = "", namespace] = key.split("/").reverse();
  const resourceSelectors = [{ apiVersion: "v1", kind: "Secret", ...selector }];
  return { metadata: { name, ...(namespace && { namespace }) }, spec: { resourceSelectors, ...spec } };
}

Deno.test("selectPolicy() ranks PropagationPolicies by namespace scope, priority, selector specificity and name", () => {
  const ranked = [
    policy("team/z", {}, { priority: 1 }),
    policy("team/y", { name: "s" }),
    policy("team/x", { labelSelector: { matchLabels: { a: "b" } } }),
    policy("team/a"),
    policy("team/b"),
    policy("wide", { name: "s" }, { priority: 9 }),
  ];
  for (const [i, best] of ranked.entries()) equal(selectPolicy(template, ranked.slice(i).reverse(), undefined), best);
});

Deno.test("selectPolicy() keeps an object's current PropagationPolicy, unless one of higher priority enables preemption", () => {
  const holder = policy("team/first");
  const binding = { metadata: { annotations: policyAnnotationsOf(holder) } };
  equal(selectPolicy(template, [holder, policy("team/later", {}, { priority: 1 })], binding), holder);
  const preempting = policy("team/later", {}, { priority: 1, preemption: "Always" });
  equal(selectPolicy(template, [holder, preempting], binding), preempting);
});

Deno.test("selectPolicy() never matches a namespaced PropagationPolicy to an object in another namespace", () => {
  equal(selectPolicy(template, [policy("other/p", { namespace: "team" })], undefined), undefined);
});
