import { outputFlag } from "../../flags.ts";
import { verb } from "../../verb.ts";

export const imageLs = verb({
  name: "ls",
  summary: "list the images that this machine's clusters share",
  flags: {
    all: { short: "-a", help: "also those without a name, which builds keep to be quick" },
    output: outputFlag,
  },
  run: async ({ all, output }) => (await import("../../image.ts")).ls(output, all),
});
