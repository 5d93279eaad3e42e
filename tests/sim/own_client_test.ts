import assert from "node:assert/strict";
import type { KubeObject } from "../../api/meta.ts";
import { deployments } from "../../api/resources.ts";
import type { RestClient } from "../../client/mod.ts";
import { experimentHtml } from "../../experiments/engine/report/html.ts";
import { deployment } from "../kit/objects.ts";
import { dial, found, run, steady, trafficOf } from "./scripted_client.ts";

Deno.test("a client's ok line with too many words counts, a lost ID has one row, and Go's units are no servers", async () => {
  const outcome = await run({
    tick: (
      n,
    ) => [n >= 21 && n <= 25 ? `ok ${n} db-1 after retry` : `ok ${n} ${800 + n % 2}µs`, ...n === 30 ? ["ok 21"] : []],
    readBack: (ticks) => found(ticks).toSpliced(20, 5),
  });
  assert.equal(trafficOf(outcome).lost, 5);
  assert.deepEqual(outcome.recording.traffic[0]?.lostWrites?.map(({ lostId }) => lostId), [
    "21",
    "22",
    "23",
    "24",
    "25",
  ]);
  assert.equal(outcome.report.runs[0]?.twoWriters, undefined);
  assert.match(outcome.report.caveats.join(), /5 lines \(the first is "ok 21 db-1 after retry"\)/);
});

Deno.test("a client's line that resembles the protocol and is not understood makes lost unknown", async () => {
  const outcome = await run({ ...steady, tick: (n) => [n === 30 ? "ok: 30" : `ok ${n}`, "# still here"] });
  assert.equal(trafficOf(outcome).lost, null);
  assert.match(
    outcome.report.runs[0]?.problems[0] ?? "",
    /^c: lost is unknown, because it printed 1 line \("ok: 30"\) .*ID"$/,
  );
});

Deno.test("only what a client reads back after SIGTERM counts, and IDs that it never wrote get a caveat", async () => {
  const outcome = await run(
    { tick: (n) => [`ok ${n}`, `has ${n}`], readBack: () => ["has 1", "has w:2", "has w:3"] },
    { steps: [{ sleep: "1s" }] },
  );
  const { lost, client } = trafficOf(outcome);
  // The last tick before SIGTERM lies within the accuracy of the stamps.
  assert.ok(
    lost !== null && client !== undefined && client.acknowledged - lost <= 3 && lost < client.acknowledged,
    `${lost}`,
  );
  assert.match(outcome.report.caveats.join(), /"has" before it was asked to.*2 IDs .* such as "w:2"/);
});

Deno.test("a client that falls silent is in an outage that has not ended, and the run says that it waits for it", async () => {
  const outcome = await run({ tick: (n) => n <= 40 ? [`ok ${n}`] : [], readBack: () => found(40) }, {
    steps: [{ sleep: "3s" }],
    expect: { outage: "1h", failed: "20%", lost: 0 },
  });
  const verdicts = Object.fromEntries(outcome.report.expectations.map(({ figure, verdict }) => [figure, verdict]));
  assert.deepEqual(verdicts, { outage: "red", failed: "inconclusive", lost: "green" });
  const { outageMs, gapMs } = trafficOf(outcome);
  assert.ok(outageMs > 60_000 && Math.abs(outageMs - gapMs) < 200, `${outageMs} and ${gapMs}`);
  assert.match(outcome.waits[0] ?? "", /^c to succeed, for up to \d+ s more: no operation for \d+ s$/);
});

Deno.test("a client's write that hangs is an outage of that length, whether it then fails or succeeds", async () => {
  const tick = (n: number) => n > 40 && n < 70 || n > 100 && n < 115 ? [] : [n === 115 ? "unknown 115" : `ok ${n}`];
  const outcome = await run({ ...steady, tick }, { steps: [{ sleep: "12s" }, { settle: "1s" }] });
  const { outages, hasRecovered } = trafficOf(outcome);
  assert.deepEqual(outages.map(({ durationMs, failed }) => [Math.round(durationMs / 500) / 2, failed]), [[3, 0], [
    1.5,
    1,
  ]]);
  assert.ok(hasRecovered);
});

Deno.test("a live timeline says how long a fault and its healing took, and a failed step keeps its hint", async () => {
  const steps = [{ partition: "worker-2", for: "2s" }, { "slow-disk": "sauropod.dev/client=true", by: "1s" }];
  const { text, report } = await run(steady, { steps }, {
    replace: ({ changeFaults, platform }) => ({
      system: "live",
      async changeFaults(change) {
        if (change !== null) await platform.timers.sleep(700);
        return await changeFaults(change);
      },
    }),
  });
  assert.match(text, /fault .*; taking effect took up to 7\d\d ms/);
  assert.match(text, /healed .*for 2s; healing took up to 7\d\d ms/);
  assert.match(report.runs[0]?.problems[0] ?? "", /has no disk of its own \(name a component/);
});

const createWeb = (client: RestClient) => client.create(deployments, inNamespace("default", deployment("web")));

function inNamespace<T extends KubeObject>(namespace: string, object: T): T {
  return { ...object, metadata: { ...object.metadata, namespace } };
}

Deno.test("an exec step that the API refuses says why, and not how the WebSocket failed", async () => {
  const http = { webSocket: () => Promise.reject(new Error("Cannot open wss://a")), [Symbol.dispose]() {} };
  async function problemAfter(...steps: object[]): Promise<string> {
    const { report } = await run(steady, {
      traffic: [],
      expect: {},
      steps: [{ wait: "deployment/web" }, ...steps, { exec: "deployment/web", command: "true" }],
    }, {
      prepare: createWeb,
      replace: () => ({
        dial,
        access: {
          kubeconfig: "",
          connect: () => http,
          environment: () => ({}),
          runIfKilled: () => new AsyncDisposableStack(),
        },
        transport: async () => Response.json({ message: "error dialing backend" }, { status: 502 }),
      }),
    });
    return report.runs[0]?.problems[0] ?? "";
  }
  assert.match(await problemAfter(), /in pod\/web-\S+: the API responds with 502: error dialing backend$/);
  assert.match(await problemAfter({ kill: "worker-1,worker-2", for: "1s" }), /its node worker-\d lost power/);
});

Deno.test("a wait step does not believe a workload's status that counts a pod which is gone", async () => {
  const steps = [
    { wait: "deployment/web" },
    { pause: "controller-manager" },
    { delete: "pod-of/deployment/web" },
    { wait: "deployment/web", timeout: "5s" },
  ];
  const { report } = await run(steady, { traffic: [], expect: {}, steps }, { prepare: createWeb });
  assert.match(report.runs[0]?.problems[0] ?? "", /deployment\/web is not ready after 5s/);
});

Deno.test("a run with a client waits for the cluster's DNS, and says so", async () => {
  const { report, waits } = await run(steady, {}, {
    prepare: (client) => client.create(deployments, inNamespace("kube-system", deployment("coredns"))),
  });
  assert.equal(waits[0], "service/kube-system/kube-dns to be ready: it does not exist");
  assert.match(report.runs[0]?.problems[0] ?? "", /^nothing was measured: service\/kube-system\/kube-dns/);
});

Deno.test("a client's duplicates are reported, and so are refused writes that are there and were not sent again", async () => {
  const outcome = await run({
    tick: (n) => n === 1 ? ["ok 1", "has 1", "fail a", "fail b", "fail c", "unknown c", "fail 2"] : [`ok ${n}`],
    readBack: (ticks) => [...found(ticks), "has 5", "has 5", "has 6", "has a", "has c"],
  });
  const { duplicates, refusedButPresent } = trafficOf(outcome).client ?? {};
  assert.deepEqual([duplicates, refusedButPresent, outcome.report.verdict], [2, 1, "green"]);
  assert.match(outcome.text, /2 of its writes more than once.*\n.*1 of its refused writes, such as "a"/);
});

Deno.test("check: registers judges a client's reads, and the page draws a violation", async () => {
  async function reportWith(line: string, check: object = { check: "registers" }) {
    const tick = (
      n: number,
    ) => [`write k <${n}> ${n}.01 ${n}.02 ok`, n === 30 ? line : `read k <${n}> ${n}.03 ${n}.04`];
    const fields = {
      traffic: [{ pod: { image: "a" }, ...check }],
      expect: "check" in check ? { linearizable: true } : {},
    };
    const { report } = await run({ tick, readBack: () => [] }, fields);
    return { report, answer: [report.verdict, report.runs[0]?.linearizable] };
  }
  const staleRead = "read k <29> 30.03 30.04";
  assert.deepEqual((await reportWith("fail read timeout")).answer, ["green", true]);
  assert.deepEqual((await reportWith("write k <1> 30.03 30.04 ok")).answer, ["inconclusive", null]);
  assert.deepEqual((await reportWith("read k 30.03 30.04")).answer, ["red", null]);
  assert.equal((await reportWith(staleRead, {})).report.runs[0]?.traffic[0]?.client?.hasOperations, false);
  const { report, answer } = await reportWith(staleRead);
  assert.deepEqual(answer, ["red", false]);
  assert.match(experimentHtml(report), /write &lt;30&gt; ok.*get = &lt;29&gt;/s);
});

Deno.test("the report shows which server acknowledged a client's writes, and when that changed", async () => {
  const { report, recording } = await run({
    tick: (n) => [`ok ${n} ${n < 40 ? "db-0" : "pg://app:hunter2@db-1"}`],
    readBack: (ticks) => found(ticks).toSpliced(36, 3),
  });
  const events = report.runs[0]?.timeline.filter(({ event }) => /last lost write|server changed/.test(event));
  assert.deepEqual(events?.slice(1).map(({ cause }) => cause), [
    "pg://redacted@db-1 acknowledges its writes, after db-0",
  ]);
  assert.doesNotMatch(experimentHtml(report) + JSON.stringify(recording.traffic), /hunter2/);
  assert.match(experimentHtml(report), /data-plot="[^"]*db-0 \(3 lost\)[^"]*db-1&quot;/);
});
