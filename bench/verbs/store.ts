import { defineVerb } from "../../cli/verb.ts";
import { defaultStoreSteps, storeSteps } from "../step_names.ts";
import { count, emitResult, log, outputFlags, subsetParser } from "./emit.ts";

const steps = subsetParser(storeSteps);

export const store = defineVerb({
  name: "store",
  summary: "latency, rate, failover and memory of three store members, beside etcd's",
  flags: {
    against: {
      value: "<peer>",
      help: "etcd: three members of this machine's etcd in the same run, A B B A",
      choices: ["etcd"],
    },
    only: {
      value: "<steps>",
      help: `some of ${storeSteps.join(",")} (default: all but memory)`,
      parse: steps,
    },
    seconds: { value: "<n>", help: "of each steady step of a run", parse: count(1, 3_600), default: 3 },
    kills: { value: "<n>", help: "SIGKILLs of the leader in each of two runs", parse: count(1, 1_000), default: 5 },
    stops: { value: "<n>", help: "SIGSTOPs of the leader in each of two runs", parse: count(1, 1_000), default: 2 },
    seed: { value: "<s>", help: "of keys and values", parse: count(0, Number.MAX_SAFE_INTEGER), default: 1 },
    ...outputFlags,
  },
  async run({ against, only, ...given }) {
    const [{ compareStores }, { tableOf }] = await Promise.all([
      import("../store/compare.ts"),
      import("../store/table.ts"),
    ]);
    const result = await compareStores({ ...given, against: against ?? null, steps: only ?? defaultStoreSteps, log });
    await emitResult(given, result, () => tableOf(result));
  },
});
