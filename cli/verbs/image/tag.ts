import { image } from "../../flags.ts";
import { verb } from "../../verb.ts";

export const imageTag = verb({
  name: "tag",
  summary: "give an image another name",
  takes: { image: { help: "its name or id" }, name: { help: "the other name", parse: image } },
  run: async ({ image, name }) => (await import("../../image.ts")).tag(image, name),
});
