import { path } from "../../flags.ts";
import { verb } from "../../verb.ts";

export const imageSave = verb({
  name: "save",
  summary: "write images to a file that docker, podman and skopeo load",
  takes: {
    file: { help: "the archive; - for standard output", parse: path },
    images: { help: "names or ids", many: true },
  },
  examples: ["deno task cluster image save - app:1 | gzip > app.tar.gz"],
  run: async ({ file, images }) => (await import("../../image.ts")).save(file, images),
});
