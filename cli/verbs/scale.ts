import { maxControlPlanes, maxHollowNodes, maxWorkers } from "../../cluster/model/addresses.ts";
import { forceFlag, waitFlag, wholeNumber } from "../flags.ts";
import { ok } from "../output.ts";
import { clusterVerb } from "../verb.ts";

export const scale = clusterVerb({
  name: "scale",
  summary: "more or fewer control planes or nodes, while the cluster runs",
  destroys: true,
  takes: {
    what: { help: "which part", choices: ["control-planes", "workers", "hollow-nodes"] },
    count: {
      help: `how many there are to be; at most ${maxControlPlanes}, ${maxWorkers} and ${maxHollowNodes}`,
      parse: wholeNumber,
    },
  },
  flags: { force: forceFlag, wait: waitFlag },
  examples: ["deno task cluster scale control-planes 5", "deno task cluster scale hollow-nodes 1000"],
  async run({ name }, { what, count, force, wait }) {
    const { reshape, scaleControlPlanes, scaleHollowNodes, scaleWorkers } = await import(
      "../../cluster/reshape/mod.ts"
    );
    const change =
      { "control-planes": scaleControlPlanes, "workers": scaleWorkers, "hollow-nodes": scaleHollowNodes }[what];
    await reshape(name, { waitMs: wait, tell: ok }, (reshaping) => change(reshaping, count, { force }));
  },
});
