import { deepStrictEqual as equal, ok, throws } from "node:assert/strict";
import { podWith } from "../../objects/shapes.ts";
import { mean } from "../../report/statistics.ts";
import { filtered, inflated, inOrderOfArrival, paced, type Pacing, podRateOf } from "./arrivals.ts";
import { openTrace } from "./trace.ts";
import { copiesOf, type PodList } from "./workload.ts";

const read = (text: string) => openTrace(text, { file: "a" }).read([]).pods;
const each = <T>({ count }: PodList, at: ((i: number) => T) | undefined) =>
  Array.from({ length: count }, (_, i) => at?.(i));
const namesOf = (list: PodList) => each(list, list.nameAt).join(" ");
const trace = read(
  "name,cpu,nodes,arrival,start,duration,estimate\na,1,1,0,2,4,8\ng,2,2,12,12,4,\nb,1,1,24,24,4,\n",
);

Deno.test("pods are sorted by arrival, and keep their order within an instant", () => {
  const list = read("name,cpu,arrival\na,1,5\nb,2,0\nc,1,5\nd,1,1\ne,2,0\n");
  equal(namesOf(inOrderOfArrival(list)), "b e d a c");
  equal(namesOf(inOrderOfArrival(read("name,cpu,arrival\na,1,0\nb,1,2\nc,1,1\n"))), "a c b");
  ok(inOrderOfArrival(trace) === trace);
  equal(namesOf(filtered(list, (pod) => pod === list.podAt(1))), "b e");
});

Deno.test("speed divides all times, a load factor only the arrivals, and a rate counts jobs", () => {
  const timesOf = (pacing: Pacing) => {
    const list = paced(trace, pacing, 1);
    const { estimateMs, recordedWaitMs } = list.rowAt?.(0) ?? {};
    return [each(list, list.arrivalAt).join(), list.lifetimeAt?.(0), estimateMs, recordedWaitMs];
  };
  equal(timesOf({}), ["0,12000,12000,24000", 4_000, 8_000, 2_000]);
  equal(timesOf({ speed: 2 }), ["0,6000,6000,12000", 2_000, 4_000, undefined]);
  equal(timesOf({ loadFactor: 3 }), ["0,4000,4000,8000", 4_000, 8_000, undefined]);
  equal(timesOf({ rate: 10 }), ["0,100,100,200", 4_000, 8_000, undefined]);
  equal(timesOf({ lifetime: [7, 7] }), ["0,12000,12000,24000", 7, undefined, undefined]);
  equal(paced(trace, { rate: Infinity }, 1).arrivalAt, undefined);
  equal([3, Infinity, undefined].map((rate) => podRateOf(trace, rate)), [4, undefined, undefined]);
});

Deno.test("drawn lifetimes and random arrivals have the mean that was asked for", () => {
  const pods = copiesOf(podWith({ cpu: 1, memory: 0, gpuMilli: 0 }), 4_000);
  const lifetimesOf = (lifetime: Pacing["lifetime"]) => each(pods, paced(pods, { lifetime }, 1).lifetimeAt).map(Number);
  const isNear = (value: number, expected: number) => Math.abs(value / expected - 1) < 0.05;
  const even = lifetimesOf([100, 300]);
  ok(isNear(mean(even), 200) && Math.min(...even) >= 100 && Math.max(...even) <= 300);
  ok(isNear(mean(lifetimesOf({ meanMs: 50 })), 50));
  const arrivals = each(pods, paced(pods, { rate: 10, arrivals: "poisson" }, 1).arrivalAt).map(Number);
  const gaps = arrivals.slice(1).map((atMs, i) => atMs - (arrivals[i] ?? NaN));
  // An exponential gap exceeds the mean with a probability of 1/e.
  ok(isNear(mean(gaps), 100) && isNear(mean(gaps.map((ms) => Number(ms > 100))), 1 / Math.E));
});

Deno.test("inflated() fills the cluster exactly, and each copy of a gang is a gang of its own", () => {
  const list = inflated(read("name,cpu,nodes\ng,2,2\n"), 1.5, { cpu: 4_000, gpuMilli: 0 }, 1);
  equal(namesOf(list), "g-1 g-2 g-1-copy-1 g-2-copy-1 g-1-copy-2 g-2-copy-2");
  equal(each(list, list.arrivalAt), [0, 0, 10, 10, 20, 20]);
  equal(each(list, list.continuesJobAt), [false, true, false, true, false, true]);
  const groups = each(list, (i) => list.podAt(i).spec?.schedulingGroup?.podGroupName);
  equal(groups.map((group) => groups.indexOf(group)), [0, 0, 2, 2, 4, 4]);
  equal(groups[0], "gp1");
});

Deno.test("inflated() counts GPUs if any pod asks for one, and needs both demand and capacity", () => {
  const mixed = read("cpu,gpu\n1,0\n1,1\n");
  throws(() => inflated(mixed, 1, { cpu: 4_000, gpuMilli: 0 }, 1), /ask for GPUs/);
  throws(() => inflated(read("memory\n1Gi\n"), 1, { cpu: 4_000, gpuMilli: 0 }, 1), /ask for CPU/);
  ok(inflated(mixed, 1, { cpu: 0, gpuMilli: 1_000 }, 1).count >= 2);
});
