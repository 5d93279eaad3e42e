import { deepStrictEqual as equal, match } from "node:assert/strict";
import type { TimedClient } from "../../../api/pod_timing.ts";
import { benchmarkPod } from "../input/workload.ts";
import { PodLog } from "../pod_log.ts";
import { pathParts } from "../report/latency_types.ts";
import {
  addPaths,
  benchUserAgent,
  builtInStepsOf,
  decideMeansOf,
  partTimesOf,
  pathTimesOf,
  type PodTimes,
} from "./pod_paths.ts";

const scheduler: TimedClient = { user: "scheduler", userAgent: "binder", isBatched: false };
const to = (atMs: number, fields: Partial<TimedClient> = {}) => ({ atMs, client: { ...scheduler, ...fields } });
const usual: PodTimes = { key: "a", createdMs: 1_101, sent: [to(1_103)], binding: to(1_106), boundMs: 1_110 };

/** The pod is due at 1,100 ms since the epoch, and the run sees its binding, or ends, 15 ms later. */
function pathOf(fields: Partial<PodTimes>, { isBound = true, isMeasured = true } = {}) {
  const log = new PodLog({ name: "", operations: [] });
  log.arrive("a", benchmarkPod(), 100, isMeasured);
  if (isBound) log.bind(0, "n", 115);
  log.finish(115);
  const warnings = addPaths(log, new Map([["a", 0]]), new Map([["a", { ...usual, ...fields }]]), 1_000);
  return { parts: pathParts.flatMap((part) => log.pathMs[part]), warnings: warnings.join("\n") };
}

Deno.test("the parts of a path add up to the latency, also if the clocks disagree a little", () => {
  equal(pathOf({}), { parts: [1, 2, 3, 4, 5], warnings: "" });
  equal(pathOf({ createdMs: 1_099, boundMs: 1_117 }).parts, [0, 3, 3, 9, 0]);
  equal(pathOf({ createdMs: 1_098, boundMs: 1_098, binding: undefined, sent: [] }), {
    parts: [0, 0, 0, 0, 15],
    warnings: "",
  });
  equal(pathOf({ boundMs: 1_103, binding: undefined, sent: [] }), { parts: [1, 0, 0, 2, 12], warnings: "" });
  equal(pathOf({}, { isMeasured: false }), { parts: [], warnings: "" });
});

Deno.test("a pod has no path if its time is implausible, or the binding that it needed was not seen", () => {
  for (const fields of [{ boundMs: 1_118 }, { boundMs: 1_097 }, { boundMs: 1_104, binding: undefined }]) {
    equal(pathOf(fields).parts, []);
    match(pathOf(fields).warnings, /^The path leaves out 1 pod,.*$/);
  }
});

Deno.test("a pod is delivered when the binder first gets it, or else another program of its user", () => {
  const deliverOf = (...sent: PodTimes["sent"]) => pathOf({ sent }).parts[1];
  const lister = { userAgent: "lister" };
  const standby = { isBatched: true };
  equal(deliverOf(to(1_102, lister), to(1_103, standby), to(1_105), to(1_104)), 3);
  equal(deliverOf(to(1_102, lister), to(1_106, standby), to(1_107)), 5);
  equal(deliverOf(to(1_102, { user: "other" }), to(1_103, { userAgent: benchUserAgent }), to(1_104, lister)), 3);
  match(pathOf({ sent: [], boundMs: 1_102 }).warnings, /^No watch or list .* 1 pod,.*$/);
});

Deno.test("a pod without a node stays in the part that it has reached", () => {
  const waiting = (user: string) =>
    pathOf({ binding: undefined, boundMs: Infinity, sent: [to(1_103, { user })] }, { isBound: false });
  equal(waiting("anybody"), { parts: [1, 2, 12, 0, 0], warnings: "" });
  const { parts, warnings } = waiting("system:kube-controller-manager");
  equal(parts, [1, 14, 0, 0, 0]);
  match(warnings, /^It never read 1 pod, such as a\..*$/);
});

Deno.test("the steps of decide are known only if every pod was bound and timed, and leave a rest", () => {
  const log = new PodLog({ name: "", operations: [] });
  Object.assign(log.stagesMs, { queue: [1, 3], filter: [4, 4], score: [8, 8], extender: [2] });
  equal([builtInStepsOf(log, []), builtInStepsOf(log, [0, 2])], [null, null]);
  const steps = builtInStepsOf(log, [0, 1]);
  const path = pathTimesOf(() => Float64Array.of(30, 10));
  equal(partTimesOf(Float64Array.of(30, 10)), { mean: 20, p50: 10, p99: 30 });
  equal(decideMeansOf(steps, path, 0), { queue: 2, filter: 4, score: 8, extender: 1, rest: 5 });
  equal([decideMeansOf(steps, path, 1), pathTimesOf(() => new Float64Array())], [null, null]);
});
