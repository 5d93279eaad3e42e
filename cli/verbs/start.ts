import { chosenCluster } from "../chosen_cluster.ts";
import { nameFlag, outputFlag, waitFlag } from "../flags.ts";
import { verb } from "../verb.ts";

export const start = verb({
  name: "start",
  summary: "start a stopped or killed cluster again",
  flags: { name: nameFlag, wait: waitFlag, output: outputFlag },
  run: async ({ name, wait, output }, sources) =>
    (await import("../up.ts")).start(await chosenCluster(name, sources), { waitMs: wait, output }),
});
