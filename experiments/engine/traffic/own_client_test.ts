import { deepStrictEqual as equal, match } from "node:assert/strict";
import type { PodStatus } from "../../../api/gen/types.ts";
import { nodes, pods } from "../../../api/resources.ts";
import { hollowNodeLabel } from "../../../api/simulated.ts";
import type { PodTraffic } from "../experiment_file/types.ts";
import { firstOperationMs } from "../limits.ts";
import { KeptLog } from "../observers/run_logs.ts";
import { readiness, ScriptedCluster } from "../run/testing.ts";
import { startPodTraffic } from "./own_client.ts";

const graceMs = 2_000;
const inState = (state: object) => ({ containerStatuses: [{ name: "client", state }] }) as PodStatus;

/** Starts a client whose pod gets a status at once. A step will hit the node a, and only a, d and e can run it. */
async function start(status = inState({ running: {} }), fields: Partial<PodTraffic> = {}) {
  const cluster = await ScriptedCluster.start();
  const { subject, view, time } = cluster;
  for (const name of ["e", "d", "b", "a"]) await cluster.put(nodes, name, readiness(name !== "b"));
  await cluster.put(nodes, "c", { metadata: { labels: { [hollowNodeLabel]: "true" } }, ...readiness(true) });
  let log = "";
  Object.assign(subject, { transport: async () => new Response(log) });
  const stepTimes = { beganAtMs: Infinity, endedAtMs: Infinity };
  const context = {
    subject,
    view,
    stepTimes,
    signal: new AbortController().signal,
    nodesOf: async (words: string) => [words],
    riskOf: (node: string) => Number(node === "a"),
  };
  const pod = { image: "a", command: [], files: [], env: {}, labels: {}, graceMs };
  const traffic: PodTraffic = {
    kind: "pod",
    name: "client",
    line: 1,
    rate: 1,
    timeoutMs: 1,
    namespace: "default",
    from: undefined,
    pod,
    ...fields,
  };
  const options = {
    operations: new KeptLog(),
    output: new KeptLog(),
    expectsWrites: () => false,
    hasLimitOnLost: false,
  };
  const starting = startPodTraffic(traffic, context, options);
  starting.catch(() => {});
  await time.advance(0);
  const setStatus = (status: PodStatus) => cluster.put(pods, view.pods.list()[0]?.metadata?.name ?? "none", { status });
  await setStatus(status);
  await time.advance(100);
  /** Prints lines, and waits the five seconds after which a log that has ended is read again. */
  async function print(...lines: string[]): Promise<void> {
    log += lines.map((line) => `${new Date(time.now()).toISOString()} ${line}\n`).join("");
    await time.advance(5_000);
  }
  return { cluster, starting, stepTimes, setStatus, print, [Symbol.dispose]: () => cluster[Symbol.dispose]() };
}

Deno.test("a client runs on the ready, real node that steps are least likely to hit, unless from names one", async () => {
  for (const [from, node] of [[undefined, "d"], ["a", "a"]] as const) {
    using world = await start(undefined, { from });
    equal(world.cluster.view.pods.list().map(({ spec }) => spec?.nodeName), [node]);
  }
  using world = await start(undefined, { from: "b" });
  match(await world.cluster.outcomeOf(world.starting, 0), /b has no ready node that runs containers/);
});

Deno.test("the start of a client fails at once on a lasting obstacle, and waits through any other", async () => {
  const cases: [PodStatus, RegExp][] = [
    [inState({ waiting: { reason: "ContainerCreating" } }), /^not ended$/],
    [inState({ waiting: { reason: "ErrImagePull" } }), /cannot start: ErrImagePull$/],
    [inState({ terminated: { reason: "StartError", message: "no such file" } }), /cannot start: no such file$/],
    [{ phase: "Failed", message: "no room" }, /cannot start: no room$/],
    [{ phase: "Failed", ...inState({ terminated: { exitCode: 1 } }) }, /ok$/],
  ];
  for (const [status, outcome] of cases) {
    using world = await start(status);
    match(await world.cluster.outcomeOf(world.starting, 1_000), outcome);
  }
});

Deno.test("before the steps, a client must succeed, unless it is one that prints no operations", async () => {
  using world = await start();
  const source = await world.starting;
  match(source.troubleSince(0) ?? "", /^it has printed no line such as "ok 1"$/);
  await world.cluster.time.advance(firstOperationMs);
  match(source.troubleSince(0) ?? "", /no line/);
  await world.cluster.time.advance(1);
  equal(source.troubleSince(0), null);
  await world.print("fail 1 refused");
  match(source.troubleSince(0) ?? "", /refused/);
  await world.print("ok 2 db-0");
  equal([source.troubleSince(0), source.count, source.server], [null, 2, "db-0"]);

  using ofRegisters = await start(undefined, { check: "registers" });
  await ofRegisters.print("connecting");
  await ofRegisters.print();
  match((await ofRegisters.starting).troubleSince(0) ?? "", /such as "read KEY .*Its last output was: connecting$/);
});

Deno.test("after the steps, a failure or a silence is trouble for as long as the client can be heard", async () => {
  using world = await start();
  const { cluster, stepTimes } = world;
  const source = await world.starting;
  const failedAtMs = stepTimes.beganAtMs = cluster.time.monotonic();
  await world.print("fail 1 refused");
  const okAtMs = cluster.time.monotonic();
  await world.print("ok 2");
  match(source.troubleSince(failedAtMs) ?? "", /refused/);
  equal([okAtMs, okAtMs + 1].map((atMs) => source.troubleSince(atMs)), [null, "no operation for 5 s"]);
  cluster.switchOff("d");
  equal(source.troubleSince(failedAtMs), null);
});

Deno.test("a client is asked to end, and its writes are lost if it does not read them back in time", async () => {
  const cases = [[0, graceMs, 1, /^null$/], [137, graceMs, null, /grace/], [
    137,
    graceMs - 1,
    null,
    /^(?!.*grace).*137/,
  ]] as const;
  for (const [exitCode, afterMs, lost, failure] of cases) {
    using world = await start();
    const { cluster: { view, time } } = world;
    const source = await world.starting;
    await world.print("ok 1 2ms", "ok 2");
    await source.stop();
    const finishing = source.finish();
    await time.advance(afterMs);
    equal(view.pods.list()[0]?.spec?.activeDeadlineSeconds, 1);
    await world.setStatus(inState({ terminated: { exitCode } }));
    await world.print("has 1");
    const { client } = await finishing;
    equal([client?.exitCode, client?.acknowledged, client?.lost, client?.timesItself], [exitCode, 2, lost, false]);
    match(`${client?.failure}`, failure);
  }
});
