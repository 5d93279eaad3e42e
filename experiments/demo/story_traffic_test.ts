import { deepStrictEqual as equal } from "node:assert/strict";
import { nodes, pods } from "../../api/resources.ts";
import type { ApplicationTraffic } from "../engine/experiment_file/types.ts";
import { readiness, ScriptedCluster } from "../engine/run/testing.ts";
import { Narrator } from "./narrator.ts";
import { apiLabel, StoryTraffic } from "./story_traffic.ts";
import { accountOf } from "./testing.ts";

const web: ApplicationTraffic = {
  kind: "service",
  name: "service/web",
  target: "web",
  namespace: "default",
  line: 1,
  rate: 10,
  timeoutMs: 1_000,
  protocol: "http",
  port: undefined,
  host: undefined,
  path: undefined,
  keepAlive: false,
};

/** The Service `web` has the ready pod `a` on `n1`, which responds at once with `response.error`. */
async function storyStart() {
  const cluster = await ScriptedCluster.start();
  const { subject, view, time } = cluster;
  await cluster.put(nodes, "n1", {});
  await cluster.putService("web");
  await cluster.putEndpoints("web", [await cluster.putServer("a", "10.64.1.2")]);
  await cluster.put(pods, "a", readiness(true));
  const response = { pod: "a", error: "" };
  const client = { send: async () => ({ ...response }), close() {} };
  Object.assign(subject, { isSimulated: () => false, httpClient: () => client });
  await time.advance(5_000);
  const narrator = new Narrator();
  narrator.originMs = time.monotonic();
  const recorded: number[] = [];
  const traffic = new StoryTraffic({
    subject,
    view,
    narrator,
    recorder: { requests: (_, rows) => recorded.push(...rows.map(({ dueMs }) => dueMs)), event() {} },
    closed: new AbortController().signal,
  });
  async function pass(seconds: number): Promise<void> {
    for (let i = 0; i < seconds; i++) await time.advance(1_000).then(() => traffic.count());
  }
  function dispose(): void {
    traffic[Symbol.dispose]();
    cluster[Symbol.dispose]();
  }
  return { cluster, narrator, traffic, response, recorded, pass, [Symbol.dispose]: dispose };
}

Deno.test("a traffic that never succeeds is not counted, and is reported once after thirty seconds", async () => {
  using story = await storyStart();
  const { traffic, narrator, response, recorded, pass } = story;
  response.error = "refused";
  await using _ = await traffic.send(web);
  await pass(29);
  equal([traffic.hasBegun, traffic.uncounted, traffic.plotted.size, accountOf(narrator)], [false, ["web"], 0, []]);
  await pass(1);
  equal(traffic.hasBegun, true);
  await pass(1);
  equal([accountOf(narrator), recorded], [["noAnswer web refused"], []]);
  response.error = "";
  await pass(1);
  equal([traffic.uncounted, [...traffic.plotted], recorded.map((ms) => Math.ceil(ms / 1_000))], [[], ["web"], [32]]);
});

Deno.test("a traffic waits for up to ten seconds for pods of the application that are not ready", async () => {
  for (
    const [pod, phase, seconds] of [["b", "Pending", 10], ["b", "Failed", 1], ["kube-system/b", "Pending", 1]] as const
  ) {
    using story = await storyStart();
    await story.cluster.put(pods, pod, { status: { phase } });
    await using _ = await story.traffic.send(web);
    await story.pass(seconds - 1);
    equal(story.traffic.hasBegun, false);
    await story.pass(1);
    equal(story.traffic.hasBegun, true);
  }
});

Deno.test("a Service gets one traffic, whose rates leave with its pod's node, and whose plot lasts the step", async () => {
  using story = await storyStart();
  const { traffic, response, pass } = story;
  const rates = () => traffic.services().map(({ okRate, failureRate }) => [okRate, failureRate]);
  {
    await using _first = await traffic.send(web);
    await using _second = await traffic.send({ ...web, name: "again" });
    await pass(3);
    response.error = "refused";
    await pass(1);
    traffic.forgetRatesOn("n2");
    const { podRates, podFailureRates } = traffic.snapshot();
    equal([rates(), podRates, podFailureRates], [[[5, 5]], { a: 5 }, { a: 5 }]);
    equal(traffic.succeededWithin("web", { fromMs: 1_050, untilMs: 2_050 }), 10);
    traffic.forgetRatesOn("n1");
    equal(rates(), [[0, 0]]);
  }
  equal([rates(), [...traffic.plotted]], [[], ["web"]]);
  traffic.beginStep();
  equal(traffic.plotted.size, 0);
});

Deno.test("a reader's own traffic counts its first failures, and its plot ends with it", async () => {
  using story = await storyStart();
  story.response.error = "refused";
  {
    await using _ = await story.traffic.send(web, { isReadersOwn: true });
    await story.pass(1);
    equal([...story.traffic.plotted], ["web"]);
  }
  equal(story.traffic.plotted.size, 0);
});

Deno.test("the probe of the API has a plot only once a write has failed in the step", async () => {
  using story = await storyStart();
  const { traffic, pass, cluster } = story;
  traffic.startProbe();
  await pass(2);
  equal(traffic.plotted.size, 0);
  cluster.api.client.update = () => Promise.reject(new Error("down"));
  await pass(2);
  equal([...traffic.plotted], [apiLabel]);
  traffic.beginStep();
  equal(traffic.plotted.size, 0);
});
