import { defineVerb } from "../../cli/verb.ts";
import { count, emitResult, log, outputFlags, subsetParser } from "./emit.ts";

const steps = ["services", "policies", "dns"] as const;
const someSteps = subsetParser(steps);

export const network = defineVerb({
  name: "network",
  summary: "Services by nft and userspace, NetworkPolicies, DNS beside CoreDNS; as root",
  flags: {
    only: { value: "<steps>", help: `some of ${steps.join(",")} (default: all)`, parse: someSteps },
    services: { value: "<n>", help: "with two endpoints each", parse: count(1, 10_000), default: 10_000 },
    policies: { value: "<n>", help: "with two pods each", parse: count(1, 10_000), default: 1_000 },
    samples: {
      value: "<n>",
      help: "changes a run; ten times as many connections",
      parse: count(1, 2_000),
      default: 300,
    },
    seconds: { value: "<n>", help: "of questions to each DNS server, a run", parse: count(1, 600), default: 3 },
    runs: { value: "<n>", help: "of each step", parse: count(1, 50), default: 5 },
    ...outputFlags,
  },
  async run({ only, output, out, ...input }) {
    const childExitCode = await (await import("../containers/own_machine.ts")).reexecInNewNamespaces(Deno.args);
    if (childExitCode !== null) return childExitCode;
    const { benchNetwork, tableOf } = await import("../network/run.ts");
    const result = await benchNetwork({ ...input, steps: only ?? steps }, log);
    return await emitResult({ output, out }, result, () => tableOf(result));
  },
});
