import { outputFlag } from "../../flags.ts";
import { verb } from "../../verb.ts";

export const imageHistory = verb({
  name: "history",
  summary: "say how an image was made, the newest step first",
  takes: { image: { help: "its name or id" } },
  flags: { output: outputFlag },
  run: async ({ image, output }) => (await import("../../image.ts")).history(image, output),
});
