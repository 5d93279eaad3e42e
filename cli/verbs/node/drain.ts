import { forceFlag, objectName, waitFlag } from "../../flags.ts";
import { ok } from "../../output.ts";
import { clusterVerb } from "../../verb.ts";

export const nodeDrain = clusterVerb({
  name: "drain",
  summary: "move a node's pods elsewhere, as their disruption budgets allow",
  destroys: true,
  takes: { nodes: { help: "e.g. worker-2", parse: objectName, many: true } },
  flags: { force: forceFlag, wait: waitFlag },
  async run({ name }, { nodes, force, wait }) {
    const { drainNodes, reshape } = await import("../../../cluster/reshape/mod.ts");
    await reshape(name, { waitMs: wait, tell: ok }, (reshaping) => drainNodes(reshaping, nodes, { force }));
  },
});
