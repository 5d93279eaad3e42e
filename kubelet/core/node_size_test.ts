import assert from "node:assert/strict";
import { allocatableOf } from "../host_facts.ts";
import { parseThresholds } from "./eviction/thresholds.ts";
import { sizedNodeSignals, sizedNodeUsage } from "./node_size.ts";

Deno.test("sizedNodeSignals() reports the lower of the available memory under the node's limit and on the host", () => {
  const memory = { usageBytes: 900, workingSetBytes: 700, rssBytes: 0, pageFaults: 0, majorPageFaults: 0 };
  const left = (available: number) =>
    sizedNodeSignals(new Map([["memory.available", { available, capacity: 9_000 }]]), { memoryBytes: 1_000 }, {
      memory,
    })
      .get("memory.available");
  assert.deepEqual([left(5_000), left(100)], [{ available: 300, capacity: 1_000 }, {
    available: 100,
    capacity: 1_000,
  }]);
});

Deno.test("allocatableOf() subtracts reserved resources and the eviction threshold from the node's capacity", () => {
  const found = allocatableOf({ cpu: "2", memory: "4Gi" }, parseThresholds("memory.available<25%"), {
    cpuMillis: 500,
    memoryBytes: 2 ** 30,
  });
  assert.deepEqual(found, { cpu: "1500m", memory: "2Gi" });
});

Deno.test("sizedNodeUsage() replaces the machine's usage only for a resource that is limited and measured", () => {
  const machine = {
    bootedAtMs: 0,
    cpuMicros: 9,
    cores: 8,
    totalBytes: 99,
    freeBytes: 50,
    availableBytes: 60,
    interfaces: [],
  };
  const used = {
    cpuMicros: 1,
    memory: { usageBytes: 12, workingSetBytes: 7, rssBytes: 0, pageFaults: 0, majorPageFaults: 0 },
  };
  assert.deepEqual(sizedNodeUsage(machine, { cpuMillis: 500, memoryBytes: 10 }, {}), machine);
  assert.deepEqual(sizedNodeUsage(machine, { cpuMillis: 500 }, used), { ...machine, cpuMicros: 1, cores: 0.5 });
  assert.deepEqual(sizedNodeUsage(machine, { memoryBytes: 10 }, used), {
    ...machine,
    totalBytes: 10,
    freeBytes: 0,
    availableBytes: 3,
  });
});
