import assert from "node:assert/strict";
import type { Pod } from "../../../api/gen/types.ts";
import { CliError, exitCode } from "../../system/errors.ts";
import { type ClusterSpec, instancesOf } from "../../model/mod.ts";
import { specText } from "../../testing.ts";
import { type FaultVerb, planFaults, replanFaults } from "./kinds.ts";
import type { Fault } from "./table.ts";
import type { FaultableCluster } from "./targets.ts";

const web: Pod = {
  metadata: { name: "web", namespace: "default", uid: "uid-web" },
  spec: { containers: [], nodeName: "worker-1" },
  status: { phase: "Running", podIP: "10.64.1.7" },
};

const nodesBySelector: Readonly<Record<string, readonly string[]>> = {
  "disk=ssd": ["worker-3"],
  "topology.kubernetes.io/zone=zone-b": ["worker-2", "second-machine"],
  "topology.kubernetes.io/zone=zone-c": ["worker-3"],
};

/** In this cluster store-2 leads, apiserver-0 is paused, and the selector `app=web` matches one pod. */
function clusterOf(fields: Partial<ClusterSpec> = {}): FaultableCluster {
  const spec: ClusterSpec = {
    ...JSON.parse(specText("demo", { controlPlanes: 3, workers: 3 })),
    slice: 64,
    runtime: "container",
    ...fields,
  };
  const instances = instancesOf(spec);
  return {
    spec,
    instances,
    states: async () =>
      instances.map(({ name }) => ({
        name,
        pid: 1,
        role: name === "store-2" ? "leader" : "",
        state: name === "apiserver-0" ? "paused" : "ready",
      })),
    nodes: async (selector) => (nodesBySelector[selector] ?? []).map((name) => ({ metadata: { name } })),
    pods: async (_, { labelSelector, fieldSelector }) =>
      labelSelector === "app=web" || fieldSelector === "metadata.name=web" ? [web] : [],
  };
}

function plan(
  command: string,
  options: Record<string, unknown> = {},
  fields: Partial<ClusterSpec> = {},
): Promise<Fault[]> {
  const [verb, ...targets] = command.split(" ");
  return planFaults(
    { verb: verb as FaultVerb, targets, options: { jitter: 0, ...options } },
    "user",
    clusterOf(fields),
  );
}

async function outages(...args: Parameters<typeof plan>): Promise<string[]> {
  return (await plan(...args)).flatMap(({ outages = [] }) => outages.map(({ name, state }) => `${name} ${state}`));
}

async function links(...args: Parameters<typeof plan>): Promise<string[]> {
  return (await plan(...args)).flatMap(({ links = [] }) => links.map(({ from, to }) => `${from}>${to}`));
}

async function refused(message: RegExp, code: number, ...args: Parameters<typeof plan>): Promise<void> {
  await assert.rejects(
    plan(...args),
    (error) => error instanceof CliError && error.code === code && message.test(error.message),
  );
}

Deno.test("kill and pause faults target names, lists, the leader, or one unpaused instance of a component kind", async () => {
  assert.deepEqual(await outages("kill store-0,scheduler-1"), ["store-0 killed", "scheduler-1 killed"]);
  assert.deepEqual(await outages("kill store", { leader: true, for: 1_000 }), ["store-2 down"]);
  assert.deepEqual(await outages("pause apiserver"), ["apiserver-1 paused"]);
  await refused(/No component "worker-4"/, exitCode.notReady, "kill worker-4");
  await refused(/No scheduler is the leader/, exitCode.notReady, "kill scheduler", { leader: true });
});

Deno.test("killing a node turns off its kubelet, its proxy and its containers, and drops its pods' packets", async () => {
  const expected = ["kubelet-worker-3 off", "proxy-worker-3 off", "worker-3 off"];
  for (const target of ["worker-3", "node/worker-3", "disk=ssd"]) {
    assert.deepEqual(await outages(`kill ${target}`), expected);
  }
  const [fault] = await plan("kill worker-3");
  assert.deepEqual(fault?.packets?.map(({ from, to }) => [from, to]), [[["10.64.3.0/24"], null], [null, [
    "10.64.3.0/24",
  ]]]);
});

Deno.test("with three zones, a zone kill fault stops every third worker, simulated node and control plane", async () => {
  const names = (await outages("kill zone=zone-b", {}, { zones: 3, workers: 5, hollowNodes: 2 })).map((each) =>
    each.split(" ")[0]
  );
  assert.deepEqual(names.filter((name) => !/^(kubelet|proxy)/.test(name ?? "")), [
    ...["store-1", "apiserver-1", "controller-manager-1", "scheduler-1", "etcd-1"],
    ...["worker-2", "worker-5", "hollow-2"],
  ]);
  await refused(/Nothing is in zone "zone-d"/, exitCode.usage, "kill zone=zone-d", {}, { zones: 3 });
});

Deno.test("killing an availability zone is refused entirely if one of its nodes runs on another machine", async () => {
  const fields = { zones: 3, listen: "192.0.2.1" };
  await refused(/second-machine does not run on this machine/, exitCode.usage, "kill zone=zone-b", {}, fields);
  assert.ok((await outages("kill zone=zone-c", {}, fields)).includes("worker-3 off"));
});

Deno.test("a pod fault selects by name or selector, and cuts the pod off from the API addresses that pods dial", async () => {
  for (const target of ["pod/web", "pod/default/web", "app=web"]) {
    assert.deepEqual(await outages(`kill ${target}`), ["uid-web killed"]);
  }
  const [fault] = await plan("partition pod/web apiserver", { oneWay: true });
  assert.deepEqual(fault?.packets?.map(({ from, to }) => [from, to]), [[["10.64.1.7/32"], [
    "10.64.240.1/32",
    "10.64.239.0/24",
  ]]]);
  await refused(/No node, and no running pod .* matches app=db/, exitCode.notReady, "kill app=db");
  await refused(/worker-1 is on two sides/, exitCode.usage, "partition pod/web worker-1");
});

Deno.test("a partition fault accepts its sides as A|B, as A B, as a component kind, or as one side against all others", async () => {
  const expected = ["store-0>store-1", "store-1>store-0", "store-0>store-2", "store-2>store-0"];
  for (const sides of ["store-0|store-1,store-2", "store-0 store-1,store-2", "store-0 store"]) {
    assert.deepEqual(await links(`partition ${sides}`), expected);
  }
  assert.deepEqual(await links("partition leader apiserver-1", { oneWay: true }), ["store-2>apiserver-1"]);
  assert.deepEqual(await links("partition scheduler-0", {}, { controlPlanes: 1 }), [
    "scheduler-0>apiserver-0",
    "apiserver-0>scheduler-0",
  ]);
  await refused(/No component or kind "etcd-7"/, exitCode.usage, "partition etcd-7 store-1");
  await refused(/store-0 is on two sides/, exitCode.usage, "partition store-0 store-0,store-1");
  await refused(/do not talk to each other/, exitCode.usage, "partition scheduler-0 store");
});

Deno.test("injecting a fault that the cluster's runtime cannot carry out, such as pausing a simulated pod, fails with the reason", async () => {
  const { usage } = exitCode;
  await refused(/does not run the pods' network/, usage, "partition worker-1", {}, { runtime: "process" });
  await refused(/containers of worker-1 belong to another program/, usage, "kill worker-1", {}, { runtime: "cri" });
  await refused(/shares the process all-in-one/, usage, "kill zone=zone-a", {}, { allInOne: true, zones: 3 });
  await refused(/share the process all-in-one/, usage, "partition store apiserver", {}, { allInOne: true });
  await refused(/shares its connections/, usage, "delay hollow-1", { by: 5 }, { hollowNodes: 1 });
  await refused(/simulated, and has no process/, usage, "pause pod/web", {}, { runtime: "hollow" });
  await refused(/cannot be delayed, because this cluster/, usage, "delay pod/web", { by: 5 }, { runtime: "process" });
  await refused(/has no disk of its own/, usage, "disk-full pod/web");
  await refused(/cannot be shut down/, usage, "shutdown pod/web", { gracePeriod: 30_000 });
  await refused(/cannot exceed/, usage, "shutdown worker-1", { gracePeriod: 3_000, criticalGracePeriod: 4_000 });
  await refused(/another program/, usage, "shutdown worker-1", { gracePeriod: 30_000 }, { runtime: "cri" });
  await refused(/cannot stay down/, usage, "kill pod/web", { for: 1_000 });
});

Deno.test("a fault of a node says if it does not reach the pods", async () => {
  const unaffected = async (...args: Parameters<typeof plan>) =>
    (await plan(...args)).flatMap((fault) => fault.unaffected ?? []);
  assert.deepEqual(await unaffected("delay worker-1", { by: 5 }), []);
  assert.deepEqual(await unaffected("delay worker-1", { by: 5 }, { runtime: "process" }), [
    "The packets of pods are not delayed, because this cluster does not run their network (worker-1 <-> all others)",
  ]);
  assert.deepEqual(await unaffected("disk-full worker-1"), ["The disks of the pods on worker-1 are not affected"]);
  assert.deepEqual(await unaffected("clock worker-1", { by: 5 }), [
    "The clocks of the pods on worker-1 are not affected",
  ]);
  assert.deepEqual(await unaffected("delay worker-1", { by: 5 }, { runtime: "hollow" }), []);
  assert.deepEqual(await unaffected("slow-disk store-0", { by: 5, stall: false }), []);
});

const secondControlPlane = ["store-1", "etcd-1", "apiserver-1", "controller-manager-1", "scheduler-1"];

Deno.test("a control-plane node and its control plane are one target, by either name, a selector or their zone", async () => {
  const fields = { controlPlaneWorkers: [1, 3, 2], zones: 3 };
  for (const words of ["worker-3", "control-plane-1", "disk=ssd", "zone=zone-c"]) {
    const names = (await outages(`pause ${words}`, {}, fields)).map((each) => each.replace(" paused", ""));
    assert.deepEqual(
      names.sort(),
      [...secondControlPlane, "kubelet-worker-3", "proxy-worker-3", "worker-3"].sort(),
      words,
    );
  }
  assert.deepEqual((await plan("kill worker-3", {}, fields))[0]?.lines, ["worker-3 is off (with control-plane-1)"]);
  const cut = await links("partition worker-3", {}, fields);
  assert.ok(cut.includes("store-1>store-0") && !cut.includes("kubelet-worker-3>apiserver-1"));
  const released = { kindName: "a", workerNames: ["a-control-plane", "a-control-plane2", "a-control-plane3"] };
  assert.ok((await outages("kill a-control-plane2", {}, released)).includes("store-1 off"));
});

Deno.test("a fault that cannot reach both a node and its control plane says which keeps running", async () => {
  const controlPlaneWorkers = [1, 2, 3];
  const cases = [
    ["kill worker-1", { allInOne: true, controlPlanes: 1 }, /the control plane keeps running, in the process/],
    ["kill worker-2", { controlPlanes: 1 }, /no part of it is on worker-2/],
    ["partition control-plane-1", { runtime: "process" }, /the node worker-2 keeps running/],
    ["partition worker-2 apiserver-1", {}, /control-plane-1 keeps running/],
  ] as const;
  for (const [command, fields, note] of cases) {
    const all = { controlPlaneWorkers, ...fields };
    const [fault] = await plan(command, {}, all);
    assert.ok(fault?.intent !== undefined);
    assert.match(fault.lines[0] ?? "", note);
    assert.deepEqual(await replanFaults(fault, fault.intent, clusterOf(all)), [fault]);
  }
});
