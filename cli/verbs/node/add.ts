import { maxWorkers } from "../../../cluster/model/addresses.ts";
import { waitFlag, wholeNumber } from "../../flags.ts";
import { ok } from "../../output.ts";
import { clusterVerb } from "../../verb.ts";

export const nodeAdd = clusterVerb({
  name: "add",
  summary: "add workers and wait until they are Ready",
  flags: {
    count: { value: "<n>", help: "number of workers to add", parse: wholeNumber, max: maxWorkers, default: 1 },
    wait: waitFlag,
  },
  async run({ name }, { count, wait }) {
    const { reshape, scaleWorkers } = await import("../../../cluster/reshape/mod.ts");
    const options = { waitMs: wait, tell: ok };
    await reshape(name, options, (it) => scaleWorkers(it, it.spec.workers + count, { force: false }));
  },
});
