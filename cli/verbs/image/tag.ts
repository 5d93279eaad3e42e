import { image } from "../../flags.ts";
import { verb } from "../../verb.ts";

export const imageTag = verb({
  name: "tag",
  summary: "add a tag to an image",
  takes: { image: { help: "image name or ID" }, name: { help: "the new image name", parse: image } },
  run: async ({ image, name }) => (await import("../../image.ts")).tag(image, name),
});
