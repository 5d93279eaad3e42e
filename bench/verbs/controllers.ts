import { defineVerb } from "../../cli/verb.ts";
import { exitCode } from "../../cluster/system/errors.ts";
import { controllerSteps } from "../controllers/names.ts";
import { controlPlanesFlag, count, emitResult, log, outputFlags, profileFlag, subsetParser } from "./emit.ts";

const steps = subsetParser(controllerSteps);

export const controllers = defineVerb({
  name: "controllers",
  summary: "scaling, many Deployments, a namespace's end, a killed controller manager and an idle one",
  flags: {
    only: { value: "<steps>", help: `some of ${controllerSteps.join(",")}`, parse: steps },
    runs: { value: "<n>", help: "of each step", parse: count(1, 100), default: 3 },
    percent: { value: "<n>", help: "of the usual numbers of nodes and objects", parse: count(1, 1_000), default: 100 },
    controlPlanes: controlPlanesFlag,
    profile: profileFlag,
    ...outputFlags,
  },
  async run(given) {
    const { benchControllers } = await import("../controllers/run.ts");
    const result = await benchControllers({ ...given, log });
    const text = () =>
      [
        ...result.figures.map(({ step, input, unit, values, cpuSeconds }) =>
          `${step.padEnd(12)} ${input.padEnd(28)} ${values.join(" ")} ${unit}  (CPU ${cpuSeconds.join(" ")} s)`
        ),
        `load average before: ${result.machine.loadAverage.join(" ")}, commit ${result.machine.commit}`,
      ].join("\n");
    await emitResult(given, result, text);
    return exitCode.ok;
  },
});
