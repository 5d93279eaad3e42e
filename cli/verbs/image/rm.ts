import { verb } from "../../verb.ts";

export const imageRm = verb({
  name: "rm",
  summary: "remove images, or names of them",
  takes: { images: { help: "names or ids", many: true } },
  notes: "Containers that run keep what they were started from.",
  run: async ({ images }) => (await import("../../image.ts")).rm(images),
});
