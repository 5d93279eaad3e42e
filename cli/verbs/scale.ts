import { maxControlPlanes, maxHollowNodes, maxWorkers } from "../../cluster/model/mod.ts";
import { forceFlag, parseWholeNumber, waitFlag } from "../flags.ts";
import { ok } from "../output.ts";
import { defineClusterVerb } from "../verb.ts";

export const scale = defineClusterVerb({
  name: "scale",
  summary: "change the number of control planes or nodes of a running cluster",
  destroys: true,
  takes: {
    what: { help: "what to scale", choices: ["control-planes", "workers", "hollow-nodes"] },
    count: {
      help:
        `the new count; at most ${maxControlPlanes} control planes, ${maxWorkers} workers or ${maxHollowNodes} hollow nodes`,
      parse: parseWholeNumber,
    },
  },
  recordedAs: ({ what }) => `scale ${what}`,
  flags: { force: forceFlag, wait: waitFlag },
  examples: ["deno task cluster scale control-planes 5", "deno task cluster scale hollow-nodes 1000"],
  async run({ name }, { what, count, force, wait }) {
    const { reconfigureCluster, scaleControlPlanes, scaleHollowNodes, scaleWorkers } = await import(
      "../../cluster/operations/reshape/mod.ts"
    );
    const change =
      { "control-planes": scaleControlPlanes, "workers": scaleWorkers, "hollow-nodes": scaleHollowNodes }[what];
    await reconfigureCluster(name, { waitMs: wait, report: ok }, (reshaping) => change(reshaping, count, { force }));
  },
});
