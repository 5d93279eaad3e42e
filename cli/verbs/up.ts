import { fileFlag } from "../flags.ts";
import { configurableFlags, upRequestFromFlags } from "../up_flags.ts";
import { defineVerb } from "../verb.ts";

export const up = defineVerb({
  name: "up",
  summary: "create a cluster and wait until every node is Ready",
  flags: { file: fileFlag, ...configurableFlags },
  examples: [
    "deno task cluster up --name demo --workers 5 --timers upstream",
    "deno task cluster up -f examples/cluster.yaml --workers 2",
  ],
  notes:
    "Flags override environment variables (SAUROPOD_WORKERS), which override the file. cluster config view shows the result.",
  async run({ file, ...flags }, sources) {
    const [{ resolveConfiguration, saveConfigurationRecord }, { up }] = await Promise.all([
      import("../config.ts"),
      import("../up.ts"),
    ]);
    const { optionalRanges, ...record } = await resolveConfiguration(configurableFlags, flags, sources, file);
    // The cast is safe, because each value came from its flag's parser.
    const given = record.values as typeof flags;
    await up({
      ...upRequestFromFlags(given),
      schedulerProfiles: given.schedulerConfig === undefined
        ? undefined
        : await (await import("../scheduler_config.ts")).readSchedulerProfiles(given.schedulerConfig),
      optionalRanges,
      waitMs: given.wait,
      output: given.output,
      retain: given.retain,
      // The JSON lists every component, and scripts expect them to be ready.
      defersStandbys: given.output === "text",
      extras: record.extras,
      seed: () => saveConfigurationRecord(given.name, record),
    });
  },
});
