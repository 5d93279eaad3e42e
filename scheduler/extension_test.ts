import assert from "node:assert/strict";
import { asRecord, getPath } from "../api/json_value.ts";
import { nodes, pods } from "../api/resources.ts";
import type { HttpClient, UserModules } from "../platform/mod.ts";
import * as limits from "./limits.ts";
import type { ExtenderSettings, ProfileSettings, SchedulerDeps, SchedulerPlugin, SchedulingTiming } from "./mod.ts";
import { setUp } from "./test_cluster.ts";

async function extended(settings: Partial<ProfileSettings>, deps: Partial<SchedulerDeps>) {
  const it = setUp();
  for (const name of ["n1", "n2", "n3"]) await it.addNode(name);
  const timings: SchedulingTiming[] = [];
  const profiles = [{ schedulerName: "default-scheduler", ...settings }];
  const pauses: [cause: string, ms: number][] = [];
  const scheduler = it.start("a", { profiles, onScheduled: (each) => timings.push(each) }, {
    ...deps,
    reportPause: (cause, ms) => void pauses.push([cause, ms]),
  });
  return {
    ...it,
    pauses,
    timings,
    async schedule(...pod: Parameters<typeof it.addPod>) {
      await it.addPod(...pod);
      await it.time.advance(300);
      return await it.where(pod[0]);
    },
    said: (name: string) => it.eventsOf(name).map(({ message }) => message).join("\n"),
    [Symbol.asyncDispose]: () => it.stop(scheduler),
  };
}

function withPlugin(plugin: unknown) {
  const modules: UserModules = {
    load: () => Promise.resolve(plugin),
    follow: (_path, _stop, use) => use(),
    within: (_ms, run) => run(),
  };
  return extended({ userPlugins: [{ name: "Mine", module: "/mine.ts", args: {} }] }, { modules });
}

/** @param answer undefined: status 500 */
function withExtender(settings: Partial<ExtenderSettings>, answer: (verb: string, args: unknown) => unknown) {
  const client: HttpClient = {
    async fetch(url, init) {
      const body = await answer(url.slice("http://extender/".length), JSON.parse(`${init?.body}`));
      return body === undefined ? new Response("", { status: 500 }) : Response.json(body);
    },
    webSocket: () => Promise.reject(),
    close() {},
  };
  return extended({ extenders: [{ urlPrefix: "http://extender/", nodeCacheCapable: true, ...settings }] }, {
    http: { client: () => client },
  });
}

Deno.test("a user's scheduler plugin is called at each extension point in order, and is notified when the pod is not bound", async () => {
  const calls: string[] = [];
  const note = <T>(point: string, answer: T) => (calls.at(-1) === point || calls.push(point), answer);
  await using it = await withPlugin(
    {
      preEnqueue: () => note("preEnqueue", null),
      queueSort: () => note("queueSort", 0),
      preFilter: () => note("preFilter", "n3"),
      filter: (_pod, { name }, banned) => note("filter", name === banned ? "banned" : null),
      preScore: () => note("preScore", 1_000),
      score: (_pod, { name }, factor) => note("score", factor * Number(name[1])),
      normalizeScore: (scores) => note("normalizeScore", scores.map((each) => each / 20)),
      reserve: () => note("reserve", null),
      unreserve: () => note("unreserve", undefined),
      permit: ({ metadata }) => note("permit", metadata?.name === "unwanted" ? "not you" : null),
      preBind: () => note("preBind", null),
      bind: () => note("bind", false),
      postBind: () => note("postBind", undefined),
    } satisfies SchedulerPlugin<string, number>,
  );
  assert.equal(await it.schedule("p"), "n2");
  assert.equal(
    calls.join(" "),
    "preEnqueue queueSort preFilter filter preScore score normalizeScore reserve permit preBind bind postBind",
  );
  assert.equal(await it.schedule("unwanted"), "");
  assert.match(calls.join(" "), /reserve permit unreserve/);
  assert.equal(it.said("unwanted"), 'running Permit plugin "Mine": not you');
});

Deno.test("pods waiting in Permit block no other pod, and one that is deleted meanwhile is not bound", async () => {
  const { promise, resolve } = Promise.withResolvers<void>();
  await using it = await withPlugin(
    { permit: ({ metadata }) => metadata?.name === "quick" ? null : promise } satisfies SchedulerPlugin,
  );
  for (let i = 0; i <= limits.maxConcurrentBinds; i++) await it.addPod(`slow-${i}`);
  assert.notEqual(await it.schedule("quick"), "");
  await it.api.client.delete(pods, "slow-0", "default");
  await it.time.advance(10);
  resolve();
  await it.time.advance(300);
  assert.equal(it.binds.length, limits.maxConcurrentBinds + 1);
  assert.match(it.metrics.text(), /schedule_attempts_total\{.*result="error"\} 1\n/);
  assert.doesNotMatch(it.metrics.text(), /permit_wait_duration_seconds_count\{result="Unschedulable"\} 1/);
});

Deno.test("a scheduler plugin that throws or returns invalid results is reported and skipped", async () => {
  const cases = [
    [{ filter: () => assert.fail("oops") }, /filter: oops/],
    [{ filter: () => Promise.reject() }, /filter: it answered \[object Promise\]/],
    [{ preEnqueue: () => true }, /preEnqueue: it answered true, where a reason or nothing is wanted/],
    [{ score: () => 101 }, /score: it answered 101/],
  ] as const;
  for (const [plugin, words] of cases) {
    await using it = await withPlugin(plugin);
    assert.notEqual(await it.schedule("p"), "");
    assert.match(it.said("p"), new RegExp(`plugin "Mine" is off .*${words.source}`));
  }
});

Deno.test("an extender filters, scores and binds the pods that ask for its resource", async () => {
  const managedResources = [{ name: "example.com/share", ignoredByScheduler: true }];
  const verbs: string[] = [];
  await using it = await withExtender({
    filterVerb: "f",
    prioritizeVerb: "p",
    bindVerb: "b",
    weight: 1,
    managedResources,
  }, async (verb, args): Promise<unknown> => {
    verbs.push(verb);
    if (verb === "f") return { nodenames: ["n1", "n2"], FailedNodes: { n3: "no" } };
    if (verb === "p") return [{ Host: "n2", Score: 9 }, { Host: "n3", Score: 10 }];
    const { PodNamespace, PodName, PodUID, Node } = asRecord(args);
    await it.api.client.bind(`${PodNamespace}`, `${PodName}`, `${PodUID}`, `${Node}`);
    return {};
  });
  assert.equal(await it.schedule("theirs", { requests: { "example.com/share": "1" } }), "n2");
  await it.schedule("ours");
  assert.deepEqual([verbs, it.binds.map(({ name }) => name)], [["f", "p", "b"], ["ours"]]);
});

Deno.test("a pod's timing has the time of its extenders, and has none if no extender was consulted", async () => {
  const managedResources = [{ name: "example.com/share", ignoredByScheduler: true }];
  await using it = await withExtender(
    { filterVerb: "f", prioritizeVerb: "p", managedResources },
    async (verb): Promise<unknown> => {
      await it.time.timers.sleep(verb === "f" ? 20 : 2);
      return verb === "f" ? { nodenames: ["n1", "n2"] } : [];
    },
  );
  await it.schedule("theirs", { requests: { "example.com/share": "1" } });
  await it.schedule("ours");
  assert.deepEqual(it.timings.map(({ extenderMs, decisionMs }) => [extenderMs, decisionMs]), [[22, 22], [
    undefined,
    0,
  ]]);
  assert.deepEqual(it.pauses.filter(([, ms]) => ms > 0), [["extender", 20], ["extender", 2]]);
});

Deno.test("an extender that fails holds its pods back, unless it is ignorable", async () => {
  await using strict = await withExtender({ filterVerb: "f" }, () => undefined);
  assert.equal(await strict.schedule("p"), "");
  assert.equal(strict.said("p"), "failed f with extender at URL http://extender/f, code 500");
  await using lenient = await withExtender({ filterVerb: "f", ignorable: true }, () => undefined);
  assert.notEqual(await lenient.schedule("p"), "");
});

Deno.test("pods are preempted only where an extender agrees", async () => {
  await using it = await withExtender(
    { preemptVerb: "e" },
    (_verb, args) => ({ NodeNameToMetaVictims: { n3: getPath(args, "NodeNameToMetaVictims", "n3") } }),
  );
  const requests = { cpu: "4" };
  for (const i of [1, 2, 3]) await it.addPod(`weak${i}`, { requests, spec: { nodeName: `n${i}`, priority: i } });
  await it.schedule("strong", { requests, spec: { priority: 9 } });
  assert.deepEqual(["weak1", "weak2", "weak3"].filter((name) => it.said(name).includes("Preempted")), ["weak3"]);
});

Deno.test("a user's scheduler plugin sees each node's current extended resources", async () => {
  const gpu = "example.com/gpu";
  const seen = new Map<string, unknown>();
  await using it = await withPlugin(
    {
      filter: (_pod, { name, allocatable, requested }) => void seen.set(name, [allocatable[gpu], requested[gpu]]),
    } satisfies SchedulerPlugin,
  );
  await it.addNode("gpus", { allocatable: { [gpu]: "8" } });
  assert.equal(await it.schedule("first", { requests: { [gpu]: "3" } }), "gpus");
  assert.deepEqual([seen.get("gpus"), seen.get("n1")], [[8, 0], [undefined, undefined]]);
  await it.api.client.patch(nodes, { name: "n1" }, "merge", { status: { allocatable: { [gpu]: "2" } } });
  await it.schedule("second");
  assert.deepEqual([seen.get("gpus"), seen.get("n1")], [[8, 3], [2, 0]]);
});
