import assert from "node:assert/strict";
import type { Pod, PodSpec } from "../../api/gen/types.ts";
import { objectOf, requesting, workload } from "../../tests/kit/objects.ts";
import { endsInjection, injectedInto, needsMore, newPodsOf, withInjectedContainers } from "./new_pods.ts";

function podWith(containers: string[], initContainers: string[] = []): Pod & { spec: PodSpec } {
  const named = (name: string) => ({ name });
  return { spec: { containers: containers.map(named), initContainers: initContainers.map(named) } };
}

Deno.test("newPodsOf() numbers a StatefulSet's pods and claims from its first ordinal, and other pods from 1", () => {
  const namesOf = (kind: string, more: object = {}) => {
    const spec = requesting(1, { volumes: [{ name: "tmp", ephemeral: { volumeClaimTemplate: { spec: {} } } }] });
    const { pods, claims } = newPodsOf(workload(kind, "a", 2, spec, more), []);
    return [...pods, ...claims].map(({ metadata }) => metadata?.name).join(" ");
  };
  assert.equal(namesOf("Deployment"), "a-new-1 a-new-2 a-new-1-tmp a-new-2-tmp");
  const more = { ordinals: { start: 5 }, volumeClaimTemplates: [{ metadata: { name: "d" }, spec: {} }] };
  assert.equal(namesOf("StatefulSet", more), "a-5 a-6 d-a-5 d-a-6 a-5-tmp a-6-tmp");
});

Deno.test("endsInjection() holds only for a new label or annotation that turns an injector off", () => {
  const marked = (metadata: object) =>
    objectOf("apps/v1", "Deployment", "a", { spec: { template: { metadata, spec: requesting(1) } } });
  const off = marked({ labels: { "sidecar.istio.io/inject": "false" } });
  assert.equal(endsInjection(off), true);
  assert.equal(endsInjection(marked({ annotations: { "linkerd.io/inject": "disabled" } }), off), true);
  assert.equal(endsInjection(off, off), false);
  assert.equal(endsInjection(marked({ labels: { "sidecar.istio.io/inject": "true", "debug": "false" } })), false);
});

Deno.test("injectedInto() returns the containers that every running pod has beyond the template", () => {
  const web = workload("Deployment", "web", 2, podWith(["a", "b"]).spec);
  const proxied = podWith(["a", "b", "proxy"], ["setup"]);
  assert.deepEqual(injectedInto([proxied, proxied], web), podWith(["proxy"], ["setup"]));
  assert.deepEqual(injectedInto([proxied, podWith(["a"], ["setup"])], web), podWith([], ["setup"]));
  assert.equal(injectedInto([proxied, podWith(["a", "b"])], web), undefined);
  assert.equal(injectedInto([proxied], undefined), undefined);
});

Deno.test("withInjectedContainers() adds no container that the successor has in either list", () => {
  assert.deepEqual(
    withInjectedContainers(podWith(["a"], ["moved"]), podWith(["a", "moved", "proxy"], ["setup"])),
    podWith(["a", "proxy"], ["moved", "setup"]),
  );
});

Deno.test("needsMore() holds for a larger request or another node selector", () => {
  const nodeSelector = { a: "1", b: "1" };
  const needs = (cpu: number, next: Record<string, string>) =>
    needsMore({ spec: requesting(cpu, { nodeSelector: next }) }, { spec: requesting(2, { nodeSelector }) });
  assert.deepEqual([1, 2, 3].map((cpu) => needs(cpu, nodeSelector)), [false, false, true]);
  assert.deepEqual([needs(2, { a: "1" }), needs(2, { a: "1", b: "2" })], [false, true]);
});
