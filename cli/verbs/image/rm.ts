import { verb } from "../../verb.ts";

export const imageRm = verb({
  name: "rm",
  summary: "remove images or their tags",
  takes: { images: { help: "image names or IDs", many: true } },
  notes: "Running containers keep the layers that they use.",
  run: async ({ images }) => (await import("../../image.ts")).rm(images),
});
