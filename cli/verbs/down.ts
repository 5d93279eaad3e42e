import { CliError, exitCode } from "../../cluster/errors.ts";
import { nameFlag, stretchFlag } from "../flags.ts";
import { verb } from "../verb.ts";

export const down = verb({
  name: "down",
  summary: "end the cluster and remove all it has made (idempotent)",
  flags: { name: nameFlag, all: { help: "every cluster" }, wait: stretchFlag },
  async run({ name, all }, sources) {
    if (all && sources.get("name") === "flag") {
      throw new CliError(exitCode.usage, "--all and --name contradict each other: nothing was removed");
    }
    await (await import("../down.ts")).down(all ? null : name);
  },
});
