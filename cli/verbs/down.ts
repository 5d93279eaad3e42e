import { usageError } from "../../cluster/system/mod.ts";
import { nameFlag, timeoutScalingWaitFlag } from "../flags.ts";
import { defineVerb } from "../verb.ts";

export const down = defineVerb({
  name: "down",
  summary: "stop the cluster and delete all its data (idempotent)",
  flags: { name: nameFlag, all: { help: "delete every cluster" }, wait: timeoutScalingWaitFlag },
  async run({ name, all }, sources) {
    if (all && sources.get("name") === "flag") {
      throw usageError("--all and --name contradict each other: nothing was removed");
    }
    await (await import("../down.ts")).down(all ? null : name);
  },
});
