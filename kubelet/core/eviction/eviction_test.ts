import assert from "node:assert/strict";
import type { Container, Pod } from "../../../api/gen/types.ts";
import { evictionMessage, pressureRejection } from "./messages.ts";
import { type PodUsage, rankForEviction } from "./rank.ts";
import { hasStorageLimits, storageEvictionMessage } from "./storage_limits.ts";
import {
  defaultThresholds,
  type Observation,
  parseThresholds,
  type Pressure,
  pressuresOf,
  type Signal,
  thresholdsMet,
} from "./thresholds.ts";

const mebi = 2 ** 20;

function podOf(name: string, container: Partial<Container> = {}, spec: Partial<NonNullable<Pod["spec"]>> = {}): Pod {
  return {
    metadata: { name, namespace: "n", uid: name },
    spec: { containers: [{ name: "c", ...container }], ...spec },
  };
}

function observed(all: Partial<Record<Signal, Observation>>): ReadonlyMap<Signal, Observation> {
  return new Map(Object.entries(all) as [Signal, Observation][]);
}

function asking(memory: string): Partial<Container> {
  return { resources: { requests: { memory } } };
}

Deno.test("parseThresholds() parses eviction thresholds as quantities or percentages, drops 0%, and explains invalid ones", () => {
  assert.equal(parseThresholds(defaultThresholds).length, 5);
  assert.deepEqual(parseThresholds("memory.available<1Gi, nodefs.available<7.5%,pid.available<0%"), [
    { signal: "memory.available", amount: 2 ** 30, isShare: false },
    { signal: "nodefs.available", amount: 0.075, isShare: true },
  ]);
  assert.deepEqual(parseThresholds(""), []);
  const wrong: readonly [string, RegExp][] = [
    ["memory.available", /write memory\.available<100Mi/],
    ["memory.free<1Mi", /unsupported eviction signal memory\.free: there are memory\.available/],
    ["memory.available<-1Mi", /must be positive/],
    ["memory.available<lots", /such as 100Mi/],
    ["nodefs.available<101%", /between 0% and 100%/],
  ];
  for (const [text, message] of wrong) assert.throws(() => parseThresholds(text), message, text);
});

Deno.test("thresholdsMet() returns the crossed eviction thresholds with memory first, and ignores unobserved signals", () => {
  const thresholds = parseThresholds("nodefs.available<10%,memory.available<100Mi,pid.available<10");
  const met = thresholdsMet(
    thresholds,
    observed({
      "nodefs.available": { available: 9, capacity: 100 },
      "memory.available": { available: 99 * mebi, capacity: 1000 * mebi },
    }),
  );
  assert.deepEqual(met.map(({ signal }) => signal), ["memory.available", "nodefs.available"]);
  assert.deepEqual(thresholdsMet(thresholds, observed({ "nodefs.available": { available: 10, capacity: 100 } })), []);
});

Deno.test("pressuresOf() keeps MemoryPressure set for the transition period after the threshold was last crossed", () => {
  const met = parseThresholds("memory.available<1Mi");
  const seen = new Map<Pressure, number>();
  assert.deepEqual(pressuresOf(met, seen, 1000, 300), ["MemoryPressure"]);
  assert.deepEqual(pressuresOf([], seen, 1299, 300), ["MemoryPressure"]);
  assert.deepEqual(pressuresOf([], seen, 1300, 300), []);
});

Deno.test("rankForEviction() orders pods by whether they exceed their requests, then by priority, then by the excess", () => {
  const usage = (memoryBytes: number): PodUsage => ({ memoryBytes, containers: [] });
  const candidates = [
    { pod: podOf("within", asking("100Mi")), usage: usage(90 * mebi) },
    { pod: podOf("important", {}, { priority: 10 }), usage: usage(500 * mebi) },
    { pod: podOf("little", asking("100Mi")), usage: usage(110 * mebi) },
    { pod: podOf("much", asking("1Mi")), usage: usage(90 * mebi) },
    { pod: podOf("unknown"), usage: null },
  ];
  const names = rankForEviction(candidates, "memory").map(({ pod }) => pod.metadata?.name);
  assert.deepEqual(names, ["unknown", "much", "little", "important", "within"]);
});

Deno.test("evictionMessage() names the threshold and the containers that exceeded their requests, in upstream's words", () => {
  const met = parseThresholds("memory.available<100Mi");
  const observations = observed({ "memory.available": { available: 98_304 * 1024, capacity: 1000 * mebi } });
  const usage = { memoryBytes: 300 * mebi, containers: [{ name: "c", memoryBytes: 300 * mebi }] };
  assert.equal(
    evictionMessage(podOf("p", asking("64Mi")), usage, "memory", met, observations),
    "The node was low on resource: memory. Threshold quantity: 100Mi, available: 96Mi. " +
      "Container c was using 300Mi, request is 64Mi, has larger consumption of memory. ",
  );
  assert.match(evictionMessage(podOf("p"), usage, "memory", met, observations), /was using 300Mi, request is 0, has/);
});

Deno.test("pressureRejection() rejects BestEffort pods under MemoryPressure, all under DiskPressure, but never critical pods", () => {
  const plain = podOf("p");
  const asks = podOf("p", asking("1Mi"));
  const critical = podOf("p", {}, { priority: 2_000_000_000 });
  const refused = { reason: "Evicted", message: "The node had condition: [MemoryPressure]. " };
  assert.deepEqual(pressureRejection(plain, ["MemoryPressure"]), refused);
  assert.equal(pressureRejection(asks, ["MemoryPressure"]), null);
  const tolerations = [{ key: "node.kubernetes.io/memory-pressure", operator: "Exists", effect: "NoSchedule" }];
  assert.equal(pressureRejection(podOf("p", {}, { tolerations }), ["MemoryPressure"]), null);
  assert.match(
    pressureRejection(asks, ["DiskPressure", "MemoryPressure"])?.message ?? "",
    /\[DiskPressure MemoryPressure\]/,
  );
  for (const pressures of [[], ["DiskPressure"]] as const) assert.equal(pressureRejection(critical, pressures), null);
});

Deno.test("storageEvictionMessage() returns upstream's message when an emptyDir, pod or container exceeds its storage limit", () => {
  const limits = { "ephemeral-storage": "1Mi" };
  const pod = podOf("p", { resources: { limits } }, {
    containers: [{ name: "c", resources: { limits } }, { name: "d", resources: { limits } }],
    volumes: [{ name: "v", emptyDir: { sizeLimit: "1500k" } }, {
      name: "m",
      emptyDir: { medium: "Memory", sizeLimit: "1" },
    }],
  });
  const stored = (volume: number, c: number) => ({
    volumes: new Map([["v", volume]]),
    containers: [{ name: "c", bytes: c }, { name: "d", bytes: 0 }],
  });
  assert.equal(storageEvictionMessage(pod, stored(mebi, mebi)), null);
  assert.equal(
    storageEvictionMessage(pod, stored(1_500_001, 0)),
    'Usage of EmptyDir volume "v" exceeds the limit "1500k". ',
  );
  assert.equal(
    storageEvictionMessage(pod, stored(mebi, mebi + 1)),
    "Pod ephemeral local storage usage exceeds the total limit of containers 2Mi. ",
  );
  assert.equal(
    storageEvictionMessage(pod, stored(0, mebi + 1)),
    'Container c exceeded its local ephemeral storage limit "1Mi". ',
  );
  assert.deepEqual([hasStorageLimits(pod), hasStorageLimits(podOf("p"))], [true, false]);
});
