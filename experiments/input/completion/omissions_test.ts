import assert from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { deployment, objectOf, requesting } from "../../../tests/kit/objects.ts";
import { assumedIn, fieldOf, namesIn, uncheckedInput } from "../testing.ts";
import type { Input } from "../types.ts";
import { type CompletionTarget, Draft } from "./draft.ts";
import { omitWhatCannotRun } from "./omissions.ts";

function omitted(objects: readonly KubeObject[], target: Partial<CompletionTarget> = {}): Input {
  const draft = new Draft(uncheckedInput(structuredClone(objects)), [], target);
  omitWhatCannotRun(draft);
  return draft.finish();
}

Deno.test("a simulation leaves out operators' objects and webhooks, and real containers only undefined resources", () => {
  const objects = [
    objectOf("v1", "ConfigMap", "a"),
    objectOf("apiextensions.k8s.io/v1", "CustomResourceDefinition", "a", { spec: { group: "a.example" } }),
    objectOf("admissionregistration.k8s.io/v1", "MutatingWebhookConfiguration", "a"),
    objectOf("a.example/v1", "Defined", "a"),
    objectOf("gateway.networking.k8s.io/v1", "Gateway", "a"),
    objectOf("b.example/v1", "Undefined", "a"),
  ];
  assert.deepEqual(namesIn(omitted(objects)), ["configmap/a"]);
  assert.deepEqual(assumedIn(omitted(objects, { runsContainers: true })), ["undefined/a"]);
});

Deno.test("a pod loses its gates and a scheduler that does not run, unless it is from a dump", () => {
  const fields = { schedulerName: "other", schedulingGates: [{ name: "a" }] };
  const objects = [deployment("web", fields), objectOf("v1", "Pod", "p", { spec: requesting(1, fields) })];
  const both = (name: string) => [`${name} schedulerName`, `${name} schedulingGates`];
  assert.deepEqual(assumedIn(omitted(objects)), [...both("deployment/web"), ...both("pod/p")]);
  assert.deepEqual(fieldOf(omitted(objects), "pod/p", "spec"), requesting(1, { schedulerName: "default-scheduler" }));
  assert.deepEqual(assumedIn(omitted(objects, { keepsPodFields: true })), both("deployment/web"));
  assert.deepEqual(
    assumedIn(omitted([deployment("web", { schedulerName: "other" })], { schedulerNames: ["other"] })),
    [],
  );
});

Deno.test("a Service loses the addresses and node ports that a simulated cluster may not have", () => {
  const ports = (...numbers: number[]) => ({ ports: numbers.map((nodePort) => ({ nodePort })) });
  const cases: [spec: object, left?: object][] = [
    [{}],
    [{ clusterIP: "None", clusterIPs: ["None"] }],
    [{ clusterIP: "10.0.0.1" }, {}],
    [{ clusterIPs: ["10.0.0.1"] }, {}],
    [{ ipFamilies: ["IPv4"], ipFamilyPolicy: "PreferDualStack" }],
    [{ ipFamilies: ["IPv6"] }, {}],
    [{ ipFamilyPolicy: "RequireDualStack" }, {}],
    [{ ...ports(0, 30_000, 32_767), healthCheckNodePort: 30_001 }],
    [{ ...ports(29_999, 32_768), healthCheckNodePort: 80 }, { ports: [{}, {}] }],
  ];
  for (const [spec, left] of cases) {
    const input = omitted([objectOf("v1", "Service", "a", { spec })]);
    assert.deepEqual([fieldOf(input, "service/a", "spec"), input.assumptions.length > 0], [
      left ?? spec,
      Boolean(left),
    ]);
  }
});
