import { image, path } from "../../flags.ts";
import { verb } from "../../verb.ts";

export const imageLoad = verb({
  name: "load",
  summary: "load images from a docker save archive or an OCI layout",
  takes: {
    file: { help: "an archive (optionally compressed) or an OCI layout directory; - for standard input", parse: path },
  },
  flags: {
    tag: { value: "<image>", short: "-t", help: "name for the image, if the archive holds exactly one", parse: image },
  },
  examples: ["docker save app:1 | deno task cluster image load -"],
  run: async ({ file, tag }) => (await import("../../image.ts")).load(file, tag),
});
