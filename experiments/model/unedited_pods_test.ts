import assert from "node:assert/strict";
import type { Pod, ResourceRequirements } from "../../api/gen/types.ts";
import { Redactor } from "../input/redact.ts";
import { requestsOf } from "./amounts.ts";
import { hasEditedImage, unstatedTolerationsOf, withoutEdits } from "./unedited_pods.ts";

function sized(resources: ResourceRequirements): Pod {
  return { apiVersion: "v1", kind: "Pod", spec: { containers: ["app", "env"].map((name) => ({ name, resources })) } };
}

/** Returns the millicores and bytes that the replacement of an edited pod requests, as a written dump shows them. */
function requestsAfter(manager: string, fields: object, template: ResourceRequirements): unknown[] {
  const managedFields = [
    { manager: "kube-controller-manager", fieldsV1: { "f:spec": { "f:dnsPolicy": {} } } },
    { manager, fieldsV1: { "f:spec": fields } },
  ];
  const pod = { ...sized({ requests: { cpu: "2", memory: "200" } }), metadata: { generation: 2, managedFields } };
  const { cpu, memory } = requestsOf(withoutEdits(new Redactor().published(pod), sized(template)));
  return [cpu, memory];
}

const resize = { "f:containers": { 'k:{"name":"env"}': { "f:resources": { "f:requests": { "f:cpu": {} } } } } };
const small = { requests: { cpu: "1", memory: "100" } };

Deno.test("a container from kubectl debug is no resize", () => {
  const debug = { "f:ephemeralContainers": { 'k:{"name":"debugger"}': { "f:resources": {} } } };
  assert.deepEqual(requestsAfter("kubectl-debug", debug, small), [4000, 400]);
});

Deno.test("a replacement loses only the requests that kubectl has set, and keeps those from a webhook", () => {
  assert.deepEqual(requestsAfter("kubectl-patch", resize, small), [3000, 400]);
});

Deno.test("after a resize by a program, a replacement gets the larger request of each resource", () => {
  assert.deepEqual(requestsAfter("vpa-updater", resize, { requests: { cpu: "3", memory: "100" } }), [6000, 400]);
});

Deno.test("a template's limit stands for the request that it lacks", () => {
  assert.deepEqual(requestsAfter("vpa-updater", resize, { limits: { cpu: "3" } }), [6000, 400]);
});

Deno.test("admission adds tolerations only for extended resources", () => {
  const template = sized({ requests: { "example.com/gpu": "1" } });
  const tolerations = ["memory", "example.com/gpu"].map((key) => ({ key, operator: "Exists" }));
  const pod = { spec: { containers: [], ...template.spec, tolerations } };
  assert.deepEqual(unstatedTolerationsOf(pod, template).map(({ key }) => key), ["memory"]);
});

Deno.test("a template's tolerations are read once, however many the pod has", () => {
  let reads = 0;
  const stated = {
    get key() {
      reads++;
      return "a";
    },
  };
  const pod = { spec: { containers: [], tolerations: [{ key: "a" }, { key: "b" }, { key: "c" }] } };
  assert.equal(unstatedTolerationsOf(pod, { spec: { containers: [], tolerations: [stated] } }).length, 2);
  assert.equal(reads, 1);
});

Deno.test("a pod whose own resources were lowered is replaced with those of its template", () => {
  const whole = (cpu: string): Pod => ({ spec: { containers: [], resources: { requests: { cpu } } } });
  const cpuAfter = (generation: number) =>
    requestsOf(withoutEdits({ ...whole("1"), metadata: { generation } }, whole("2"))).cpu;
  assert.deepEqual([cpuAfter(1), cpuAfter(2)], [1000, 2000]);
  const resources = { requests: { cpu: "1", memory: "800" } };
  const limited = { spec: { containers: [], resources: { limits: { cpu: "2", memory: "100" } } } };
  const { cpu, memory } = requestsOf(
    withoutEdits({ metadata: { generation: 2 }, spec: { containers: [], resources } }, limited),
  );
  assert.deepEqual([cpu, memory], [2000, 800]);
  const withRequests = { spec: { ...limited.spec, containers: [{ name: "app", resources }] } };
  const edited = { metadata: { generation: 2 }, spec: { ...withRequests.spec, resources } };
  assert.equal(requestsOf(withoutEdits(edited, withRequests)).cpu, 1000);
});

Deno.test("one container with another image than its template's is an edit, if the pod has been changed", () => {
  const podOf = (image: string, generation: number): Pod => ({
    metadata: { generation },
    spec: { containers: [{ name: "a", image: "a" }, { name: "b", image }] },
  });
  assert.deepEqual(
    [podOf("new", 2), podOf("new", 1), podOf("old", 2)].map((pod) => hasEditedImage(pod, podOf("old", 1))),
    [true, false, false],
  );
});

Deno.test("a replacement has the template's value of a label that kubectl has set, or lacks that label", () => {
  const managedFields = [
    { manager: "kube-controller-manager", fieldsV1: { "f:spec": { "f:dnsPolicy": {} } } },
    { manager: "kubectl-label", fieldsV1: { "f:metadata": { "f:labels": { "f:changed": {}, "f:added": {} } } } },
  ];
  const pod = new Redactor().published({
    ...sized(small),
    metadata: { labels: { changed: "new", added: "a", kept: "b" }, managedFields },
  });
  assert.deepEqual(withoutEdits(pod, { metadata: { labels: { changed: "old" } } }).metadata?.labels, {
    changed: "old",
    kept: "b",
  });
});

Deno.test("a pod that was shrunk as a whole gets back the requests of its template's containers", () => {
  const pod = { metadata: { generation: 2 }, spec: { containers: [], resources: small } };
  assert.deepEqual(withoutEdits(pod, sized(small)).spec?.resources?.requests, { cpu: "2000m", memory: "200" });
});
