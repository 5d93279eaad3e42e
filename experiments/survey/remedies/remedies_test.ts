import assert from "node:assert/strict";
import { getPath } from "../../../api/json_value.ts";
import { node } from "../../../tests/kit/objects.ts";
import { hostLabel, zoneLabel } from "../../objects/shapes.ts";
import {
  app,
  type AppShape,
  budget,
  disk,
  disksInZones,
  fixture,
  service,
  withDisk,
  withOwnDisks,
} from "../testing.ts";
import {
  addPreStop,
  allowOneEviction,
  containerPatch,
  couldOverlap,
  newBudget,
  patchOf,
  restrictionsText,
  rollOneByOne,
  spread,
  spreadFields,
  whyStateful,
} from "./remedies.ts";

const workloadOf = async (shape: AppShape) => (await fixture([app(shape)])).workload;

Deno.test("a database's image or a writable host path suggests state, unlike an exporter or a read-only path", async () => {
  const mounting = (readOnly: boolean): AppShape => ({
    pod: { volumes: [{ name: "tmp", emptyDir: {} }, { name: "host", hostPath: { path: "/a" } }] },
    container: { volumeMounts: [{ name: "tmp", mountPath: "/tmp" }, { name: "host", mountPath: "/a", readOnly }] },
  });
  for (const shape of [{ container: { image: "redis" } }, mounting(false)]) {
    assert.ok(whyStateful(await workloadOf(shape)));
  }
  for (const shape of [{ container: { image: "redis-exporter" } }, mounting(true)]) {
    assert.equal(whyStateful(await workloadOf(shape)), undefined);
  }
});

Deno.test("a spread names and removes what pins a workload, and keeps a hard constraint hard", async () => {
  const hard = { topologyKey: hostLabel, whenUnsatisfiable: "DoNotSchedule" };
  const pod = { nodeSelector: { [hostLabel]: "n0" }, topologySpreadConstraints: [{ ...hard, maxSkew: 5 }] };
  const { workload, scene } = await fixture([app({ on: ["n0"], pod })]);
  assert.match(restrictionsText(workload), /its nodeSelector allow/);
  assert.partialDeepStrictEqual(spreadFields(workload, scene), {
    nodeSelector: { [hostLabel]: null },
    topologySpreadConstraints: [{ ...hard, maxSkew: 1, matchLabelKeys: ["pod-template-hash"] }],
  });
  const free = await workloadOf({});
  assert.deepEqual([restrictionsText(free), Object.keys(spreadFields(free, scene))], ["", [
    "topologySpreadConstraints",
  ]]);
});

Deno.test("a StatefulSet's new budget leaves the name to a Deployment that has it too", async () => {
  const { workload, scene } = await fixture();
  const both = [workload, await workloadOf({ kind: "StatefulSet" })];
  assert.deepEqual(both.map((each) => newBudget(each, scene).metadata?.name), ["web", "web-statefulset"]);
});

Deno.test("a new hook extends the grace period if it would take more than half", async () => {
  const workload = await workloadOf({});
  assert.doesNotMatch(JSON.stringify(addPreStop(workload, { port: 80 }, 15)), /GracePeriod/);
  assert.match(JSON.stringify(addPreStop(workload, { port: 80 }, 16)), /GracePeriodSeconds":46/);
});

Deno.test("the advice to spread asks only for what the constraints lack", async () => {
  async function adviceFor(changes: object, pod: AppShape["pod"] = {}): Promise<string> {
    const rule = { maxSkew: 1, whenUnsatisfiable: "ScheduleAnyway", labelSelector: { matchLabels: { app: "web" } } };
    const topologySpreadConstraints = [zoneLabel, hostLabel].map((topologyKey) => ({
      ...rule,
      topologyKey,
      ...changes,
    }));
    const { workload, scene } = await fixture([app({ pod: { ...pod, topologySpreadConstraints } })]);
    return spread(workload, scene).advice;
  }
  assert.match(await adviceFor({ maxSkew: 3 }), /with maxSkew 1/);
  assert.match(await adviceFor({ matchLabelKeys: ["apps.kubernetes.io/pod-index"] }), /^Remove .*pod-index from/);
  assert.match(await adviceFor({}, { nodeSelector: { [zoneLabel]: "a" } }), /^Keep .*nodeSelector allow several/);
  assert.match(await adviceFor({}), /^Keep .*DoNotSchedule/);
  assert.doesNotMatch(await adviceFor({ whenUnsatisfiable: "DoNotSchedule" }), /DoNotSchedule|maxSkew/);
});

Deno.test("a new strategy surges only without data, and replaces a percentage as a whole", async () => {
  const strategy = (maxUnavailable: number | string) => ({
    strategy: { rollingUpdate: { maxUnavailable, maxSurge: 2 } },
  });
  const volumes = [{ name: "tmp", emptyDir: {} }, ...withDisk.pod?.volumes ?? []];
  const cases: [AppShape, object][] = [[{ spec: strategy(2) }, { maxUnavailable: 0, maxSurge: 1 }], [{
    spec: strategy("100%"),
  }, { maxUnavailable: 0, maxSurge: 1, $patch: "replace" }], [{ spec: strategy("100%"), pod: { volumes } }, {
    maxUnavailable: 1,
    maxSurge: 2,
    $patch: "replace",
  }]];
  for (const [shape, expected] of cases) {
    assert.deepEqual(
      getPath(rollOneByOne(await workloadOf(shape)).patches[0], "spec", "strategy", "rollingUpdate"),
      expected,
    );
  }
});

Deno.test("a budget's patch removes minAvailable, and keeps a percentage one", async () => {
  const cases = [[{ minAvailable: 2 }, { minAvailable: null, maxUnavailable: 1 }], [{ maxUnavailable: "0%" }, {
    maxUnavailable: "1%",
  }]];
  for (const [spec, expected] of cases) {
    const { workload } = await fixture([app(), budget(spec)]);
    assert.deepEqual(workload.budgets.map((each) => getPath(allowOneEviction(each).patches[0], "spec")), [expected]);
  }
});

Deno.test("a patch extends a hook that sleeps, and leaves one that runs a command", async () => {
  for (
    const [preStop, count] of [[{ sleep: { seconds: 1 } }, 1], [{ exec: { command: Array.of("stop") } }, 0]] as const
  ) {
    const { advice, patches } = addPreStop(
      await workloadOf({ container: { lifecycle: { preStop } } }),
      { port: 80 },
      5,
    );
    assert.deepEqual([advice, patches.length], ["Let its preStop hook last 5 s.", count]);
  }
});

Deno.test("the advice to spread fits the workload's kind, its disk and the domains that it covers", async () => {
  const rule = { topologyKey: hostLabel, maxSkew: 1, whenUnsatisfiable: "DoNotSchedule", labelSelector: {} };
  const cases: [AppShape, RegExp][] = [
    [{}, /^Add topologySpreadConstraints over zones and nodes\.$/],
    [{ kind: "DaemonSet" }, /nodes in other zones/],
    [withDisk, /share a ReadWriteOnce claim/],
    [{ pod: { topologySpreadConstraints: [rule] } }, /cover zones and nodes/],
  ];
  for (const [shape, expected] of cases) {
    const { workload, scene } = await fixture([app(shape), disk()]);
    assert.match(spread(workload, scene).advice, expected);
  }
});

const ownRule = { maxSkew: 1, whenUnsatisfiable: "DoNotSchedule", labelSelector: { matchLabels: { app: "web" } } };
const overZones = { ...ownRule, topologyKey: zoneLabel };
const overNodes = { ...ownRule, topologyKey: hostLabel };

Deno.test("a patch names its namespace unless that is the default", async () => {
  const web = await workloadOf({});
  const metadata = { name: "web", namespace: "shop" };
  assert.deepEqual(patchOf(web, {}).metadata, { name: "web" });
  assert.deepEqual(patchOf({ ...web, object: { metadata } }, {}).metadata, metadata);
});

Deno.test("the pods of a database must not overlap, even with a sidecar and a Service", async () => {
  const containers = ["redis", "proxy"].map((name) => ({ name, image: name }));
  assert.equal(couldOverlap((await fixture([app({ pod: { containers } }), service()])).workload), false);
});

Deno.test("a StatefulSet's spread removes matchLabelKeys only from the constraint that has them", async () => {
  const topologySpreadConstraints = [overZones, { ...overNodes, matchLabelKeys: ["version"] }];
  const { workload, scene } = await fixture([app({ kind: "StatefulSet", pod: { topologySpreadConstraints } })]);
  assert.deepEqual(spreadFields(workload, scene), {
    topologySpreadConstraints: [overZones, { ...overNodes, matchLabelKeys: null }],
  });
});

Deno.test("the advice to spread names only the domains that exist, and notices one soft constraint", async () => {
  const zoneless = ["n0", "n1"].map((name) => ({ ...node(name), metadata: { name, labels: { [hostLabel]: name } } }));
  const cases = [
    [zoneless, [overNodes], /^Keep .* other nodes have room\.$/],
    [
      [],
      [overZones, { ...overNodes, whenUnsatisfiable: "ScheduleAnyway" }],
      /zones and nodes have room. With DoNotSchedule/,
    ],
  ] as const;
  for (const [nodes, rules, expected] of cases) {
    const { workload, scene } = await fixture([nodes, app({ pod: { topologySpreadConstraints: [...rules] } })]);
    assert.match(spread(workload, scene).advice, expected);
  }
});

Deno.test("restrictionsText() names a required affinity, and no mere preference", async () => {
  const term = { matchExpressions: [{ key: hostLabel, operator: "Exists" }] };
  const textOf = async (nodeAffinity: object) =>
    restrictionsText(await workloadOf({ pod: { affinity: { nodeAffinity } } }));
  assert.match(
    await textOf({ requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [term] } }),
    /nodeAffinity/,
  );
  assert.equal(
    await textOf({ preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, preference: term }] }),
    "",
  );
});

Deno.test("a container's patch goes into the list that has that container", async () => {
  const listOf = (...names: string[]) => names.map((name) => ({ name, image: "a" }));
  const { workload } = await fixture([app({ pod: { containers: listOf("a", "b"), initContainers: listOf("c") } })]);
  assert.deepEqual(
    listOf("b", "c").map((each) => getPath(containerPatch(workload, each, {}), "spec", "template", "spec")),
    [{ containers: [{ name: "b" }] }, { initContainers: [{ name: "c" }] }],
  );
});

Deno.test("the advice to spread does not ask to replace pods that their volumes keep in one zone", async () => {
  const topologySpreadConstraints = [overZones, { ...overNodes, whenUnsatisfiable: "ScheduleAnyway" }];
  const set = withOwnDisks(app({ kind: "StatefulSet", on: ["n0", "n0"], pod: { topologySpreadConstraints } }));
  const adviceWith = async (zones: string[]) => {
    const { workload, scene } = await fixture([set, disksInZones(zones)]);
    return spread(workload, scene).advice;
  };
  assert.match(await adviceWith(["a", "a"]), /^Keep its topologySpreadConstraints\. Its volumes are all in a,/);
  assert.match(await adviceWith([]), /replace its pods/);
});
