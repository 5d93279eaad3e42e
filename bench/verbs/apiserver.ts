import { defineVerb } from "../../cli/verb.ts";
import { apiSteps } from "../step_names.ts";
import { controlPlanesFlag, count, emitResult, log, outputFlags, profileFlag, subsetParser } from "./emit.ts";

const steps = subsetParser(apiSteps);

export const apiserver = defineVerb({
  name: "apiserver",
  summary: "creates, lists, watch fan-out, definitions, memory and failover of the apiserver",
  flags: {
    only: { value: "<steps>", help: `some of ${apiSteps.join(",")} (default: all)`, parse: steps },
    pods: { value: "<n>", help: "pods created, and listed", parse: count(1, 100_000), default: 10_000 },
    watchers: { value: "<n>", help: "watches of the fan-out", parse: count(1, 10_000), default: 1_000 },
    events: { value: "<n>", help: "events of the fan-out", parse: count(1, 100_000), default: 500 },
    definitions: { value: "<n>", help: "CustomResourceDefinitions", parse: count(1, 10_000), default: 100 },
    kills: { value: "<n>", help: "SIGKILLs of an apiserver", parse: count(1, 1_000), default: 6 },
    controlPlanes: controlPlanesFlag,
    profile: profileFlag,
    ...outputFlags,
  },
  async run({ only, profile, output, out, ...given }) {
    const { benchApiServer, formatResultTable } = await import("../apiserver/run.ts");
    const profiled = profile === undefined ? {} : { profile };
    const result = await benchApiServer({ ...given, ...profiled, steps: only ?? apiSteps, log });
    await emitResult({ output, out }, result, () => formatResultTable(result));
  },
});
