import { usageError } from "../../cluster/system/mod.ts";
import { clusterOptions } from "../../cluster/options/mod.ts";
import { outputFlag } from "../flags.ts";
import { defineVerb } from "../verb.ts";

export const doctor = defineVerb({
  name: "doctor",
  summary: "check this machine and its clusters, and suggest fixes",
  flags: {
    runtime: { ...clusterOptions.runtime, help: "container runtime to check for" },
    output: outputFlag,
    fix: {
      help:
        "apply the permanent fixes that need root (user namespaces, subordinate IDs, lingering), after confirmation",
    },
    yes: { help: "apply the fixes of --fix without confirmation" },
    systemWide: {
      help: "with --fix: turn AppArmor's restriction of user namespaces off for all programs, as suits a CI runner",
    },
    lowPorts: { help: "with --fix: let all users listen on ports from 80 on, so that 80 and 443 can be mapped" },
  },
  notes: "\nExit code 3: a requirement for running a cluster is not met.",
  async run({ runtime, output, fix, yes, systemWide, lowPorts }) {
    if (yes && !fix) throw usageError("--yes goes with --fix");
    if (systemWide && !fix) throw usageError("--system-wide goes with --fix");
    if (lowPorts && !fix) throw usageError("--low-ports goes with --fix");
    if (fix && output === "json") throw usageError("--fix has no JSON output");
    if (fix) return await (await import("../doctor_fix.ts")).fix({ isConfirmed: yes, systemWide, lowPorts });
    return await (await import("../doctor.ts")).doctor(runtime, output);
  },
});
