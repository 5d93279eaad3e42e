import assert from "node:assert/strict";
import { experimentFormat } from "../experiment_file/fields.ts";
import { readExperiment } from "../experiment_file/read.ts";
import { requireSound } from "../pipeline.ts";
import { groupsOf } from "../plan/runs.ts";

async function check(step: object, cluster: object = {}): Promise<void> {
  const file = { ...experimentFormat, cluster: { zones: 3, ...cluster }, steps: [step] };
  const experiment = await readExperiment(JSON.stringify(file), "e.json");
  await requireSound(experiment, groupsOf(experiment, ["kubernetes"]));
}

Deno.test("Kubernetes takes every fault of a control plane, those of whole nodes, and commands", async () => {
  const steps = [
    ...["leader", "balancer", "worker-1", "zone=zone-a"].flatMap((target) =>
      ["kill", "pause", "partition", "shutdown"].map((verb) => ({ [verb]: target }))
    ),
    { partition: ["store-0", "store-1"], oneWay: true },
    { delay: ["zone=zone-a", "zone=zone-b"], by: "50ms" },
    { drop: ["worker-1", "apiserver"], share: "10%" },
    { "slow-disk": "control-plane-0", stall: true },
    { "disk-full": "store-1" },
    { starve: "apiserver-0" },
    { restart: "control-plane" },
    { run: ["etcdctl", "defrag"] },
  ];
  for (const step of steps) await check(step);
});

Deno.test("Kubernetes refuses by name the faults that need a clock, a kubelet's process or another disk", async () => {
  await assert.rejects(check({ clock: "store-0", by: "1m" }), /Go's clock cannot be shifted/);
  for (const step of [{ kill: "kubelet-worker-1" }, { shutdown: "kubelet-worker-1" }, { starve: "worker-1" }]) {
    await assert.rejects(check(step), /worker-1 has no process of its own/);
  }
  await assert.rejects(check({ starve: "node/tier=a" }), /a node has no process of its own/);
  for (const target of ["apiserver-0", "node/tier=a"]) {
    await assert.rejects(check({ "disk-full": target }), /only the members of etcd have disks/);
  }
  await assert.rejects(check({ exec: "pod/a", command: ["true"] }), /needs nodes that run containers/);
});

Deno.test("Kubernetes refuses a fault between programs that exchange no packets in kubeadm's layout", async () => {
  await assert.rejects(check({ partition: ["apiserver-0", "store-1"] }), /apiserver-0 and store-1 do not talk/);
  await assert.rejects(check({ delay: ["scheduler-0", "apiserver-2"], by: "1s" }), /do not talk to each other/);
  for (const other of ["store-0", "store", "balancer"]) await check({ partition: ["apiserver-0", other] });
});

Deno.test("Kubernetes refuses the fields of a cluster that it cannot follow, and flags that the run sets", async () => {
  const refusalOf = (cluster: object, message: RegExp) => assert.rejects(check({ sleep: "1s" }, cluster), message);
  await refusalOf({ hollowNodes: 2 }, /the subject kubernetes cannot follow hollowNodes/);
  await refusalOf({ nodes: [{ count: 1, podPidsLimit: 100 }] }, /its nodes take only count, labels and taints/);
  await refusalOf({ kubernetesFlags: { etcd: ["--data-dir=/var/lib/etcd"] } }, /The run sets --data-dir itself/);
  await refusalOf({ kubernetesFlags: { etcd: ["--pre-vote false"] } }, /Not a flag such as/);
  await refusalOf({ kubernetesFlags: { apiserver: ["--v=2"] } }, /kubernetesFlags.apiserver: there is no such field/);
  await check({ sleep: "1s" }, { kubernetesFlags: { etcd: "--pre-vote=false", "kube-scheduler": ["--v=2"] } });
});
