import { table } from "../../cli/output.ts";
import { defineVerb } from "../../cli/verb.ts";
import { exitCode } from "../../cluster/system/errors.ts";
import { percentile } from "../../experiments/report/statistics.ts";
import { count, emitResult, log, outputFlags } from "./emit.ts";

export const ingress = defineVerb({
  name: "ingress",
  summary: "the ingress add-on's proxy beside nginx, under wrk",
  flags: {
    rounds: { value: "<n>", help: "turns of each", parse: count(1, 99), default: 5 },
    seconds: { value: "<n>", help: "of each load", parse: count(1, 600), default: 2 },
    connections: { value: "<n>", help: "at full load", parse: count(1, 256), default: 32 },
    hosts: { value: "<n>", help: "that the proxies know", parse: count(1, 100_000), default: 100 },
    ...outputFlags,
  },
  async run({ output, out, ...options }) {
    const result = await (await import("../ingress/run.ts")).benchIngress(options, log);
    const { rows, machine } = result;
    const cells = rows.map(({ scheme, through, perSecond, perCpuSecond, p50Micros, p99Micros, failed }) => {
      return [scheme, through, ...[perSecond, perCpuSecond, p50Micros, p99Micros].map(spread), String(failed)];
    });
    await emitResult(
      { output, out },
      result,
      () =>
        table(["SCHEME", "THROUGH", "REQUESTS/S", "PER CPU SECOND", "P50 US", "P99 US", "FAILED"], cells) +
        `\nmedian (least-most); load average before: ${machine.loadAverage.join(" ")}, commit ${machine.commit}`,
    );
    return rows.some(({ failed }) => failed > 0) ? exitCode.violated : exitCode.ok;
  },
});

function spread(values: readonly number[]): string {
  return `${percentile(values, 50)} (${Math.min(...values)}-${Math.max(...values)})`;
}
