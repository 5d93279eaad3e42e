import { defineVerb } from "../../cli/verb.ts";
import { describeMachine } from "../machine.ts";
import { podKinds } from "../step_names.ts";
import { count, emitResult, log, outputFlags, subsetParser } from "./emit.ts";

const steps = [...podKinds, "kernel"] as const;
const parseSteps = subsetParser(steps);
const defaultSizes = [100, 1_000, 5_000, 50_000];

export const decisions = defineVerb({
  name: "decisions",
  summary: "the time of one scheduling decision beside kube-scheduler's, and the WebAssembly kernel beside JavaScript",
  flags: {
    only: { value: "<steps>", help: `some of ${steps.join(",")}`, parse: parseSteps },
    nodes: {
      value: "<sizes>",
      help: "the sizes of the cluster, by commas",
      parse: (text: string): readonly number[] => text.split(",").map(count(20, 100_000)),
      defaultText: defaultSizes.join(","),
    },
    pods: {
      value: "<n>",
      help: "measured pods of each size, kind and scheduler",
      parse: count(1, 10_000),
      default: 100,
    },
    seconds: { value: "<n>", help: "stop a size and kind early after this long", parse: count(1, 3_600), default: 12 },
    warmUp: { value: "<n>", help: "earlier pods of each kind and scheduler", parse: count(0, 10_000), default: 500 },
    ...outputFlags,
  },
  async run(given) {
    const { measureKernels } = await import("../decisions/kernel.ts");
    const { measureDecisions } = await import("../decisions/live.ts");
    const { decisionTable, kernelTable } = await import("../decisions/tables.ts");
    const { only = steps, pods, seconds, warmUp } = given;
    const nodes = [...new Set(given.nodes ?? defaultSizes)].sort((a, b) => a - b);
    const kinds = podKinds.filter((kind) => only.includes(kind));
    const machine = await describeMachine();
    const rows = kinds.length === 0 ? [] : await measureDecisions({ nodes, kinds, pods, seconds, warmUp, log });
    const kernels = only.includes("kernel") ? nodes.map((size) => measureKernels(size)) : [];
    const text = () =>
      [
        ...rows.length > 0 ? [decisionTable(rows)] : [],
        ...kernels.length > 0 ? [kernelTable(kernels)] : [],
        `load average before: ${machine.loadAverage.join(" ")}, commit ${machine.commit}`,
      ].join("\n\n");
    const result = {
      benchmark: "decisions",
      input: { nodes, pods, seconds, warmUp },
      machine,
      decisions: rows,
      kernels,
    };
    await emitResult(given, result, text);
  },
});
