import { deepStrictEqual as equal, ok } from "node:assert/strict";
import { must } from "../../../base/assert.ts";
import { testRandom } from "../../../client/testing.ts";
import { bench } from "../test_run.ts";

/** A node's free CPUs, and the free thousandths of each of its devices. */
interface Room {
  readonly cpu: number;
  readonly devices: readonly number[];
}
type Kind = readonly [cpu: number, gpuMilli: number];

const kinds: readonly Kind[] = [[1, 300], [2, 400], [1, 700], [4, 1_000], [2, 2_000], [3, 0]];
const shapes = [[32, 4], [8, 4], [16, 2], [6, 2], [12, 8], [4, 1]] as const;
const sum = (values: readonly number[]) => values.reduce((a, b) => a + b, 0);

/** Returns what each way of placing a pod would leave. */
function roomsAfter({ cpu, devices }: Room, [cpus, gpuMilli]: Kind): Room[] {
  if (cpus > cpu) return [];
  let missing = gpuMilli / 1_000;
  const withoutWhole = devices.map((free) => free === 1_000 && missing-- > 0 ? 0 : free);
  const ways = gpuMilli % 1_000 === 0
    ? missing > 0 ? [] : [withoutWhole]
    : devices.flatMap((free, i) => free >= gpuMilli ? [devices.with(i, free - gpuMilli)] : []);
  return ways.map((each) => ({ cpu: cpu - cpus, devices: each }));
}

/** The kinds of pod are equally common, and one without GPUs can use none. */
function fragmentationOf(room: Room): number {
  const usable = kinds.filter((kind) => kind[1] > 0 && roomsAfter(room, kind).length > 0)
    .flatMap(([, gpuMilli]) => room.devices.filter((free) => free >= Math.min(1_000, gpuMilli)));
  return sum(room.devices) - sum(usable) / kinds.length;
}

/** Each policy takes the node of the highest whole score, and on that node the device of the lowest cost. */
const policies: Record<string, (before: Room, after: Room) => { score: number; cost: number }> = {
  "best-fit": (before, { cpu, devices }) => ({
    score: 100 * (1 - (cpu / 32 + sum(devices) / 8_000) / 2),
    cost: devices.find((free, i) => free !== before.devices[i]) ?? 0,
  }),
  fgd(before, after) {
    const cost = Math.round(1e6 * (fragmentationOf(after) - fragmentationOf(before))) / 1e6;
    return { score: 100 / (1 + Math.exp(cost / 1_000)), cost };
  },
};

for (const [policy, judge] of Object.entries(policies)) {
  Deno.test(`${policy} places each pod as trying every device of every node does`, async () => {
    for (let seed = 1; seed <= 3; seed++) {
      const random = testRandom(seed);
      const deck = kinds.flatMap((kind) => Array.from({ length: 6 }, () => ({ kind, place: random.int(1e9) })));
      const pods = deck.sort((a, b) => a.place - b.place).map(({ kind }) => kind);
      const { files } = await bench({
        "nodes.csv": ["name,cpu,gpu", ...shapes.map((shape, i) => `n${i},${shape}`)].join("\n"),
        "pods.csv": ["arrival,cpu,gpu", ...pods.map(([cpu, milli], i) => `${i},${cpu},${milli / 1_000}`)].join("\n"),
      }, { policy: [policy] });
      const [header = [], ...rows] = (files["pods.csv"] ?? "").split("\n").map((line) => line.split(","));
      const rooms = new Map<string, Room>(
        shapes.map(([cpu, gpus], i) => [`n${i}`, { cpu, devices: Array(gpus).fill(1_000) }]),
      );
      for (const [i, kind] of pods.entries()) {
        const places = [...rooms].flatMap(([node, room]) =>
          roomsAfter(room, kind).map((after) => ({ node, after, ...judge(room, after) }))
            .sort((a, b) => a.cost - b.cost).slice(0, 1)
        );
        const chosen = rows[i]?.[header.indexOf("node")];
        equal(chosen === "", places.length === 0, `seed ${seed}, pod ${i}`);
        if (chosen === "") continue;
        const { node, after, score } = must(places.find(({ node }) => node === chosen), "the pod fits on its node");
        ok(places.every((other) => Math.floor(other.score) <= score), `seed ${seed}, pod ${i}`);
        rooms.set(node, after);
      }
    }
  });
}

Deno.test("best-fit counts free memory in a cluster without GPUs", async () => {
  const { pods } = await bench({
    "nodes.csv": "name,cpu,memory\nlarge,8,64Gi\nsmall,10,16Gi",
    "pods.csv": "name,arrival,cpu,memory\na,0,1,1Gi\nb,1,1,60Gi\nc,2,1,1Gi",
  }, { policy: ["best-fit"] });
  equal(Object.values(pods).map((cells) => /large|small/.exec(cells)?.[0]), ["small", "large", "large"]);
});
