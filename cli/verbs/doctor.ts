import { CliError, exitCode } from "../../cluster/errors.ts";
import { outputFlag } from "../flags.ts";
import { verb } from "../verb.ts";
import { workerRuntimes } from "../../cluster/model/runtimes.ts";

export const doctor = verb({
  name: "doctor",
  summary: "say what this machine and its clusters lack, and the commands that bring it",
  flags: {
    runtime: {
      value: "<runtime>",
      help: "what clusters are to run containers with",
      choices: ["auto", ...workerRuntimes],
      default: "auto",
    },
    output: outputFlag,
    fix: { help: "show what needs root (user namespaces, id ranges, lingering), ask, and change it for good" },
    yes: { help: "with --fix: do not ask" },
  },
  notes: "\nExit code 3: something is missing without which a cluster does not work.",
  async run({ runtime, output, fix, yes }) {
    if (yes && !fix) throw new CliError(exitCode.usage, "--yes goes with --fix");
    if (fix && output === "json") throw new CliError(exitCode.usage, "--fix has no JSON output");
    if (fix) return await (await import("../doctor_fix.ts")).fix({ isConfirmed: yes });
    return await (await import("../doctor.ts")).doctor(runtime, output);
  },
});
