import { table } from "../../cli/output.ts";
import { defineVerb } from "../../cli/verb.ts";
import { CliError, exitCode } from "../../cluster/system/errors.ts";
import { type RowName, rows } from "../virtual/rows.ts";
import { benchVirtual, type Outcome } from "../virtual/run.ts";
import { emitResult, log, outputFlags, subsetParser } from "./emit.ts";

const names = Object.keys(rows) as RowName[];
const parseRows = subsetParser(names);

function textOf(outcome: Outcome): string {
  if ("failure" in outcome) return outcome.failure;
  const { cpuSeconds, peakMb, note } = outcome;
  return `${cpuSeconds.toFixed(cpuSeconds < 10 ? 2 : 1)} s, ${Math.round(peakMb)} MB${note ? `; ${note}` : ""}`;
}

export const virtual = defineVerb({
  name: "virtual",
  summary: "CPU time and memory of commands in virtual time: surveys, experiments and scheduling",
  flags: {
    only: { value: "<rows>", help: `some of ${names.join(",")}`, parse: parseRows },
    against: { value: "<directory>", help: "another checkout, which runs each row too" },
    manifests: { value: "<path>", help: "an application to survey in the row manifests, which is otherwise left out" },
    ...outputFlags,
  },
  async run({ output, out, against, manifests, only = names.filter((name) => name !== "manifests" || manifests) }) {
    if (only.includes("manifests") && manifests === undefined) {
      throw new CliError(exitCode.usage, "The row manifests needs --manifests");
    }
    const interruption = new AbortController();
    for (const signal of ["SIGINT", "SIGTERM"] as const) {
      Deno.addSignalListener(signal, () => interruption.abort(new CliError(exitCode.interrupted, "Interrupted")));
    }
    const result = await benchVirtual({ only, against, manifests }, log, interruption.signal);
    const head = ["WHAT", "THIS CHECKOUT", ...result.against === null ? [] : [result.against]];
    const cells = result.rows.map(({ what, own, other }) => [what, textOf(own), ...other ? [textOf(other)] : []]);
    await emitResult({ output, out }, result, () => table(head, cells));
    return result.rows.some(({ own }) => "failure" in own) ? exitCode.violated : exitCode.ok;
  },
});
