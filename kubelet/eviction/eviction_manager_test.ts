import assert from "node:assert/strict";
import type { Pod } from "../../api/gen/types.ts";
import { createWorld } from "../../platform/sim/mod.ts";
import type { PodUsage } from "../core/eviction/rank.ts";
import { type Observation, parseThresholds, type Pressure, type Signal } from "../core/eviction/thresholds.ts";
import { type EvictionDeps, EvictionManager } from "./eviction_manager.ts";

const mebi = 2 ** 20;

interface FakePod {
  readonly pod: Pod;
  readonly memoryBytes: number;
  readonly diskBytes?: number;
  message?: string;
}

function podOf(
  name: string,
  memoryBytes: number,
  more: { priority?: number; diskBytes?: number; spec?: object } = {},
): FakePod {
  const { priority = 0, diskBytes = 0, spec = {} } = more;
  return {
    pod: { metadata: { name, namespace: "n", uid: name }, spec: { priority, containers: [{ name: "c" }], ...spec } },
    memoryBytes,
    diskBytes,
  };
}

/** A machine whose memory is what its pods leave; an evicted pod gives its back. */
class Machine {
  readonly world = createWorld({ seed: 1 });
  readonly platform = this.world.host("n").platform;
  readonly pods: FakePod[] = [];
  readonly said: string[] = [];
  readonly conditions: (readonly Pressure[])[] = [];
  diskFree = 50 * mebi;
  reclaimable = 0;

  manager(own: readonly FakePod[], over: Partial<EvictionDeps> = {}): EvictionManager {
    this.pods.push(...own);
    const { clock, timers, disk, log } = this.platform;
    const config = {
      thresholds: parseThresholds("memory.available<100Mi,nodefs.available<10%"),
      transitionMs: 60_000,
      turnFile: "/turn",
    };
    return new EvictionManager(config, {
      clock,
      timers,
      disk,
      log,
      observe: async () => this.#left(),
      pods: () =>
        own.filter(({ message }) => message === undefined).map((each) => ({
          pod: each.pod,
          evict({ message }) {
            each.message = message;
            return true;
          },
          isGone: () => true,
        })),
      storageOf: async () => ({ volumes: new Map(), containers: [] }),
      usageOf: async () => (pod) => this.#usageOf(pod),
      reclaimDisk: async (isEnough) => {
        if (await isEnough()) return;
        this.diskFree += this.reclaimable;
      },
      onPressures: (pressures) => this.conditions.push(pressures),
      warn: (reason, message) => this.said.push(`${reason}: ${message}`),
      ...over,
    });
  }

  #usageOf(pod: Readonly<Pod>): PodUsage | null {
    const found = this.pods.find((each) => each.pod === pod);
    return found === undefined
      ? null
      : { memoryBytes: found.memoryBytes, diskBytes: found.diskBytes ?? 0, containers: [] };
  }

  #left(): ReadonlyMap<Signal, Observation> {
    const used = this.pods.reduce(
      (sum, { memoryBytes, message }) => sum + (message === undefined ? memoryBytes : 0),
      0,
    );
    return new Map<Signal, Observation>([
      ["memory.available", { available: 1000 * mebi - used, capacity: 1000 * mebi }],
      ["nodefs.available", { available: this.diskFree, capacity: 100 * mebi }],
    ]);
  }

  evicted(): string[] {
    return this.pods.filter(({ message }) => message !== undefined).map(({ pod }) => pod.metadata?.name ?? "");
  }

  /** Lets so many looks pass. */
  async run(managers: readonly EvictionManager[], looks: number): Promise<void> {
    await this.world.complete(
      (async () => {
        await Promise.all(managers.map((manager) => manager.start()));
        await this.platform.timers.sleep(looks * 10_000 + 5_000);
        for (const manager of managers) manager.stop();
      })(),
      (looks + 1) * 10_000 + 60_000,
    );
  }
}

Deno.test("EvictionManager evicts only the pod that uses the most memory, and reports an Event and MemoryPressure", async () => {
  const machine = new Machine();
  const pods = [podOf("small", 200 * mebi), podOf("hog", 600 * mebi), podOf("critical", 150 * mebi, { priority: 2e9 })];
  await machine.run([machine.manager(pods)], 3);
  assert.deepEqual(machine.evicted(), ["hog"]);
  assert.match(
    pods[1]?.message ?? "",
    /^The node was low on resource: memory\. Threshold quantity: 100Mi, available: 50Mi\. /,
  );
  assert.deepEqual(machine.said, ["EvictionThresholdMet: Attempting to reclaim memory"]);
  assert.deepEqual(machine.conditions, [["MemoryPressure"]], "the condition outlasts the shortage");
});

Deno.test("EvictionManager evicts no pod under DiskPressure if node-level reclaim frees enough space", async () => {
  const machine = new Machine();
  machine.diskFree = 5 * mebi;
  machine.reclaimable = 10 * mebi;
  await machine.run([machine.manager([podOf("p", 0, { diskBytes: mebi })])], 8);
  assert.deepEqual(machine.evicted(), []);
  assert.deepEqual(machine.conditions, [["DiskPressure"], []]);
});

Deno.test("EvictionManager never evicts critical pods, and evicts nothing when pod usage statistics are unavailable", async () => {
  const critical = new Machine();
  await critical.run([critical.manager([podOf("critical", 950 * mebi, { priority: 2e9 })])], 2);
  assert.deepEqual(critical.evicted(), []);
  const blind = new Machine();
  await blind.run([blind.manager([podOf("p", 950 * mebi)], { usageOf: async () => null })], 2);
  assert.deepEqual(blind.evicted(), []);
  assert.deepEqual(blind.conditions, [["MemoryPressure"]]);
});

Deno.test("several kubelets that share one machine's memory evict only one pod in total when that frees enough", async () => {
  const machine = new Machine();
  const managers = ["a", "b", "c", "d"].map((name) => machine.manager([podOf(name, 235 * mebi)]));
  await machine.run(managers, 4);
  assert.equal(machine.evicted().length, 1, machine.evicted().join());
});

Deno.test("EvictionManager evicts a pod that exceeds its emptyDir sizeLimit, even without DiskPressure", async () => {
  const machine = new Machine();
  const pods = [
    podOf("modest", 0),
    podOf("greedy", 0, { spec: { volumes: [{ name: "v", emptyDir: { sizeLimit: "1k" } }] } }),
  ];
  const storageOf = async () => ({ volumes: new Map([["v", 2000]]), containers: [] });
  await machine.run([machine.manager(pods, { storageOf })], 1);
  assert.deepEqual(machine.evicted(), ["greedy"]);
  assert.equal(pods[1]?.message, 'Usage of EmptyDir volume "v" exceeds the limit "1k". ');
  assert.deepEqual(machine.conditions, []);
});

Deno.test("EvictionManager evicts a pod within a second of the disk filling up, without waiting for its regular interval", async () => {
  const machine = new Machine();
  const manager = machine.manager([podOf("writer", mebi, { diskBytes: 45 * mebi })]);
  await machine.world.complete((async () => {
    await manager.start();
    await machine.platform.timers.sleep(2_000);
    machine.diskFree = 5 * mebi;
    await machine.platform.timers.sleep(1_000);
    manager.stop();
  })());
  assert.deepEqual(machine.evicted(), ["writer"]);
});
