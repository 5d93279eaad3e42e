import { path, waitFlag } from "../../flags.ts";
import { ok } from "../../output.ts";
import { clusterVerb } from "../../verb.ts";

export const configScheduler = clusterVerb({
  name: "scheduler",
  summary: "apply a new scheduler configuration to the running cluster",
  takes: { file: { help: "a KubeSchedulerConfiguration (docs/scheduling.md)", parse: path } },
  flags: { wait: waitFlag },
  examples: ["deno task cluster config scheduler examples/scheduler.yaml"],
  async run({ name }, { file, wait }) {
    const profiles = await (await import("../../scheduler_config.ts")).readProfiles(file);
    const { configureSchedulers, reshape } = await import("../../../cluster/reshape/mod.ts");
    await reshape(name, { waitMs: wait, tell: ok }, (reshaping) => configureSchedulers(reshaping, profiles));
  },
});
