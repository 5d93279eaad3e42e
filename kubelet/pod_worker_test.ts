import { deepStrictEqual as deepEqual, ok, strictEqual as equal } from "node:assert/strict";
import { findCondition } from "../api/conditions.ts";
import type { FieldError } from "../api/field_errors.ts";
import { allContainers } from "../api/pods.ts";
import { validatePodStatusUpdate } from "../api/rules/pod_status.ts";
import type { RuleContext } from "../api/rules/types.ts";
import { defaultFeatures } from "../api/versions/mod.ts";
import { podHandlers } from "./pod_handlers.ts";
import { podOf, TestNode } from "./testing.ts";

const initContainers = [
  { name: "first", image: "i" },
  {
    name: "sidecar",
    image: "i",
    restartPolicy: "Always",
    startupProbe: { tcpSocket: { port: 1 }, periodSeconds: 1, failureThreshold: 99 },
  },
  { name: "last", image: "i" },
];

function recordStarts(node: TestNode): string[] {
  const starts: string[] = [];
  node.runtime.onStart = ({ name, attempt }) => starts.push(`${name}/${attempt}`);
  return starts;
}

function eventCount({ calls }: TestNode, reason: string): number {
  return calls.filter((call) => call.includes(" events ") && call.includes(`"reason":"${reason}"`)).length;
}

for (const isRestored of [false, true]) {
  const how = isRestored ? "restored from its status half-way" : "whose kubelet restarts half-way";
  Deno.test(`a pod that lost its sandbox, ${how}, runs its init containers again in order`, async () => {
    using node = new TestNode();
    node.put(podOf("p", { initContainers }));
    await node.pass(5_000);
    const starts = recordStarts(node);
    node.accepts = () => false;
    node.restartKubelet(() => node.runtime.losePower());
    await node.pass(5_000);
    const { phase, containerStatuses: [app] = [] } = node.pods.get("p")?.status ?? {};
    deepEqual([phase, app?.state?.waiting?.reason, app?.lastState?.terminated?.exitCode], [
      "Running",
      "PodInitializing",
      255,
    ]);
    node.restartKubelet(() => isRestored && node.forgetContainers());
    await node.pass(5_000);
    deepEqual(starts, ["first/1", "sidecar/1"]);
    node.accepts = () => true;
    await node.pass(5_000);
    deepEqual(starts, ["first/1", "sidecar/1", "last/1", "c/1"]);
  });
}

Deno.test("a pod with restartPolicy Never becomes Failed when its sandbox is lost, and reruns no init container", async () => {
  using node = new TestNode();
  node.put(podOf("p", { initContainers, restartPolicy: "Never" }));
  await node.pass(5_000);
  const starts = recordStarts(node);
  node.restartKubelet(() => node.runtime.losePower());
  await node.pass(5_000);
  deepEqual([node.pods.get("p")?.status?.phase, starts], ["Failed", []]);
});

Deno.test("a simulated container in crash back-off keeps its restart count across a kubelet restart", async () => {
  using node = new TestNode();
  node.put(podOf("p"));
  for (let kills = 0; kills < 2; kills++) {
    await node.pass(100);
    node.runtime.killContainers("p");
  }
  await node.pass(100);
  const starts = recordStarts(node);
  node.restartKubelet(() => node.forgetContainers());
  await node.pass(100);
  deepEqual(starts, ["c/2"]);
});

for (const [during, seconds] of [["nothing", 0], ["a preStop hook", 500], ["the wait for SIGKILL", 1]] as const) {
  for (const graceSeconds of [0, 5]) {
    Deno.test(`a deletion with a grace of ${graceSeconds} s during ${during} stops all containers in time`, async () => {
      using node = new TestNode();
      const container = { image: "stubborn", lifecycle: { preStop: { sleep: { seconds } } } };
      node.put(podOf("p", {
        terminationGracePeriodSeconds: 600,
        initContainers: [{ ...container, name: "sidecar", restartPolicy: "Always" }],
        containers: [{ ...container, name: "c" }],
      }));
      await node.pass(1_000);
      if (seconds > 0) node.delete("p", 600);
      await node.pass(20_000);
      node.delete("p", graceSeconds);
      await node.pass(Math.max(2, graceSeconds) * 1000 - 100);
      deepEqual(await node.running("p"), ["c", "sidecar"]);
      await node.pass(2_200);
      deepEqual([await node.running("p"), node.agent.hasPod("p"), eventCount(node, "Killing")], [[], false, 2]);
    });
  }
}

Deno.test("a pod that is deleted while its image is pulled starts no container", async () => {
  using node = new TestNode();
  const starts = recordStarts(node);
  node.runtime.imageStatus = () => node.platform.timers.sleep(5_000).then(() => ({ id: "i", sizeBytes: 0 }));
  node.put(podOf("p"));
  await node.pass(1_000);
  node.delete("p", 0);
  await node.pass(30_000);
  deepEqual([starts, node.agent.hasPod("p")], [[], false]);
});

function requesting(cpu: string, more: object = {}): object {
  return { containers: [{ name: "c", image: "stubborn", resources: { requests: { cpu } }, ...more }] };
}

Deno.test("kubelet admission does not count the resources of deleted or rejected pods, or of a refused resize", async () => {
  using node = new TestNode();
  node.put(podOf("victim", requesting("2")));
  node.put(podOf("resized", requesting("1")));
  await node.pass(1_000);
  node.put(podOf("resized", requesting("9"), { status: node.pods.get("resized")?.status }));
  await node.pass(1_000);
  node.delete("victim", 0);
  node.put(podOf("large", requesting("4")));
  node.put(podOf("preemptor", requesting("3")));
  await node.pass(1_000);
  deepEqual([node.pods.get("large")?.status?.reason, node.pods.get("preemptor")?.status?.phase], [
    "OutOfcpu",
    "Running",
  ]);
});

Deno.test("a preempted pod gets its grace period, may succeed, and ends before the critical pod starts", async () => {
  using node = new TestNode();
  const list = node.runtime.listContainers.bind(node.runtime);
  node.runtime.listContainers = async (uid) => (await list(uid)).map((each) => ({ ...each, exitCode: 0 }));
  node.put(podOf("victim", { ...requesting("3"), terminationGracePeriodSeconds: 20 }));
  await node.pass(1_000);
  node.put(podOf("critical", { ...requesting("3"), priority: 2_000_000_000 }));
  const phases = () => ["victim", "critical"].map((name) => node.pods.get(name)?.status?.phase);
  await node.pass(19_000);
  deepEqual(phases(), ["Running", "Pending"]);
  await node.pass(2_000);
  deepEqual(phases(), ["Succeeded", "Running"]);
  await node.pass(5_000);
  deepEqual([phases(), await node.runtime.listContainers("victim")], [["Succeeded", "Running"], []]);
});

Deno.test("new pods wait one and a half grace periods for a preempted pod that is stuck in a pull", async () => {
  using node = new TestNode();
  const pull = node.runtime.pullImage.bind(node.runtime);
  node.runtime.pullImage = async (image, ...rest) => {
    if (image.includes("huge")) await node.platform.timers.sleep(3_600_000);
    return await pull(image, ...rest);
  };
  const containers = [{ name: "c", image: "huge", resources: { requests: { cpu: "3" } } }];
  node.put(podOf("victim", { containers, terminationGracePeriodSeconds: 30 }));
  await node.pass(1_000);
  node.put(podOf("critical", { ...requesting("3"), priority: 2_000_000_000 }));
  node.put(podOf("bystander"));
  const phases = () => ["critical", "bystander"].map((name) => node.pods.get(name)?.status?.phase);
  await node.pass(44_000);
  deepEqual(phases(), ["Pending", "Pending"]);
  await node.pass(3_000);
  deepEqual(phases(), ["Running", "Running"]);
});

Deno.test("a restarted kubelet repeats no startup probe, and keeps a pod ready until its probe fails", async () => {
  using node = new TestNode();
  const probe = (port: number) => ({ tcpSocket: { port }, periodSeconds: 5 });
  node.put(
    podOf("p", requesting("1", { startupProbe: probe(1), readinessProbe: { ...probe(2), successThreshold: 2 } })),
  );
  await node.pass(20_000);
  equal(findCondition(node.pods.get("p") ?? {}, "Ready")?.status, "True");
  let writes = 0;
  node.onStatus = () => writes++;
  node.accepts = (port) => port === 2;
  node.restartKubelet();
  await node.pass(60_000);
  equal(writes, 0);
  node.accepts = () => false;
  await node.pass(20_000);
  equal(findCondition(node.pods.get("p") ?? {}, "Ready")?.status, "False");
});

Deno.test("a resize that requires a container restart reports PodResizeInProgress until the new container runs", async () => {
  using node = new TestNode();
  const resizePolicy = [{ resourceName: "cpu", restartPolicy: "RestartContainer" }];
  node.put(podOf("p", requesting("1", { resizePolicy })));
  await node.pass(1_000);
  const seen = new Set<string>();
  node.onStatus = (pod) => {
    const { restartCount, resources, state } = pod.status?.containerStatuses?.[0] ?? {};
    ok(state?.waiting?.reason !== "CrashLoopBackOff");
    if (state?.running) {
      seen.add(`${restartCount} ${resources?.requests?.cpu} ${findCondition(pod, "PodResizeInProgress")?.status}`);
    }
  };
  node.put(podOf("p", requesting("2", { resizePolicy }), { status: node.pods.get("p")?.status }));
  await node.pass(10_000);
  node.restartKubelet();
  await node.pass(60_000);
  deepEqual([...seen], ["0 1 True", "1 2 undefined"]);
  equal(eventCount(node, "ResizeCompleted"), 1, "the sandbox's limits follow");
});

Deno.test("a failed init container fails its pod once the sidecars have stopped, and later containers stay PodInitializing", async () => {
  using node = new TestNode();
  const initContainers = [
    { name: "sidecar", image: "stubborn", restartPolicy: "Always" },
    { name: "fails", image: "i" },
    { name: "later", image: "i" },
  ];
  const create = node.runtime.createContainer.bind(node.runtime);
  node.runtime.createContainer = (id, config) =>
    create(id, config.name === "fails" ? { ...config, simulatedExit: { code: 3 } } : config);
  node.put(podOf("p", { initContainers, restartPolicy: "Never" }));
  await node.pass(10_000);
  equal(node.pods.get("p")?.status?.phase, "Pending");
  await node.pass(30_000);
  const { phase, initContainerStatuses = [], containerStatuses = [] } = node.pods.get("p")?.status ?? {};
  const reasons = [initContainerStatuses[2], containerStatuses[0]].map((each) => each?.state?.waiting?.reason);
  deepEqual([phase, ...reasons], ["Failed", "PodInitializing", "PodInitializing"]);
});

function changeImage(node: TestNode, name: string, image: string): void {
  const pod = structuredClone(node.pods.get("p"));
  ok(pod?.metadata !== undefined);
  for (const each of allContainers(pod.spec)) if (each.name === name) Object.assign(each, { image });
  pod.metadata.generation = (pod.metadata.generation ?? 1) + 1;
  node.put(pod);
}

function instanceOf(node: TestNode, name: string): unknown[] {
  const { phase, initContainerStatuses = [], containerStatuses = [] } = node.pods.get("p")?.status ?? {};
  const status = [...initContainerStatuses, ...containerStatuses].find((each) => each.name === name);
  return [phase, status?.image, status?.restartCount, status?.ready];
}

for (const restartPolicy of ["Always", "OnFailure", "Never"]) {
  for (const name of ["c", "sidecar"]) {
    Deno.test(`a new image restarts only the container ${name}, without back-off, under the policy ${restartPolicy}`, async () => {
      using node = new TestNode();
      node.put(podOf("p", { initContainers, restartPolicy }));
      await node.pass(5_000);
      const starts = recordStarts(node);
      changeImage(node, "first", "other");
      for (const image of ["i:2", "i:404", "i:3"]) {
        changeImage(node, name, image);
        await node.pass(image === "i:404" ? 20_000 : 2_500);
      }
      deepEqual([starts, instanceOf(node, name)], [[`${name}/1`, `${name}/2`], ["Running", "i:3", 2, true]]);
    });
  }
}

for (const isRestored of [false, true]) {
  const which = isRestored ? "restored from its status" : "that the runtime kept";
  Deno.test(`a kubelet's restart restarts a container ${which} only if its image changed meanwhile`, async () => {
    using node = new TestNode();
    node.put(podOf("p"));
    await node.pass(1_000);
    const starts = recordStarts(node);
    node.restartKubelet(() => isRestored && node.forgetContainers());
    await node.pass(1_000);
    deepEqual(starts, []);
    node.restartKubelet(() => {
      changeImage(node, "c", "i:2");
      if (isRestored) node.forgetContainers();
    });
    await node.pass(3_000);
    deepEqual([starts, instanceOf(node, "c")], [["c/1"], ["Running", "i:2", 1, true]]);
  });
}

Deno.test("a restarted kubelet admits a new pod beside one whose resize is infeasible", async () => {
  using node = new TestNode();
  const requesting = (cpu: string) => ({ containers: [{ name: "c", image: "i", resources: { requests: { cpu } } }] });
  node.put(podOf("resized", requesting("1")));
  await node.pass(1_000);
  node.put(podOf("resized", requesting("9"), { status: node.pods.get("resized")?.status }));
  await node.pass(1_000);
  node.restartKubelet(() => node.pods.set("new", podOf("new", requesting("3"))));
  await node.pass(1_000);
  deepEqual(await node.running("new"), ["c"]);
});

const restartAll = [{ action: "RestartAllContainers", exitCodes: { operator: "In", values: [137] } }];
for (
  const [cause, restartPolicy, own] of [
    ["a loss of power", "OnFailure", {}],
    ["a loss of power", "Never", { restartPolicy: "Always" }],
    ["RestartAllContainers", "Never", { restartPolicy: "Never", restartPolicyRules: restartAll }],
  ] as const
) {
  Deno.test(`a pod with restartPolicy ${restartPolicy} reports a valid, unready status while it initializes after ${cause}`, async () => {
    using node = new TestNode();
    const errors: FieldError[] = [];
    const context = { features: defaultFeatures } as RuleContext;
    node.onStatus = (pod, before) => errors.push(...validatePodStatusUpdate(pod, before, context));
    node.put(podOf("p", { initContainers, restartPolicy, containers: [{ name: "c", image: "i", ...own }] }));
    await node.pass(5_000);
    const readiness = () => findCondition(node.pods.get("p") ?? {}, "Ready")?.status;
    node.accepts = () => false;
    if (cause === "RestartAllContainers") node.runtime.killContainers("p");
    else node.restartKubelet(() => node.runtime.losePower());
    await node.pass(5_000);
    equal(readiness(), "False");
    node.accepts = () => true;
    await node.pass(60_000);
    const reran = node.pods.get("p")?.status?.initContainerStatuses?.every(({ restartCount }) => restartCount > 0);
    deepEqual([readiness(), reran, errors.filter(({ field }) => field.endsWith(".state"))], ["True", true, []]);
  });
}

Deno.test("a container whose postStart hook fails runs its preStop hook before it is stopped", async () => {
  using node = new TestNode();
  // The test node has no exec handler, so an exec hook fails.
  const lifecycle = { postStart: { exec: { command: ["false"] } }, preStop: { sleep: { seconds: 10 } } };
  node.put(podOf("p", { restartPolicy: "Never", containers: [{ name: "c", image: "i", lifecycle }] }));
  await node.pass(5_000);
  deepEqual([eventCount(node, "FailedPostStartHook"), await node.running("p")], [1, ["c"]]);
  await node.pass(10_000);
  deepEqual([eventCount(node, "Killing"), await node.running("p")], [1, []]);
});

Deno.test("the containers of pods that were deleted while no kubelet ran get 2 s after SIGTERM, all at once", async () => {
  using node = new TestNode();
  const names = ["p", "q"];
  for (const name of names) node.put(podOf(name, { containers: [{ name: "c", image: "stubborn" }] }));
  await node.pass(5_000);
  node.restartKubelet(() => node.pods.clear());
  await node.pass(1_500);
  for (const name of names) deepEqual(await node.running(name), ["c"]);
  await node.pass(1_000);
  deepEqual(await node.runtime.listPodSandboxes(), []);
});

for (const listMs of [0, 700]) {
  Deno.test(`a pod deleted while its container starts is not terminal until that has stopped (listing takes ${listMs} ms)`, async () => {
    using node = new TestNode();
    const { runtime, platform: { timers } } = node;
    const start = runtime.startContainer.bind(runtime);
    const list = runtime.listContainers.bind(runtime);
    runtime.startContainer = async (id) => {
      node.delete("p", 30);
      await timers.sleep(500);
      await start(id);
    };
    // A slow listing returns the state from before the start, although the start has ended meanwhile.
    runtime.listContainers = async (uid) => {
      const containers = await list(uid);
      if (uid !== undefined && listMs > 0) await timers.sleep(listMs);
      return containers;
    };
    const seen = new Set<string>();
    node.onStatus = ({ status }) =>
      seen.add(`${status?.phase} ${Object.keys(status?.containerStatuses?.[0]?.state ?? {})}`);
    node.put(podOf("p", { containers: [{ name: "c", image: "stubborn" }] }));
    await node.pass(40_000);
    seen.delete("Pending waiting");
    deepEqual([...seen], ["Running running", "Failed terminated"]);
    deepEqual([node.pods.has("p"), await list()], [false, []]);
  });
}

Deno.test("a pod's status is written again after a restore has set it back to a lower resourceVersion", async () => {
  using node = new TestNode();
  const saved = podOf("p");
  node.put({ ...saved, metadata: { ...saved.metadata, resourceVersion: "7" } });
  await node.pass(2_000);
  node.restore(saved);
  await node.pass(2_000);
  equal(node.pods.get("p")?.status?.phase, "Running");
});

Deno.test("a deleted pod that a restore brings back runs again, also if it was still being stopped", async () => {
  using node = new TestNode();
  const pod = podOf("p", { containers: [{ name: "c", image: "stubborn" }] });
  node.put(pod);
  await node.pass(2_000);
  node.delete("p", 0);
  await node.pass(100);
  node.put(pod);
  await node.pass(60_000);
  deepEqual(await node.running("p"), ["c"]);
});

Deno.test("a simulated node stops a pod that a restore has let another node take", async () => {
  using node = new TestNode();
  const pod = podOf("p");
  node.put(pod);
  await node.pass(2_000);
  const sharedInformer = podHandlers(({ spec }) => spec?.nodeName === "node" ? node.agent : undefined);
  sharedInformer.updated(pod, podOf("p", { nodeName: "other" }));
  await node.pass(60_000);
  deepEqual(await node.running("p"), []);
});

Deno.test("a pod's end takes one status, which also says that its sandbox has stopped", async () => {
  using node = new TestNode();
  node.put(podOf("p", { restartPolicy: "Never" }));
  await node.pass(1_000);
  const written: string[] = [];
  node.onStatus = (pod) =>
    written.push(`${pod.status?.phase} ${findCondition(pod, "PodReadyToStartContainers")?.status}`);
  node.runtime.killContainers("p");
  await node.pass(1_000);
  deepEqual(written, ["Failed False"]);
});

Deno.test("a pod's update is ignored only if its resource version is older than the known one", async () => {
  for (const [resourceVersion, expected] of [["9", []], ["10", ["c/1"]], ["11", ["c/1"]], ["", ["c/1"]]] as const) {
    using node = new TestNode();
    const { metadata, spec } = podOf("p", { containers: [{ name: "c", image: "other" }] });
    node.put(podOf("p", {}, { metadata: { ...metadata, resourceVersion: "10" } }));
    await node.pass(5_000);
    const starts = recordStarts(node);
    podHandlers(() => node.agent).added(podOf("p", spec, { metadata: { ...metadata, resourceVersion } }));
    await node.pass(5_000);
    deepEqual(starts.slice(0, 1), expected, resourceVersion);
  }
});
