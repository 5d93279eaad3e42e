import { table } from "../../cli/output.ts";
import { defineVerb } from "../../cli/verb.ts";
import { reexecInNewNamespaces } from "../containers/own_machine.ts";
import { count, emitResult, log, outputFlags } from "./emit.ts";

export const volumes = defineVerb({
  name: "volumes",
  summary: "a crash-test volume without a fault, beside one of the default class; needs root and /dev/fuse",
  flags: { rounds: { value: "<n>", help: "how often", parse: count(1, 50), default: 5 }, ...outputFlags },
  async run({ output, out, rounds }) {
    const code = await reexecInNewNamespaces(Deno.args);
    if (code !== null) return code;
    const result = await (await import("../volumes.ts")).benchVolumes(rounds, log);
    const rows = result.workloads.map(({ name, standard, crashTest }) =>
      [name, standard.cpuMs, crashTest.cpuMs, standard.wallMs, crashTest.wallMs].map(String)
    );
    const header = ["WORKLOAD", "STANDARD CPU MS", "CRASH-TEST CPU MS", "STANDARD WALL MS", "CRASH-TEST WALL MS"];
    return await emitResult({ output, out }, result, () => table(header, rows));
  },
});
