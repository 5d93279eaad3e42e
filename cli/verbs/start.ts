import { chosenCluster } from "../chosen_cluster.ts";
import { nameFlag, outputFlag, waitFlag } from "../flags.ts";
import { defineVerb } from "../verb.ts";

export const start = defineVerb({
  name: "start",
  summary: "start a stopped or killed cluster again",
  flags: { name: nameFlag, wait: waitFlag, output: outputFlag },
  run: async ({ name, wait, output }, sources) =>
    (await import("../up.ts")).start(await chosenCluster(name, sources), { waitMs: wait, output }),
});
