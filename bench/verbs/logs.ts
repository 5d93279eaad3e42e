import { table } from "../../cli/output.ts";
import { defineVerb } from "../../cli/verb.ts";
import { CliError, exitCode } from "../../cluster/system/errors.ts";
import { reexecInNewNamespaces } from "../containers/own_machine.ts";
import { Figures } from "../logs/figures.ts";
import { describeMachine } from "../machine.ts";
import { count, emitResult, log, outputFlags } from "./emit.ts";

export const logs = defineVerb({
  name: "logs",
  summary: "the add-ons logging and metrics in a cluster, and searches beside grep and OpenSearch",
  flags: {
    only: { value: "<part>", help: "live needs root", choices: ["live", "search"] },
    lines: { value: "<n>", help: "that are searched", parse: count(1, 100_000_000), default: 300_000 },
    rounds: { value: "<n>", help: "of each search", parse: count(1, 1_000), default: 20 },
    against: { value: "<peer>", help: "on the PATH", choices: ["opensearch"] },
    ...outputFlags,
  },
  async run({ output, out, only, ...options }) {
    const code = only === "search" ? null : await reexecInNewNamespaces(Deno.args);
    if (code !== null) return code;
    const machine = await describeMachine();
    const figures = new Figures();
    if (only !== "search") await (await import("../logs/live.ts")).benchLiveLogging(figures, log);
    if (only !== "live") {
      log(`storing and searching ${options.lines} lines`);
      const interruption = new AbortController();
      for (const signal of ["SIGINT", "SIGTERM"] as const) {
        Deno.addSignalListener(signal, () => interruption.abort(new CliError(exitCode.interrupted, "Interrupted")));
      }
      await (await import("../logs/search.ts")).benchSearch(options, figures, interruption.signal);
    }
    const result = { benchmark: "logs", ...options, machine, rows: figures.rows() };
    const cells = result.rows.map((row) => Object.values(row).map(String));
    await emitResult(
      { output, out },
      result,
      () =>
        table(["WHAT", "UNIT", "MEDIAN", "P95", "LEAST", "MOST", "SAMPLES"], cells) +
        `\nload average before: ${machine.loadAverage.join(" ")}, commit ${machine.commit}`,
    );
    return exitCode.ok;
  },
});
