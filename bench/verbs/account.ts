import { verb } from "../../cli/verb.ts";
import { exitCode } from "../../cluster/system/errors.ts";
import { accountSteps } from "../step_names.ts";
import { controlPlanesFlag, count, emit, log, outputFlags, profileFlag, subsetParser } from "./emit.ts";

const steps = subsetParser(accountSteps);

export const account = verb({
  name: "account",
  summary: "wake-ups, system calls and CPU of each process for one write and one pod, beside their floor",
  flags: {
    only: { value: "<steps>", help: `by commas: ${accountSteps.join(", ")}`, parse: steps },
    rate: { value: "<n>", help: "writes, or pods, a second", parse: count(1, 1_000), default: 100 },
    seconds: { value: "<s>", help: "of each step", parse: count(1, 600), default: 10 },
    nodes: { value: "<n>", help: "nodes without kubelets", parse: count(1, 5_000), default: 1_000 },
    warmUp: { value: "<n>", help: "writes, or pods, before the count", parse: count(0, 100_000), default: 1_000 },
    controlPlanes: controlPlanesFlag,
    profile: profileFlag,
    ...outputFlags,
  },
  async run(given) {
    const { accountText, benchAccount } = await import("../steady/account.ts");
    const result = await benchAccount({ ...given, only: given.only ?? accountSteps, log });
    await emit(given, result, () => accountText(result));
    return exitCode.ok;
  },
});
