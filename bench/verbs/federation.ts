import { table } from "../../cli/output.ts";
import { defineVerb } from "../../cli/verb.ts";
import { reexecInNewNamespaces } from "../containers/own_machine.ts";
import { count, emitResult, log, outputFlags } from "./emit.ts";

export const federation = defineVerb({
  name: "federation",
  summary: "a hub and three members: start, memory, propagation, failover and failback; needs root",
  flags: {
    objects: {
      value: "<n>",
      help: "ConfigMaps of the first batch; the second has ten times as many",
      parse: count(1, 10_000),
      default: 1_000,
    },
    rounds: { value: "<n>", help: "how many failovers", parse: count(1, 50), default: 3 },
    ...outputFlags,
  },
  async run({ output, out, objects, rounds }) {
    const code = await reexecInNewNamespaces(Deno.args);
    if (code !== null) return code;
    const { result, latency } = await (await import("../federation/mod.ts")).benchFederation({ objects, rounds, log });
    const { upSeconds, memoryMb, propagationMs, batches, failovers } = result;
    const each = (field: keyof typeof failovers[number]) => failovers.map((round) => round[field]).join(" ");
    const rows = [
      ["up", `${upSeconds} s`],
      ["memory at rest", `${memoryMb} MB`],
      ["an object reaches a member", `p50 ${propagationMs.p50} ms, p99 ${propagationMs.p99} ms`],
      ["member silent to last failed request", `${each("lastFailureSeconds")} s`],
      ["member silent to replicas Ready elsewhere", `${each("failoverSeconds")} s`],
      ["member back to replicas back", `${each("failbackSeconds")} s`],
      ["fewest of 6 replicas Ready meanwhile", each("fewestReady")],
      ...batches.map((
        { objects, seconds, hubCpuSeconds, membersCpuSeconds },
      ) => [
        `${objects} objects to three members`,
        `${seconds} s; CPU: hub ${hubCpuSeconds} s, members ${membersCpuSeconds} s`,
      ]),
    ];
    return await emitResult({ output, out }, result, () => table(["WHAT", "RESULT"], rows), { propagation: latency });
  },
});
