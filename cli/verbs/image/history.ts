import { outputFlag } from "../../flags.ts";
import { verb } from "../../verb.ts";

export const imageHistory = verb({
  name: "history",
  summary: "show an image's build steps, newest first",
  takes: { image: { help: "image name or ID" } },
  flags: { output: outputFlag },
  run: async ({ image, output }) => (await import("../../image.ts")).history(image, output),
});
