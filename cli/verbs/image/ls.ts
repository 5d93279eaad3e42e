import { outputFlag } from "../../flags.ts";
import { verb } from "../../verb.ts";

export const imageLs = verb({
  name: "ls",
  summary: "list the images that this machine's clusters share",
  flags: {
    all: { short: "-a", help: "include the unnamed images of the build cache" },
    output: outputFlag,
  },
  run: async ({ all, output }) => (await import("../../image.ts")).ls(output, all),
});
