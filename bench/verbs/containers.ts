import { defineVerb } from "../../cli/verb.ts";
import { containerSteps } from "../step_names.ts";
import { controlPlanesFlag, count, emitResult, log, outputFlags, profileFlag, subsetParser } from "./emit.ts";

const steps = subsetParser(containerSteps);

export const containers = defineVerb({
  name: "containers",
  summary: "containers beside runc's and containerd's, from one to a cluster's; as root",
  flags: {
    only: { value: "<steps>", help: `some of ${containerSteps.join(",")} (default: all)`, parse: steps },
    starts: { value: "<n>", help: "single containers", parse: count(1, 10_000), default: 50 },
    pods: { value: "<n>", help: "pods created one after the other", parse: count(1, 1_000), default: 60 },
    burst: { value: "<n>", help: "pods created at once", parse: count(1, 300), default: 100 },
    controlPlanes: controlPlanesFlag,
    workers: { value: "<n>", help: "nodes", parse: count(1, 16), default: 3 },
    profile: { ...profileFlag, help: "take CPU profiles of the kubelets while the pods are created at once" },
    seed: { value: "<s>", help: "of the layer's files", parse: count(0, Number.MAX_SAFE_INTEGER), default: 1 },
    ...outputFlags,
  },
  async run({ only, profile, output, out, ...given }) {
    const { reexecInNewNamespaces } = await import("../containers/own_machine.ts");
    const childExitCode = await reexecInNewNamespaces(Deno.args);
    if (childExitCode !== null) return childExitCode;
    const { benchContainers, formatResultTable } = await import("../containers/run.ts");
    const profiled = profile === undefined ? {} : { profile };
    const result = await benchContainers({ ...given, ...profiled, steps: only ?? containerSteps, log });
    return await emitResult({ output, out }, result, () => formatResultTable(result));
  },
});
