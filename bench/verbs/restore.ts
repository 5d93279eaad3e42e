import { table } from "../../cli/output.ts";
import { defineVerb } from "../../cli/verb.ts";
import { reexecInNewNamespaces } from "../containers/own_machine.ts";
import { count, emitResult, log, outputFlags } from "./emit.ts";

export const restore = defineVerb({
  name: "restore",
  summary: "backup restore of a cluster with 20 CRDs and 10 pods, beside setting it up again; needs root and busybox",
  flags: { rounds: { value: "<n>", help: "how often", parse: count(1, 50), default: 3 }, ...outputFlags },
  async run({ output, out, rounds }) {
    const code = await reexecInNewNamespaces(Deno.args);
    if (code !== null) return code;
    const result = await (await import("../restore.ts")).benchRestore(rounds, log);
    const rows = Object.entries(result.seconds).flatMap(([shape, steps]) =>
      Object.entries(steps).map(([step, values]) => [shape, step, values.join(" ")])
    );
    return await emitResult({ output, out }, result, () => table(["CLUSTER", "STEP", "SECONDS"], rows));
  },
});
