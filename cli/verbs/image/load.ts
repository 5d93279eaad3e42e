import { image, path } from "../../flags.ts";
import { verb } from "../../verb.ts";

export const imageLoad = verb({
  name: "load",
  summary: "load images from a file of docker save, or an OCI layout",
  takes: {
    file: { help: "the archive, compressed or not, or a layout's directory; - for standard input", parse: path },
  },
  flags: {
    tag: { value: "<image>", short: "-t", help: "what to call it, when the archive holds one image", parse: image },
  },
  examples: ["docker save app:1 | deno task cluster image load -"],
  run: async ({ file, tag }) => (await import("../../image.ts")).load(file, tag),
});
