import { deepStrictEqual as deepEqual, match, ok, strictEqual as equal } from "node:assert/strict";
import type { PodStatus } from "../api/gen/types.ts";
import type { KubeObject } from "../api/meta.ts";
import { defaultFeatures } from "../api/versions/mod.ts";
import type { RestClient } from "../client/mod.ts";
import { createWorld } from "../platform/sim/mod.ts";
import { timingsOf } from "./kubelet.ts";
import { kubeletMetrics } from "./metrics.ts";
import { NodeAgent, type PodObject } from "./node_agent.ts";
import { HollowRuntime } from "./runtime/hollow.ts";
import { createSimulatedVolumes } from "./volumes/simulated.ts";

function podOf(name: string, spec: object = {}, more: object = {}): PodObject {
  const metadata = { name, namespace: "n", uid: name, resourceVersion: "1" };
  return { metadata, spec: { nodeName: "node", containers: [{ name: "c", image: "i" }], ...spec }, ...more };
}

/** A node agent whose API takes everything, and remembers it as text. */
function setUp() {
  const world = createWorld({ seed: 1 });
  const { platform } = world.host("node");
  const calls: string[] = [];
  const record = (verb: string) => async (info: { resource: string }, ...rest: unknown[]) => {
    calls.push(`${verb} ${info.resource} ${JSON.stringify(rest)}`);
    if (verb !== "patch" || info.resource !== "pods") return rest[0] as KubeObject;
    const [{ name }, , { status }] = rest as [{ name: string }, string, { status: PodStatus }];
    const pod = agent.findPod("n", name);
    const byType = new Map(
      [...pod?.status?.conditions ?? [], ...status.conditions ?? []].map((each) => [each.type, each]),
    );
    return { ...pod, status: { ...pod?.status, ...status, conditions: [...byType.values()] } };
  };
  const client = {
    create: record("create"),
    patch: record("patch"),
    delete: record("delete"),
  } as unknown as RestClient;
  const runtime = new HollowRuntime({ podCidr: "10.0.0.0/24", nodeAddress: "10.1.0.1", startDelayMs: 1 }, platform);
  const capacity = { cpu: "4", memory: "4Gi", pods: "110" };
  const info = {} as ConstructorParameters<typeof NodeAgent>[0]["node"]["info"];
  const agent: NodeAgent = new NodeAgent({
    features: defaultFeatures,
    node: {
      name: "node",
      address: "10.1.0.1",
      port: 1,
      labels: {},
      capacity,
      allocatable: capacity,
      podCidr: "",
      info,
    },
    statusManager: { heartbeatMs: 10_000, leaseDurationMs: 40_000 },
    timings: timingsOf({ heartbeatMs: 10_000, monitorGraceMs: 50_000 }),
    clusterDomain: "cluster.local",
    seccompDirectory: "",
    eviction: null,
  }, {
    ...platform,
    client,
    metrics: kubeletMetrics(platform.metrics, () => []),
    runtime,
    handlers: null,
    volumes: createSimulatedVolumes(client),
    files: null,
    observe: () => Promise.resolve(new Map()),
    space: null,
    services: () => [],
  });
  const pass = (ms: number) => world.complete(platform.timers.sleep(ms), 600_000);
  return { agent, runtime, calls, pass };
}

Deno.test("a pod that was stored past validation keeps no other pod from running, and can be deleted", async () => {
  const { agent, calls, pass } = setUp();
  const containers = [{ name: "c", image: "i", resources: { requests: { cpu: "much" } } }];
  const bad = [
    podOf("new", { containers }),
    podOf("running", { containers }, { status: { phase: "Running", podIP: "10.0.0.9" } }),
    podOf("shapeless", { containers: 7 }),
  ];
  for (const pod of [...bad, podOf("good")]) agent.podChanged(pod);
  await pass(5_000);
  equal(agent.findPod("n", "good")?.status?.phase, "Running");
  for (const { metadata } of bad) {
    ok(calls.some((call) => /^create events.*"Warning"/.test(call) && call.includes(`"uid":"${metadata?.uid}"`)));
  }
  const deletionTimestamp = "2026-01-01T00:00:00Z";
  for (const pod of bad) agent.podChanged({ ...pod, metadata: { ...pod.metadata, deletionTimestamp } });
  await pass(60_000);
  const deleted = calls.flatMap((call) => /^delete pods \["(\w+)"/.exec(call)?.[1] ?? []);
  deepEqual(deleted.sort(), ["new", "running", "shapeless"]);
  agent.stop();
});

Deno.test("an effect that keeps failing is tried again with back-off, and an Event says why", async () => {
  const { agent, runtime, calls, pass } = setUp();
  let tries = 0;
  runtime.stopPodSandbox = () => {
    if (++tries > 100) agent.stop(); // it spins
    return Promise.reject(new Error("the disk is on fire"));
  };
  agent.podChanged(podOf("short", { activeDeadlineSeconds: 1, terminationGracePeriodSeconds: 0 }));
  await pass(120_000);
  ok(tries >= 5 && tries < 30, `${tries} tries`);
  match(calls.join("\n"), /FailedSync.*the disk is on fire|the disk is on fire.*FailedSync/);
  agent.stop();
});

Deno.test("an evicted pod loses its containers and keeps its status; another failed pod keeps both", async () => {
  const { agent, runtime, pass } = setUp();
  const containers = ["a", "b"].map((name) => ({ name, image: "i" }));
  const reasons = ["Evicted", "DeadlineExceeded"];
  for (const reason of reasons) agent.podChanged(podOf(reason, { containers }));
  await pass(5_000);
  for (const reason of reasons) {
    const pod = agent.findPod("n", reason);
    agent.podChanged({ ...pod, status: { ...pod?.status, phase: "Failed", reason } });
  }
  await pass(60_000);
  for (const reason of reasons) {
    const status = agent.findPod("n", reason)?.status;
    equal(status?.reason, reason);
    deepEqual(status?.containerStatuses?.map(({ state }) => state?.terminated?.containerID !== undefined), [
      true,
      true,
    ]);
    equal((await runtime.listContainers(reason)).length, reason === "Evicted" ? 0 : 2, reason);
  }
  agent.stop();
});
