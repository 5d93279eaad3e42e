import assert from "node:assert/strict";
import { parse } from "yaml";
import { zonedNodes } from "../../tests/kit/objects.ts";
import { readExperiment } from "../engine/experiment_file/read.ts";
import { requireSound } from "../engine/pipeline.ts";
import { groupsOf } from "../engine/plan/runs.ts";
import { unexplainedDiagnosis } from "./causes/unexplained.ts";
import type { Damage } from "./damage.ts";
import { type ExperimentFile, experimentFileOf, newFileName } from "./experiment_file.ts";
import { casesOf, type FindingOutage, sightingsOf } from "./findings.ts";
import { installation } from "./losses.ts";
import { obstacleOfMessage } from "./obstacles.ts";
import { outage } from "./report/testing.ts";
import {
  allDown,
  app,
  type AppShape,
  asManifests,
  autoscaler,
  budget,
  disk,
  examined,
  Fixture,
  fixture,
  ingress,
  lossOf,
  podNameLabel,
  quorum,
  service,
  withDisk,
} from "./testing.ts";

function fileOf(web: Fixture, damage: Damage, outage: FindingOutage | null = null): string {
  return experimentOf(web, damage, outage).text;
}

function experimentOf(web: Fixture, damage: Damage, outage: FindingOutage | null = null): Omit<ExperimentFile, "name"> {
  const weakness = {
    ...unexplainedDiagnosis(damage),
    cause: "unexplained",
    damage,
    blamed: damage.object,
    workload: web.workload,
  };
  return experimentFileOf(
    { weakness, loss: damage.evidence?.loss ?? installation, losses: [], outage, impact: null },
    web.input,
    7,
  );
}

Deno.test("chaos run accepts the file of every finding, and of every kind of loss", async () => {
  const objects = [
    zonedNodes(3),
    app({ cpu: 5 }),
    autoscaler(9),
    service({ internalTrafficPolicy: "Local" }),
    ingress("none", { number: 1 }),
    service({ selector: { app: "none" } }, "empty"),
    service({ selector: { [podNameLabel]: "db-0" } }, "primary"),
    service({ ports: [{ port: 1, targetPort: "none" }] }, "stray"),
    app({ ...quorum, name: "db", cpu: 0 }),
    app({ name: "broken", unready: 2, cpu: 0 }),
    app({ name: "bare", kind: "Pod", on: ["n2"] }),
    app({ name: "pg", kind: "Database", on: ["n2", "n2"] }),
    budget({ minAvailable: 2, selector: { matchLabels: { app: "pg" } } }),
  ];
  const { input, examination, options } = await examined(objects);
  const cases = casesOf(sightingsOf(examination, options.selection));
  assert.ok(cases.length > 12);
  const web = await fixture(objects);
  const losses = [
    lossOf("rollout"),
    lossOf("rollout", { workloads: [] }),
    lossOf("webhook"),
    lossOf("drain", { isInRollout: true }),
  ];
  const texts = [
    ...cases.map((each) => experimentFileOf(each, input, 1).text),
    ...losses.map((loss) => fileOf(web, web.damage("failed requests", { loss }))),
  ];
  const directory = await Deno.makeTempDir();
  try {
    await Deno.writeTextFile(
      `${directory}/dump.yaml`,
      JSON.stringify({ apiVersion: "v1", kind: "List", items: objects.flat() }),
    );
    for (const text of texts) {
      await assert.doesNotReject(async () => {
        const experiment = await readExperiment(text, `${directory}/finding.yaml`);
        await requireSound(experiment, groupsOf(experiment, ["virtual"]));
      }, text);
    }
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("experimentFileOf() expects what the damage breaks", async () => {
  const web = await fixture([app(), service()]);
  const expect = { failed: "0%" };
  assert.partialDeepStrictEqual(parse(fileOf(web, web.damage("down", allDown))), {
    seed: 7,
    traffic: [{ ready: 1 }],
    steps: [{ kill: "node/n0" }],
    expect,
  });
  assert.partialDeepStrictEqual(parse(fileOf(web, web.damage("too few", {}, { needs: 2 }))), {
    traffic: [{ ready: 2 }],
    expect,
  });
  assert.partialDeepStrictEqual(parse(fileOf(web, web.damage("several evicted"))), { traffic: [{ ready: 2 }], expect });
  assert.partialDeepStrictEqual(parse(fileOf(web, web.damage("short"))), {
    traffic: [{ ready: 2 }],
    expect: { outage: "10m" },
  });
  assert.partialDeepStrictEqual(parse(fileOf(web, web.damage("failed requests"))), {
    traffic: [{ service: "web" }],
    expect: { outage: "2m" },
  });
  assert.partialDeepStrictEqual(parse(fileOf(web, web.damage("failed requests", { loss: lossOf("rollout") }))), {
    steps: [{ restart: "deployment/web" }, { wait: "deployment/web" }],
    expect,
  });
});

Deno.test("experimentFileOf() places and follows the pods of manifests, and copies no private path", async () => {
  const web = await fixture([
    app({ container: { readinessProbe: { httpGet: { port: 80, path: "/?token=secret" } } } }),
    service(),
  ], asManifests);
  assert.partialDeepStrictEqual(parse(fileOf(web, web.damage("down", { ...allDown, loss: lossOf("zone") }))), {
    cluster: { place: { "deployment/web": "zone=a" } },
    steps: [{ kill: "zone-of/deployment/web" }],
  });
  assert.doesNotMatch(fileOf(web, web.damage("failed requests")), /secret|place:/);
});

Deno.test("newFileName() numbers a name that is taken", () => {
  const taken = new Set<string>();
  assert.deepEqual(["a/b", "a-b"].map((object) => newFileName({ object, cause: "no preStop" }, taken)), [
    "a-b-no-prestop.yaml",
    "a-b-no-prestop-2.yaml",
  ]);
});

Deno.test("a file says that it cannot show a finding whose obstacle is not restored from the dump", async () => {
  const web = await fixture([app(), budget()]);
  for (const kind of ["short", "not evicted"] as const) {
    const textWith = (message: string) =>
      fileOf(web, web.damage(kind, { obstacle: obstacleOfMessage(message) }, web.refusal("awaits replacement")));
    assert.match(textWith('serviceaccount "s" not found'), /cannot show this finding.*ServiceAccount/);
    assert.match(textWith('persistentvolumeclaim "v" is being deleted'), /cannot show this finding.*claim/);
    assert.match(textWith("1 node(s) exceed max volume count"), /cannot show this finding.*volumes/);
    assert.doesNotMatch(textWith("violates PodSecurity"), /cannot show/);
  }
});

Deno.test("a file says how it ends, and places the pods only if the finding depends on that", async () => {
  const web = await fixture([app(), budget()], asManifests);
  const fails = /^# .*This file fails until/;
  const cases: [Damage, RegExp, place?: string][] = [
    [web.damage("down", allDown), /cordons the other nodes/, "node/n0"],
    [web.damage("down"), fails],
    [web.damage("short", allDown), fails],
    [web.damage("down", { ...allDown, loss: lossOf("rollout") }), fails],
    [web.damage("several evicted", { loss: lossOf("upgrade", { waves: [["n0", "n1"]] }) }), fails, "node/n0,node/n1"],
    [web.damage("stuck"), fails],
    [web.damage("not evicted", {}, web.refusal("unknown")), fails],
    [web.damage("killed"), /no figure of a run measures it/],
    [web.damage("killed", { loss: lossOf("webhook") }), /With real containers/],
  ];
  for (const [damage, comment, place] of cases) {
    const text = fileOf(web, damage);
    assert.match(text, comment);
    assert.deepEqual(parse(text).cluster.place, place && { "deployment/web": place });
  }
  const single = await fixture([app({ on: ["n0"] })], asManifests);
  assert.equal(parse(fileOf(single, single.damage("down", allDown))).cluster.place, undefined);
});

Deno.test("a file expects a short gap only if the survey saw a longer one", async () => {
  const web = await fixture([app(), service()]);
  const expectations = [1_500, 1_501].map((gapMs) =>
    parse(fileOf(web, web.damage("down", allDown), outage({ gapMs }))).expect
  );
  assert.deepEqual(expectations, [{ failed: "0%" }, { gap: "1500ms" }]);
});

Deno.test("a file sends requests by the way that a local traffic policy applies to", async () => {
  const cases = [[{ internalTrafficPolicy: "Local" }, "nodes"], [{ type: "LoadBalancer" }, "load-balancer"], [{
    type: "NodePort",
  }, undefined]] as const;
  for (const [spec, via] of cases) {
    const web = await fixture([app(), service(spec)]);
    const { traffic, expect } = parse(
      fileOf(web, web.damage("failed requests", {}, { failure: "no local endpoints" })),
    );
    assert.deepEqual([traffic[0].via, expect], [via, via && { failed: "0%" }]);
  }
});

Deno.test("the file of a pod without a controller only drains its node", async () => {
  const web = await fixture([app({ kind: "Pod", on: ["n0"] })]);
  const text = fileOf(web, web.damage("down", allDown));
  assert.deepEqual(parse(text).steps, [{ drain: "node-of/pod/web-0", timeout: "2m" }]);
  assert.doesNotMatch(text, /expect:|cannot show/);
});

Deno.test("an experiment needs --virtual for a dump or modelled clients, and says why it cannot show a finding", async () => {
  const objects = [app(), service({ internalTrafficPolicy: "Local" })];
  const running = await fixture(objects);
  const installed = await fixture(objects, asManifests);
  const cases: [Fixture, Damage, isVirtual: boolean, whyNotShown?: string][] = [
    [running, running.damage("down"), true],
    [installed, installed.damage("failed requests", {}, { failure: "no local endpoints" }), true],
    [installed, installed.damage("not evicted", { before: 1 }, installed.refusal("unknown")), false],
    [installed, installed.damage("killed"), false, "no figure of a run measures it"],
  ];
  for (const [web, damage, isVirtual, whyNotShown] of cases) {
    const file = experimentOf(web, damage);
    assert.deepEqual([file.isVirtual, file.whyNotShown], [isVirtual, whyNotShown]);
  }
});

Deno.test("a file scales only a workload that has a controller in a run", async () => {
  for (const [kind, scales] of [["Deployment", true], ["Database", false]] as const) {
    const web = await fixture([app({ kind }), autoscaler(3)]);
    assert.equal(/- scale:/.test(fileOf(web, web.damage("short", { loss: lossOf("scale") }))), scales);
    assert.match(fileOf(web, web.damage("short")), /kill: node\/n0/);
  }
});

Deno.test("the file of a blocked drain samples the workload only if all its pods are ready", async () => {
  const web = await fixture([app(), budget()]);
  for (const [before, traffic] of [[2, [{ workload: "deployment/web" }]], [1, []]] as const) {
    assert.deepEqual(
      parse(fileOf(web, web.damage("not evicted", { before }, web.refusal("unknown")))).traffic,
      traffic,
    );
  }
});

Deno.test("the file of a workload that does not start moves it only if it has a disk", async () => {
  const cases: [AppShape, boolean][] = [[withDisk, true], [{}, false]];
  for (const [shape, moves] of cases) {
    const web = await fixture([app(shape), disk()]);
    assert.equal(/delete: pod-of/.test(fileOf(web, web.damage("not started", { loss: installation }))), moves);
  }
});
