import { table } from "../../cli/output.ts";
import { defineVerb } from "../../cli/verb.ts";
import { count, emitResult, outputFlags } from "./emit.ts";

export const envtest = defineVerb({
  name: "envtest",
  summary: "start time and memory of the envtest stand-ins, beside the etcd and kube-apiserver on the PATH",
  flags: { rounds: { value: "<n>", help: "starts of each", parse: count(1, 50), default: 4 }, ...outputFlags },
  takes: { suite: { help: "an envtest suite to time on each, after --", optional: true, many: true } },
  passesThrough: true,
  async run({ output, out, rounds, suite }) {
    const result = await (await import("../envtest.ts")).benchEnvtest(rounds, suite);
    const rows = Object.entries(result.figures).flatMap(([subject, figures]) =>
      Object.entries(figures).map(([name, values]) => [subject, name, values.join(" ")])
    );
    await emitResult({ output, out }, result, () => table(["SUBJECT", "FIGURE", "ROUNDS"], rows));
  },
});
