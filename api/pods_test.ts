import {
  deepStrictEqual as deepEqual,
  match,
  notStrictEqual as notEqual,
  strictEqual as equal,
} from "node:assert/strict";
import type { Container, Pod } from "./gen/types.ts";
import { scaledValue } from "./int_or_string.ts";
import { findUntoleratedTaint, isPodAvailable, podLimits, podRequests, podTemplateHash, tolerates } from "./pods.ts";
import { podQosClass } from "./qos.ts";
import { formatQuantity } from "./quantity.ts";

function container(name: string, requests: Record<string, string>, limits: Record<string, string> = {}): Container {
  return { name, resources: { requests, limits } };
}

function shown(pod: Pod): Record<string, string> {
  return Object.fromEntries([...podRequests(pod)].map(([name, amount]) => [name, formatQuantity(amount)]));
}

Deno.test("podRequests() returns the larger of the init and app containers' requests, with sidecars and overhead added", () => {
  const pod: Pod = {
    spec: {
      containers: [container("a", { cpu: "100m", memory: "64Mi" }), container("b", { cpu: "200m" })],
      initContainers: [
        container("big", { cpu: "250m", memory: "1Gi" }),
        { ...container("side", { cpu: "50m" }), restartPolicy: "Always" },
        container("late", { cpu: "400m" }),
      ],
      overhead: { cpu: "10m" },
    },
  };
  deepEqual(shown(pod), { cpu: "460m", memory: "1Gi" });
  pod.spec = { ...pod.spec as { containers: Container[] }, resources: { requests: { cpu: "1" } } };
  deepEqual(shown(pod), { cpu: "1010m", memory: "1Gi" });
});

Deno.test("podQosClass() is Guaranteed only when every container limits cpu and memory to its requests", () => {
  const both = { cpu: "1", memory: "1Gi" };
  equal(podQosClass({ spec: { containers: [{ name: "a" }] } }), "BestEffort");
  equal(podQosClass({ spec: { containers: [container("a", both, both)] } }), "Guaranteed");
  equal(podQosClass({ spec: { containers: [container("a", both, both), { name: "b" }] } }), "Burstable");
  equal(podQosClass({ spec: { containers: [container("a", { cpu: "1" }, both)] } }), "Burstable");
  equal(podQosClass({ spec: { containers: [container("a", { "x.io/gpu": "1" })] } }), "BestEffort");
});

Deno.test("tolerates() and findUntoleratedTaint() match tolerations to taints by operator, key, value and effect", () => {
  const taint = { key: "k", value: "v", effect: "NoSchedule" };
  equal(tolerates({ key: "k", value: "v" }, taint), true);
  equal(tolerates({ key: "k", value: "w" }, taint), false);
  equal(tolerates({ key: "k", operator: "Exists", effect: "NoExecute" }, taint), false);
  equal(tolerates({ operator: "Exists" }, taint), true);
  equal(findUntoleratedTaint([taint], [], ["NoExecute"]), undefined);
  equal(findUntoleratedTaint([taint], [], ["NoSchedule"]), taint);
});

Deno.test("podTemplateHash() ignores key order, and changes with the template's content and the collision count", () => {
  const a = podTemplateHash({ metadata: { labels: { x: "1", y: "2" } }, spec: { containers: [{ name: "c" }] } });
  const b = podTemplateHash({ spec: { containers: [{ name: "c" }] }, metadata: { labels: { y: "2", x: "1" } } });
  equal(a, b);
  match(a, /^[bcdfghjklmnpqrstvwxz2456789]{1,10}$/);
  notEqual(a, podTemplateHash({ spec: { containers: [{ name: "d" }] } }));
  notEqual(podTemplateHash({}, 1), podTemplateHash({}, 2));
});

Deno.test("isPodAvailable() waits for minReadySeconds, and scaledValue() rounds in the requested direction", () => {
  const ready = { type: "Ready", status: "True", lastTransitionTime: "2023-11-14T22:13:20Z" };
  const pod: Pod = { status: { conditions: [ready] } };
  equal(isPodAvailable(pod, 10, 1_700_000_009_000), false);
  equal(isPodAvailable(pod, 10, 1_700_000_010_000), true);
  equal(scaledValue("25%", 10, "up"), 3);
  equal(scaledValue("25%", 10, "down"), 2);
  equal(scaledValue(4, 10, "down"), 4);
  equal(scaledValue("25", 10, "up"), undefined);
});

Deno.test("podLimits() adds no overhead to a limit of zero", () => {
  const containers = [container("a", {}, { cpu: "0", memory: "1Mi" })];
  const limits = podLimits({ spec: { containers, overhead: { cpu: "1", memory: "1Mi" } } });
  deepEqual([...limits.values()].map((limit) => formatQuantity(limit)), ["0", "2Mi"]);
});
