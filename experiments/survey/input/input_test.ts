import assert from "node:assert/strict";
import { getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { objectOf } from "../../../tests/kit/objects.ts";
import {
  app,
  autoscaler,
  budget,
  clusterOf,
  disk,
  inputOf,
  manifestInputOf,
  service,
  updateInputOf,
  webhook,
} from "../testing.ts";
import { experimentInputOf, type ReadInput } from "./experiment_input.ts";

Deno.test("manifests are judged at their autoscaler's minimum, and the kinds that are not applied are named", async () => {
  const input = await manifestInputOf([app(), autoscaler(3), webhook(), objectOf("a.example/v1", "Database", "a")]);
  assert.deepEqual([input.application.workloads[0]?.replicas, ...input.rescaled], [1, "deployment/web"]);
  assert.deepEqual(input.skippedKinds, ["ValidatingWebhookConfiguration", "Database"]);
  assert.deepEqual([input.isRunning, input.hasRealNodes, input.knowsBudgets], [false, false, true]);
});

Deno.test("a dump knows its budgets only if it has one, and one without pods is installed", async () => {
  assert.partialDeepStrictEqual(await inputOf([app()]), { isRunning: true, knowsBudgets: false });
  assert.ok((await inputOf([app(), budget()])).knowsBudgets);
  const { isRunning, cluster } = await inputOf(app().slice(0, 1));
  assert.deepEqual([isRunning, cluster.restored.length, cluster.objects.length], [false, 3, 1]);
});

Deno.test("only claims for one node get the default disks", async () => {
  const hasDisks = async (claims: object[]) =>
    (await manifestInputOf([app(), claims])).cluster.objects.some(({ object }) => object.kind === "StorageClass");
  assert.deepEqual([await hasDisks(disk()), await hasDisks(disk("ReadWriteMany")), await hasDisks([])], [
    true,
    false,
    false,
  ]);
});

Deno.test("only the clients of a headless Service avoid the unready pods that it publishes", async () => {
  const spec = { publishNotReadyAddresses: true };
  const { application } = await manifestInputOf([
    app(),
    service(spec),
    service({ ...spec, clusterIP: "None" }, "peers"),
  ]);
  assert.deepEqual(application.services.map((each) => each.publishesUnready), [true, false]);
});

Deno.test("an unclear quorum annotation is refused with its place", async () => {
  await assert.rejects(
    manifestInputOf([app({ annotations: { "sauropod.dev/quorum": "maybe" } })]),
    /app.yaml, line 1: deployment\/web/,
  );
});

Deno.test("an experiment gets a copy only of what it cannot read again or must not publish", async () => {
  const { plain } = await inputOf([app()]);
  const common = {
    paths: [],
    read: { objects: [], assumptions: [] },
    plain,
    fields: {},
    pathOf: (path: string) => `../${path}`,
  };
  const piped = "piped-manifests.yaml";
  const rendered = "rendered-manifests.yaml";
  const listed = "input/cluster.yaml";
  const cases: [Partial<ReadInput>, fields: object, copies: string[]][] = [
    [{ paths: ["-", "a", "pipe"], streams: new Set(["pipe"]) }, { manifests: ["../a", piped] }, [piped]],
    [
      { options: { set: ["a=1"], values: ["v"], namespace: "n" } },
      { set: ["a=1"], values: ["../v"], namespace: "n" },
      [],
    ],
    [{ paths: ["a"], options: { set: ["a=1", "b=secret"] } }, { manifests: [rendered] }, [rendered]],
    [{ paths: ["a"], options: { values: ["v", "-"] } }, { manifests: [rendered] }, [rendered]],
    [{ source: { file: "dump" } }, { from: "../dump" }, []],
    [{ source: { kubeconfig: "config" } }, { from: listed }, [listed]],
  ];
  for (const [given, ...expected] of cases) {
    const { clusterFields, files } = experimentInputOf({ ...common, ...given }, []);
    assert.deepEqual([clusterFields, Object.keys(files)], expected);
  }
});

Deno.test("a listed cluster knows its budgets unless their list was refused", async () => {
  const dump = await clusterOf([app()]);
  for (const [resource, expected] of [["ingresses", true], ["poddisruptionbudgets", false]] as const) {
    const input = await inputOf([], { dump: { ...dump, isListed: true, gaps: [{ resource, text: "Forbidden." }] } });
    assert.equal(input.knowsBudgets, expected);
  }
});

Deno.test("the objects of a cluster are judged only without manifests, even if it has no pods", async () => {
  const running = await inputOf([app()]);
  assert.deepEqual(running.own, running.given);
  const { own, cluster } = await updateInputOf(app({ name: "old" }).slice(0, 1), [app()]);
  for (const list of [own, cluster.objects]) assert.deepEqual(list.map(({ object }) => object.metadata?.name), ["web"]);
});

Deno.test("the assumptions name a workload without a rollout, and an autoscaler's minimum", async () => {
  const scaler = autoscaler(5);
  Object.assign(getPath(scaler, "spec") ?? {}, { minReplicas: 3 });
  const { cluster } = await manifestInputOf([
    app({ spec: { replicas: 4 } }),
    scaler,
    app({ name: "paused", spec: { paused: true } }),
  ]);
  for (const [text, name] of [["No rollout", "deployment/paused"], ["judged with 3", "deployment/web"]] as const) {
    assert.deepEqual(cluster.assumptions.filter(({ assumed }) => assumed.includes(text)).map(({ object }) => object), [
      name,
    ]);
  }
});

Deno.test("a hook that Helm deletes on success is not judged, and does not replace the object of its name", async () => {
  const hook = (policy: string, [object = {}]: KubeObject[]) => {
    const annotations = { "helm.sh/hook": "pre-install", "helm.sh/hook-delete-policy": policy };
    return { ...object, metadata: { ...object.metadata, annotations } };
  };
  const input = await manifestInputOf([
    app(),
    hook("hook-succeeded", app({ spec: { replicas: 5 } })),
    hook("before-hook-creation, Hook-Succeeded", app({ name: "warm-up", kind: "DaemonSet" })),
    hook("hook-succeeded", [budget()]),
    hook("hook-failed", app({ name: "lasting" })),
  ]);
  const { workloads, budgets } = input.application;
  assert.deepEqual(workloads.map(({ name, replicas }) => [name, replicas]), [["deployment/web", 2], [
    "deployment/lasting",
    2,
  ]]);
  assert.deepEqual(budgets, []);
  assert.ok(
    input.cluster.assumptions.some(({ object, assumed }) =>
      object === "daemonset/warm-up" && /Helm deletes/.test(assumed)
    ),
  );
});

Deno.test("a listed cluster knows its budgets, unless they are among the kinds that it could not read", async () => {
  const dump = await clusterOf([app()]);
  for (const [unread, expected] of [[[], true], [["services", "poddisruptionbudgets"], false]] as const) {
    const gaps = unread.map((resource) => ({ resource, text: "" }));
    assert.deepEqual((await inputOf([], { dump: { ...dump, isListed: true, gaps } })).knowsBudgets, expected);
  }
});
