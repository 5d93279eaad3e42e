import { defineVerb } from "../../cli/verb.ts";
import { exitCode } from "../../cluster/system/errors.ts";
import { controlPlanesFlag, count, emitResult, line, log, outputFlags } from "./emit.ts";

export const failover = defineVerb({
  name: "failover",
  summary: "SIGKILL of the store's leader under writes through the API",
  flags: {
    kills: { value: "<n>", help: "how often", parse: count(1, 1_000), default: 10 },
    writers: { value: "<n>", help: "writing loops at once", parse: count(1, 64), default: 4 },
    controlPlanes: controlPlanesFlag,
    ...outputFlags,
  },
  async run(given) {
    const { benchFailover } = await import("../failover.ts");
    const { result, latencies } = await benchFailover({ ...given, log });
    const text = () =>
      [
        `${result.kills} kills of the store's leader, ${result.acknowledgedWrites} writes acknowledged`,
        line("gap", result.gapMs, "ms"),
        line("write", result.writeMs, "ms"),
        `lost acknowledged writes: ${result.lostAcknowledgedWrites}; outcome unknown: ${result.unknownWrites}`,
        `load average before: ${result.machine.loadAverage.join(" ")}, commit ${result.machine.commit}`,
      ].join("\n");
    await emitResult(given, result, text, latencies);
    return result.lostAcknowledgedWrites > 0 ? exitCode.violated : exitCode.ok;
  },
});
