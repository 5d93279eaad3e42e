import { forceFlag, objectName, waitFlag } from "../../flags.ts";
import { ok } from "../../output.ts";
import { clusterVerb } from "../../verb.ts";

export const nodeRemove = clusterVerb({
  name: "remove",
  summary: "drain workers, then remove their Nodes, processes and files",
  destroys: true,
  takes: { nodes: { help: "node names, e.g. worker-2", parse: objectName, many: true } },
  flags: { force: forceFlag, wait: waitFlag },
  async run({ name }, { nodes, force, wait }) {
    const { removeWorkers, reshape } = await import("../../../cluster/reshape/mod.ts");
    await reshape(name, { waitMs: wait, tell: ok }, (reshaping) => removeWorkers(reshaping, nodes, { force }));
  },
});
