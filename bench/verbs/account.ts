import { defineVerb } from "../../cli/verb.ts";
import { exitCode } from "../../cluster/system/errors.ts";
import { costBreakdownSteps } from "../step_names.ts";
import { controlPlanesFlag, count, emitResult, log, outputFlags, profileFlag, subsetParser } from "./emit.ts";

const steps = subsetParser(costBreakdownSteps);

export const account = defineVerb({
  name: "account",
  summary: "wake-ups, system calls and CPU of each process for one write and one pod, beside their floor",
  flags: {
    only: { value: "<steps>", help: `by commas: ${costBreakdownSteps.join(", ")}`, parse: steps },
    rate: { value: "<n>", help: "writes, or pods, a second", parse: count(1, 1_000), default: 100 },
    seconds: { value: "<s>", help: "of each step", parse: count(1, 600), default: 10 },
    nodes: { value: "<n>", help: "nodes without kubelets", parse: count(1, 5_000), default: 1_000 },
    warmUp: { value: "<n>", help: "writes, or pods, before the count", parse: count(0, 100_000), default: 1_000 },
    controlPlanes: controlPlanesFlag,
    profile: profileFlag,
    ...outputFlags,
  },
  async run(given) {
    const { costBreakdownText, benchCostBreakdown } = await import("../account/run.ts");
    const result = await benchCostBreakdown({ ...given, only: given.only ?? costBreakdownSteps, log });
    await emitResult(given, result, () => costBreakdownText(result));
    return exitCode.ok;
  },
});
