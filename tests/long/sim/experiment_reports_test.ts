import assert from "node:assert/strict";
import { experimentHtml } from "../../../experiments/engine/report/html.ts";
import { experimentJunit } from "../../../experiments/engine/report/junit.ts";
import { experimentText } from "../../../experiments/engine/report/text.ts";
import { escapeHtml } from "../../../experiments/report/page.ts";
import { run } from "../../sim/virtual_experiment.ts";

const testdata = "../tests/sim/testdata/";
const small = { controlPlanes: 1, workers: 3, timers: "upstream", manifests: ["hello.yaml"] };

Deno.test("an experiment whose fault misses the application is inconclusive, and says why beside its verdict", async () => {
  const report = await run({
    cluster: { ...small, manifests: [`${testdata}primary.yaml`] },
    traffic: [{ service: "db" }],
    steps: [{ sleep: "1s" }],
    vary: {
      "steps.0": [
        { "slow-disk": "worker-2", by: "5ms" },
        { starve: "worker-2" },
        { partition: ["worker-1", "worker-2"] },
        { kill: "worker-3" },
        { kill: "scheduler" },
      ],
    },
    expect: { failed: "0%" },
  });
  assert.deepEqual([report.verdict, report.green], ["inconclusive", false]);
  assert.deepEqual(report.expectations.map(({ verdict, caveats }) => `${verdict}: ${caveats.join()}`), [
    "inconclusive: slow-disk worker-2: The disks of the pods on worker-2 are not affected.",
    "inconclusive: starve worker-2: The simulated pods on worker-2 are not slowed.",
    "inconclusive: partition worker-1 worker-2: The requests came from outside the nodes, and so did not cross " +
    "between the sides. Traffic from one side to the other was not measured.",
    "inconclusive: kill worker-3: It hit no pod behind service/db.",
    "green: kill scheduler: It hit components of the cluster, and no pod behind service/db.",
  ]);
  assert.match(experimentText(report), /^unsure .*^caveat .*are not slowed.*^Verdict: inconclusive/ms);
  assert.match(experimentHtml(report), /inconclusive<\/span><\/h1>.*are not slowed.*<table/s);
  const junit = experimentJunit(report);
  assert.match(junit, /failures="4".*<failure message="inconclusive: [^>]*>[^<]*are not slowed/s);
  assert.doesNotMatch(junit, / time=|classname="(run|expect)"/);
});

Deno.test("targets, waits and the timeline follow the Endpoints of a Service without a selector", async () => {
  const { runs: [result] } = await run({
    cluster: { ...small, manifests: [`${testdata}primary.yaml`] },
    traffic: [{ service: "db" }],
    steps: [
      { kill: "node-of/service/db", for: "2s" },
      { wait: "service/db" },
      { partition: "pod-of/service/db", for: "1s" },
      { apply: `${testdata}no_primary.yaml` },
      { sleep: "1s" },
      { wait: "service/db", timeout: "2s" },
    ],
  });
  const causes = (name: string) => result?.timeline.filter(({ event }) => event === name).map(({ cause }) => cause);
  assert.deepEqual(causes("fault"), ["worker-2 is off", "pod/default/primary <-> all others cut"]);
  assert.deepEqual(causes("affected"), ["a pod of the cluster's DNS, on worker-2"]);
  assert.deepEqual(causes("started"), ["container main, restart 1, after its node lost power"]);
  assert.deepEqual(causes("endpoints removed"), ["its endpoints were rewritten without primary; 0 ready"]);
  assert.match(result?.problems.join() ?? "", /^line \d+: wait service\/db: service\/db is not ready after 2s$/);
  assert.ok((result?.traffic[0]?.outages[0]?.durationMs ?? 0) > 2_000);
});

Deno.test("heal, resume, taint and uncordon mean by their words what the earlier step meant, although it has moved", async () => {
  const report = await run({
    cluster: { ...small, controlPlanes: 3, timers: "fast" },
    traffic: [{ service: "hello" }],
    steps: [
      { partition: "node-of/deploy/hello" },
      { wait: "deploy/hello" },
      { taint: "node-of/deploy/hello", with: "a=b:PreferNoSchedule" },
      { heal: "node-of/deployment/default/hello" },
      { wait: "node/worker-1" },
      { drain: "node-of/service/hello" },
      { wait: "deploy/hello" },
      { uncordon: "node-of/svc/hello" },
      { pause: "leader" },
      { sleep: "2s" },
      { resume: "leader" },
    ],
  });
  const { timeline = [], problems } = report.runs[0] ?? {};
  const objects = (name: string) => timeline.filter(({ event }) => event === name).map(({ object }) => object);
  const [taint, drain, uncordon] = timeline.filter(({ event }) => event === "step").map(({ cause }) => cause);
  assert.deepEqual([problems, objects("healed")], [[], objects("fault")]);
  assert.deepEqual([taint, uncordon], ["a:PreferNoSchedule on worker-1", drain]);
  assert.deepEqual([report.verdict, report.green], ["no expectations", true]);
  const html = experimentHtml(report);
  assert.doesNotMatch(html + experimentText(report), /green/);
  for (const { kind, text } of report.runs[0]?.steps ?? []) {
    assert.equal(
      html.includes(escapeHtml(`"label":${JSON.stringify(text)}`)),
      kind !== "wait" && kind !== "sleep",
      text,
    );
  }
});

Deno.test("the clients of a headless Service cache its addresses for the TTL, and those with affinity are many", async () => {
  const { runs: [result], notes } = await run({
    cluster: { ...small, manifests: ["hello.yaml", `${testdata}service_kinds.yaml`] },
    traffic: ["hello", "headless", "sticky"].map((service) => ({ service, rate: "200rps" })),
    steps: [{ partition: "node-of/deploy/hello", for: "4s" }, { sleep: "5s" }, { delete: "pod-of/service/hello" }],
  });
  const [plain, headless, sticky] = result?.traffic.map(({ outages }) => outages) ?? [];
  const faultAtMs = result?.timeline.find(({ event }) => event === "fault")?.atMs ?? NaN;
  assert.ok(result?.traffic.every(({ outages }) => (outages[0]?.startMs ?? NaN) >= faultAtMs));
  const { failed = 0, requests = 1 } = sticky?.[0] ?? {};
  assert.ok(Math.abs(failed / requests - 1 / 3) < 0.1, `${failed} of ${requests}`);
  assert.ok((plain?.[1]?.durationMs ?? Infinity) < 500, JSON.stringify(plain));
  const staleMs = headless?.[1]?.durationMs ?? 0;
  assert.ok(staleMs > 4_000 && staleMs < 5_500, JSON.stringify(headless));
  assert.match(
    notes.join("\n"),
    /service\/sticky has internalTrafficPolicy: Local, which was not measured.*TTL of 5s/s,
  );
});

Deno.test("a report says for how long a zone split kept the other zones from a Service that the outside still reached", async () => {
  const { caveats, variants } = await run({
    cluster: { workers: 3, zones: 3, timers: "upstream", manifests: [`${testdata}one_pod.yaml`] },
    traffic: [{ service: "db" }],
    steps: [{ partition: ["zone=zone-b", "zone=zone-a,zone=zone-c"], for: "12s" }],
  });
  assert.equal(variants[0]?.traffic[0]?.failed, 0);
  assert.match(caveats.join(), /For 12\.0 s, a partition lay between worker-1, worker-3 and every ready endpoint/);
});
