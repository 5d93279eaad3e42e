import { maxWorkers } from "../../cluster/model/mod.ts";
import { forceFlag, objectName, waitFlag, wholeNumber } from "../flags.ts";
import { ok } from "../output.ts";
import { clusterVerb, type VerbGroup } from "../verb.ts";

const nodeAdd = clusterVerb({
  name: "add",
  summary: "add workers and wait until they are Ready",
  flags: {
    count: { value: "<n>", help: "number of workers to add", parse: wholeNumber, max: maxWorkers, default: 1 },
    wait: waitFlag,
  },
  async run({ name }, { count, wait }) {
    const { reshape, scaleWorkers } = await import("../../cluster/operations/reshape/mod.ts");
    const options = { waitMs: wait, report: ok };
    await reshape(name, options, (it) => scaleWorkers(it, it.spec.workers + count, { force: false }));
  },
});

const nodeDrain = clusterVerb({
  name: "drain",
  summary: "cordon nodes and evict their pods, respecting PodDisruptionBudgets",
  destroys: true,
  takes: { nodes: { help: "node names, e.g. worker-2", parse: objectName, many: true } },
  flags: { force: forceFlag, wait: waitFlag },
  async run({ name }, { nodes, force, wait }) {
    const { drainNodes, reshape } = await import("../../cluster/operations/reshape/mod.ts");
    await reshape(name, { waitMs: wait, report: ok }, (reshaping) => drainNodes(reshaping, nodes, { force }));
  },
});

const nodeRemove = clusterVerb({
  name: "remove",
  summary: "drain workers, then remove their Nodes, processes and files",
  destroys: true,
  takes: { nodes: { help: "node names, e.g. worker-2", parse: objectName, many: true } },
  flags: { force: forceFlag, wait: waitFlag },
  async run({ name }, { nodes, force, wait }) {
    const { removeWorkers, reshape } = await import("../../cluster/operations/reshape/mod.ts");
    await reshape(name, { waitMs: wait, report: ok }, (reshaping) => removeWorkers(reshaping, nodes, { force }));
  },
});

export const nodeVerbs: VerbGroup = {
  name: "node",
  summary: "add, drain and remove workers on this machine",
  verbs: [nodeAdd, nodeDrain, nodeRemove],
};
