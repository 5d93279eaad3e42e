import { forceFlag, objectName, waitFlag } from "../../flags.ts";
import { ok } from "../../output.ts";
import { clusterVerb } from "../../verb.ts";

export const nodeDrain = clusterVerb({
  name: "drain",
  summary: "cordon nodes and evict their pods, respecting PodDisruptionBudgets",
  destroys: true,
  takes: { nodes: { help: "node names, e.g. worker-2", parse: objectName, many: true } },
  flags: { force: forceFlag, wait: waitFlag },
  async run({ name }, { nodes, force, wait }) {
    const { drainNodes, reshape } = await import("../../../cluster/reshape/mod.ts");
    await reshape(name, { waitMs: wait, tell: ok }, (reshaping) => drainNodes(reshaping, nodes, { force }));
  },
});
