import { image, path } from "../../flags.ts";
import { verb } from "../../verb.ts";

const each = (text: string, before: readonly string[] = []): readonly string[] => [...before, text];

const eachImage = (text: string, before: readonly string[] = []): readonly string[] => [...before, image(text)];

export const imageBuild = verb({
  name: "build",
  summary: "build an image from a Dockerfile",
  takes: { directory: { help: "the build context", parse: path } },
  flags: {
    tag: { value: "<image>", short: "-t", help: "name of the image; can be repeated", parse: eachImage },
    file: {
      value: "<path>",
      short: "-f",
      help: "path of the Dockerfile; - for standard input",
      parse: path,
      defaultText: "DIRECTORY/Dockerfile",
    },
    buildArg: { value: "<name=value>", help: "set a build argument (ARG); can be repeated", parse: each },
    target: { value: "<stage>", help: "build up to this stage" },
    secret: {
      value: "<id=name,src=path>",
      help: "secret for RUN --mount=type=secret, also as id=name,env=VARIABLE; can be repeated",
      parse: each,
    },
    platform: { value: "<os/arch>", help: "target platform; only this machine's is supported" },
    noCache: { help: "do not use the build cache" },
  },
  examples: ["deno task cluster image build . -t app:1"],
  notes:
    "RUN uses the host's network. docs/images.md explains what it needs, and how to make a base image without a registry.",
  run: async ({ directory, ...flags }) => (await import("../../image_build.ts")).build(directory, flags),
});
