import { configurableFlags } from "../../cluster/options/mod.ts";
import { chosenCluster } from "../chosen_cluster.ts";
import { fileFlag, nameFlag, outputFlag, path, waitFlag } from "../flags.ts";
import { ok, printNote } from "../output.ts";
import { defineClusterVerb, defineVerb, type VerbGroup } from "../verb.ts";

const configView = defineVerb({
  name: "view",
  summary: "print the effective configuration of a cluster or file, and where each value comes from",
  flags: { name: nameFlag, file: fileFlag, output: outputFlag },
  examples: [
    "deno task cluster config view -f kind.yaml > cluster.yaml    # kind's, k3d's or kwok's in our own format",
  ],
  async run({ name, file, output }, named) {
    const [{ resolveWithFile, printConfiguration }, { defaultsOf }] = await Promise.all([
      import("../config.ts"),
      import("../frame.ts"),
    ]);
    if (file === undefined) {
      return await printConfiguration(configurableFlags, { name: await chosenCluster(name, named) }, output);
    }
    const record = await resolveWithFile(defaultsOf(configurableFlags), file);
    const { checkRequest } = await import("../../cluster/operations/lifecycle/mod.ts");
    const { upRequestOf } = await import("../../cluster/request/mod.ts");
    // The view opens no file that the configuration names, because it may be meant for another machine.
    await checkRequest(
      await upRequestOf({ ...record, values: { ...record.values, schedulerConfig: undefined } }, printNote),
    );
    await printConfiguration(configurableFlags, { record }, output);
  },
});

const configSchema = defineVerb({
  name: "schema",
  summary: "print the JSON schema of a cluster's configuration, for editors",
  run: async () => (await import("../config.ts")).printSchema(configurableFlags),
});

const configScheduler = defineClusterVerb({
  name: "scheduler",
  summary: "apply a new scheduler configuration to the running cluster",
  recordedAs: "config scheduler",
  takes: { file: { help: "a KubeSchedulerConfiguration (docs/scheduling.md)", parse: path } },
  flags: { wait: waitFlag },
  examples: ["deno task cluster config scheduler examples/scheduler.yaml"],
  async run({ name }, { file, wait }) {
    const { readSchedulerProfiles } = await import("../../cluster/compat/scheduler/mod.ts");
    const profiles = await readSchedulerProfiles(file, printNote);
    const { configureSchedulers, reconfigureCluster } = await import("../../cluster/operations/reshape/mod.ts");
    await reconfigureCluster(
      name,
      { waitMs: wait, report: ok },
      (reshaping) => configureSchedulers(reshaping, profiles),
    );
  },
});

export const configVerbs: VerbGroup = {
  name: "config",
  summary: "view and change a cluster's configuration",
  verbs: [configView, configSchema, configScheduler],
};
