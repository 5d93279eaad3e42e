import { omitUndefined } from "../../base/objects.ts";
import { maxHollowNodes, type NodeMount, resourcesOf } from "../../cluster/model/mod.ts";
import {
  mount,
  parseCpuMillis,
  parseMemoryBytes,
  parseNodeResources,
  parsePodCount,
  parseZone,
} from "../../cluster/options/mod.ts";
import { usageError } from "../../cluster/system/mod.ts";
import { forceFlag, parseObjectName, parseWholeNumber, waitFlag } from "../flags.ts";
import { ok, printNote } from "../output.ts";
import { defineClusterVerb, type VerbGroup } from "../verb.ts";

const nodeAdd = defineClusterVerb({
  name: "add",
  summary: "add workers or simulated nodes, and wait until they are Ready",
  recordedAs: "node add",
  addsEachTime: true,
  flags: {
    count: { value: "<n>", help: "number of nodes to add", parse: parseWholeNumber, max: maxHollowNodes, default: 1 },
    hollow: { help: "add simulated (hollow) nodes instead of workers" },
    cpus: {
      value: "<cpus>",
      help: "CPUs of each new node, such as 2 or 500m",
      parse: parseCpuMillis,
      defaultText: "--node-cpus of up, where it applies",
    },
    memory: {
      value: "<size>",
      help: "memory of each new node, such as 2Gi",
      parse: parseMemoryBytes,
      defaultText: "--node-memory of up, where it applies",
    },
    pods: {
      value: "<n>",
      help: "maximum number of pods on each new node",
      parse: parsePodCount,
      defaultText: "--node-pods of up",
    },
    resources: {
      value: "<resources>",
      help: "comma-separated extended resources of each new node, e.g. nvidia.com/gpu=8",
      parse: parseNodeResources,
      defaultText: "--node-resources of up",
    },
    zone: {
      value: "<zone>",
      help: "zone of the new nodes",
      parse: parseZone,
      defaultText: "the cluster's zones in turn",
    },
    mount: {
      value: "<host:node[:ro]>",
      help: "mount a directory or file of this machine in each new node; repeatable",
      parse: (text: string, before: readonly NodeMount[] = []) => [...before, mount(text)],
    },
    wait: waitFlag,
  },
  examples: [
    "deno task cluster node add --cpus 1 --memory 1Gi --mount ./data:/data:ro",
    "deno task cluster node add --hollow --count 50 --cpus 96 --resources nvidia.com/gpu=8",
  ],
  async run({ name }, { count, hollow, cpus, memory, pods, resources, zone, mount, wait }) {
    if (hollow && mount !== undefined) {
      throw usageError("--mount does not go with --hollow: simulated pods mount nothing");
    }
    const { reconfigureCluster, scaleHollowNodes, scaleWorkers } = await import(
      "../../cluster/operations/reshape/mod.ts"
    );
    const own = omitUndefined({
      cpuMillis: cpus,
      memoryBytes: memory,
      maxPods: pods,
      resources: resources && resourcesOf(resources),
      zone,
      mounts: mount,
    });
    await reconfigureCluster(name, { waitMs: wait, report: ok }, async (it) => {
      if (hollow) return await scaleHollowNodes(it, it.spec.hollowNodes + count, { force: false }, own);
      await scaleWorkers(it, it.spec.workers + count, { force: false }, own);
      const { nodeSizeWarnings } = await import("../../cluster/operations/control/mod.ts");
      if ((cpus ?? memory) !== undefined) (await nodeSizeWarnings(await it.readSpec(), it.platform)).forEach(printNote);
    });
  },
});

const nodeDrain = defineClusterVerb({
  name: "drain",
  summary: "cordon nodes and evict their pods, respecting PodDisruptionBudgets",
  recordedAs: "node drain",
  destroys: true,
  takes: { nodes: { help: "node names, e.g. worker-2", parse: parseObjectName, many: true } },
  flags: { force: forceFlag, wait: waitFlag },
  async run({ name }, { nodes, force, wait }) {
    const { drainNodes, reconfigureCluster } = await import("../../cluster/operations/reshape/mod.ts");
    await reconfigureCluster(
      name,
      { waitMs: wait, report: ok },
      (reshaping) => drainNodes(reshaping, nodes, { force }),
    );
  },
});

const nodeRemove = defineClusterVerb({
  name: "remove",
  summary: "drain workers, then remove their Nodes, processes and files",
  recordedAs: "node remove",
  destroys: true,
  takes: { nodes: { help: "node names, e.g. worker-2", parse: parseObjectName, many: true } },
  flags: { force: forceFlag, wait: waitFlag },
  async run({ name }, { nodes, force, wait }) {
    const { removeWorkers, reconfigureCluster } = await import("../../cluster/operations/reshape/mod.ts");
    await reconfigureCluster(
      name,
      { waitMs: wait, report: ok },
      (reshaping) => removeWorkers(reshaping, nodes, { force }),
    );
  },
});

export const nodeVerbs: VerbGroup = {
  name: "node",
  summary: "add, drain and remove workers on this machine",
  verbs: [nodeAdd, nodeDrain, nodeRemove],
};
