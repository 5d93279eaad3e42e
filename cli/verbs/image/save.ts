import { path } from "../../flags.ts";
import { verb } from "../../verb.ts";

export const imageSave = verb({
  name: "save",
  summary: "save images to an archive that docker, podman and skopeo can load",
  takes: {
    file: { help: "the archive to write; - for standard output", parse: path },
    images: { help: "image names or IDs", many: true },
  },
  examples: ["deno task cluster image save - app:1 | gzip > app.tar.gz"],
  run: async ({ file, images }) => (await import("../../image.ts")).save(file, images),
});
