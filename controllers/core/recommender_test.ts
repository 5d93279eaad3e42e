import assert from "node:assert/strict";
import type { Pod } from "../../api/gen/types.ts";
import { formatTime } from "../../api/time.ts";
import type { ContainerPolicy } from "../../api/vertical_autoscalers.ts";
import { prng } from "../../base/prng.ts";
import {
  type History,
  recommendationStatus,
  recordUsage,
  restoreHistory,
  type UsageMeasurement,
} from "./recommender.ts";
import { dayMs, UsageHistogram } from "./usage_histogram.ts";

const start = Date.UTC(2026, 0, 1);
const pod: Pod = {
  metadata: { name: "p" },
  spec: { containers: [{ name: "c", resources: { requests: { memory: "1G" } } }] },
};
const nothingNew: UsageMeasurement = { pods: [pod], samples: [] };

/** A sample a minute, for a day and a minute. */
function aDayOf(usage: (minute: number) => { cpu: number; memory: number }): History {
  const history: History = new Map();
  for (let minute = 0; minute <= 1_440; minute++) {
    const samples = [{ pod: "p", container: "c", timestamp: `${minute}`, ...usage(minute) }];
    recordUsage(history, { pods: [pod], samples }, start + minute * 60_000);
  }
  return history;
}

function recommended(history: History, ...containerPolicies: ContainerPolicy[]) {
  return recommendationStatus({ spec: { resourcePolicy: { containerPolicies } } }, history, nothingNew, start)
    .recommendation
    ?.containerRecommendations?.[0];
}

Deno.test("the VPA recommender gives upstream's 587m for 500m of usage, obeys min and max, and restores from a checkpoint", () => {
  const history = aDayOf(() => ({ cpu: 500, memory: 1e6 }));
  const amounts = (cpu: string) => ({ cpu, memory: "250Mi" });
  assert.deepEqual(recommended(history), {
    containerName: "c",
    lowerBound: amounts("585m"),
    target: amounts("587m"),
    uncappedTarget: amounts("587m"),
    upperBound: amounts("1174m"),
  });
  const off = { containerName: "*", mode: "Off" } as const;
  assert.equal(recommended(history, off), undefined);
  const capped = recommended(history, off, {
    containerName: "c",
    controlledResources: ["cpu"],
    minAllowed: { cpu: "0.6" },
    maxAllowed: { cpu: 1 },
  });
  assert.deepEqual([capped?.uncappedTarget, capped?.target, capped?.upperBound], [{ cpu: "587m" }, { cpu: "600m" }, {
    cpu: "1",
  }]);
  const saved = [...history].map(([containerName, usage]) => ({ spec: { containerName }, status: usage.save() }));
  assert.deepEqual(recommended(restoreHistory(saved, start)), recommended(history));
  recordUsage(history, nothingNew, start + 10 * dayMs);
  assert.equal(recommended(history), undefined);
});

Deno.test("the VPA recommender follows a one-minute spike of memory but not of CPU, and adds 20 % after an OOM kill", () => {
  const spiked = recommended(aDayOf((minute) => minute === 7 ? { cpu: 900, memory: 1.2e9 } : { cpu: 1, memory: 1 }));
  assert.deepEqual(spiked?.target, { cpu: "25m", memory: "1389197403" });
  const terminated = { reason: "OOMKilled", exitCode: 137, finishedAt: formatTime(start) };
  const containerStatuses = [{
    name: "c",
    image: "",
    imageID: "",
    ready: false,
    restartCount: 1,
    lastState: { terminated },
  }];
  const history: History = new Map();
  for (const now of [start, start + 1]) {
    recordUsage(history, { pods: [{ ...pod, status: { containerStatuses } }], samples: [] }, now);
  }
  assert.deepEqual(recommended(history)?.target, spiked?.target);
});

Deno.test("a VPA's status conditions say why it has no recommendation, and are cleared once the cause is gone", () => {
  const status = recommendationStatus({}, new Map(), { problem: "gone" }, start);
  assert.deepEqual(status.conditions?.map(({ type, status }) => `${type} ${status}`), [
    "ConfigUnsupported True",
    "NoPodsMatched True",
    "RecommendationProvided False",
  ]);
  const { conditions } = recommendationStatus({ status }, new Map(), {
    pods: [pod],
    samples: { problem: "no metrics" },
  }, start);
  assert.deepEqual(conditions?.map(({ message }) => message), ["no metrics"]);
});

Deno.test("the VPA histogram's percentile is within one bucket of the exact value, with weights halving each day", () => {
  for (let seed = 1; seed <= 50; seed++) {
    const random = prng(seed);
    // A spoilt checkpoint adds nothing.
    const histogram = new UsageHistogram(10, {
      referenceTimestamp: "9999-01-01T00:00:00Z",
      bucketWeights: { x: 1, 999: 1, 1: "a", 2: -1 },
      totalWeight: 5,
    });
    const samples = Array.from({ length: 100 }, (_, i) => ({ value: random.int(5_000), day: i / 10 }));
    for (const { value, day } of samples) histogram.add(value, 1, start + day * dayMs);
    let left = 0.9 * samples.reduce((sum, { day }) => sum + 2 ** day, 0);
    const exact = samples.sort((a, b) => a.value - b.value).find(({ day }) => (left -= 2 ** day) <= 0)?.value ?? NaN;
    const found = histogram.percentile(0.9);
    assert.ok(found >= exact && found <= exact * 1.05 + 10, `seed ${seed}: ${found} for ${exact}`);
  }
});
