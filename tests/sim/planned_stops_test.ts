/** Planned stops of components and control planes, in virtual time. */
import assert from "node:assert/strict";
import { must } from "../../base/assert.ts";
import { experimentFormat } from "../../experiments/engine/experiment_file/fields.ts";
import { readExperiment } from "../../experiments/engine/experiment_file/read.ts";
import { runPipeline } from "../../experiments/engine/pipeline.ts";

async function runOf(steps: readonly object[], cluster: object = {}) {
  const file = { ...experimentFormat, cluster: { workers: 1, ...cluster }, traffic: [{ api: "10rps" }], steps };
  const report = await runPipeline(
    await readExperiment(JSON.stringify(file), "e.json"),
    { virtual: true },
    async () => {},
  );
  const run = must(report.runs[0], "there is a run");
  assert.deepEqual(run.problems, []);
  const events = run.timeline.filter(({ event }) => ["fault", "affected", "healed", "restarted"].includes(event));
  return { run, events, lines: events.map(({ event, object, cause }) => `${event} ${object}: ${cause}`) };
}

Deno.test("shutdown of the store's leader hands its role over, and its duration counts from the exit", async () => {
  const { run, events, lines } = await runOf([{ shutdown: "leader", for: "3s" }, { settle: "1s" }], {
    timers: "upstream",
  });
  const leader = events[0]?.object;
  assert.deepEqual(lines, [
    `fault ${leader}: ${leader} is shutting down`,
    `affected ${leader}: exited after its shutdown`,
    `healed ${leader}: for 3s`,
  ]);
  const [faultMs = NaN, exitMs = NaN, healedMs = NaN] = events.map(({ atMs }) => atMs);
  assert.equal(Math.round(healedMs - exitMs), 3_000);
  // A killed leader would be replaced only after the election timeout of a second.
  const election = run.timeline.find(({ event, object }) => event === "leader elected" && object.startsWith("store-"));
  assert.ok(must(election, "another member leads").atMs - faultMs < 500);
  assert.equal(run.traffic[0]?.failed, 0);
});

Deno.test("restart takes a kind's instances one by one, and each is ready before the next stops", async () => {
  const { run, lines } = await runOf([{ restart: "store" }]);
  assert.deepEqual(
    lines.filter((line) => !line.includes("leader")),
    ["store-0", "store-1", "store-2"].flatMap((name) => [
      `fault ${name}: ${name} is shutting down`,
      `affected ${name}: exited after its shutdown`,
      `healed ${name}: for its restart`,
    ]),
  );
  assert.equal(run.lostQuorum, undefined);
  assert.equal(run.traffic[0]?.failed, 0);
});

Deno.test("shutdown of a zone stops its control plane gracefully before the zone is off", async () => {
  const zones = ["zone-a", "zone-b", "zone-c"].flatMap((
    zone,
  ) => [{ shutdown: `zone=${zone}`, for: "2s" }, { settle: "1s" }]);
  const { run } = await runOf(zones, { zones: 3, workers: 3, timers: "upstream" });
  // One of the zones has had the store's leader, whose sudden loss would hold writes up for a second.
  assert.ok(run.timeline.some(({ event, object }) => event === "leader elected" && object.startsWith("store-")));
  assert.ok(must(run.traffic[0], "there is traffic").gapMs < 900, JSON.stringify(run.traffic[0]));
});

Deno.test("the timeline shows that a component which was killed without a duration has restarted", async () => {
  const { lines } = await runOf([{ kill: "apiserver-1" }, { settle: "1s" }]);
  assert.deepEqual(lines, [
    "fault apiserver-1: apiserver-1 was killed",
    "restarted apiserver-1: by itself, because the kill has no for",
  ]);
});

Deno.test("restart refuses a node, and a word that names no component", async () => {
  await assert.rejects(runOf([{ restart: "worker-1" }]), /worker-1 is no component, control plane or workload/);
  await assert.rejects(runOf([{ restart: "shop" }]), /restart shop: .*"shop"/);
});
