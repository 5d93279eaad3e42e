import { omitUndefined } from "../../base/objects.ts";
import { maxWorkers, type NodeMount } from "../../cluster/model/mod.ts";
import { mount, parseCpuMillis, parseMemoryBytes } from "../../cluster/options/mod.ts";
import { forceFlag, parseObjectName, parseWholeNumber, waitFlag } from "../flags.ts";
import { ok, printNote } from "../output.ts";
import { defineClusterVerb, type VerbGroup } from "../verb.ts";

const nodeAdd = defineClusterVerb({
  name: "add",
  summary: "add workers and wait until they are Ready",
  flags: {
    count: { value: "<n>", help: "number of workers to add", parse: parseWholeNumber, max: maxWorkers, default: 1 },
    cpus: {
      value: "<cpus>",
      help: "CPUs of each, such as 2 or 500m",
      parse: parseCpuMillis,
      defaultText: "--node-cpus of up",
    },
    memory: {
      value: "<size>",
      help: "memory of each, such as 2Gi",
      parse: parseMemoryBytes,
      defaultText: "--node-memory of up",
    },
    mount: {
      value: "<host:node[:ro]>",
      help: "mount a directory or file of this machine in each; may be repeated",
      parse: (text: string, before: readonly NodeMount[] = []) => [...before, mount(text)],
    },
    wait: waitFlag,
  },
  examples: ["deno task cluster node add --cpus 1 --memory 1Gi --mount ./data:/data:ro"],
  async run({ name }, { count, cpus, memory, mount, wait }) {
    const { reconfigureCluster, scaleWorkers } = await import("../../cluster/operations/reshape/mod.ts");
    const own = omitUndefined({ cpuMillis: cpus, memoryBytes: memory, mounts: mount });
    await reconfigureCluster(name, { waitMs: wait, report: ok }, async (it) => {
      await scaleWorkers(it, it.spec.workers + count, { force: false }, own);
      const { nodeSizeWarnings } = await import("../../cluster/operations/control/mod.ts");
      if ((cpus ?? memory) !== undefined) (await nodeSizeWarnings(await it.readSpec(), it.platform)).forEach(printNote);
    });
  },
});

const nodeDrain = defineClusterVerb({
  name: "drain",
  summary: "cordon nodes and evict their pods, respecting PodDisruptionBudgets",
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
