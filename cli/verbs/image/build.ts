import { image, path } from "../../flags.ts";
import { verb } from "../../verb.ts";

const each = (text: string, before: readonly string[] = []): readonly string[] => [...before, text];

const eachImage = (text: string, before: readonly string[] = []): readonly string[] => [...before, image(text)];

export const imageBuild = verb({
  name: "build",
  summary: "make an image as a Dockerfile says",
  takes: { directory: { help: "what COPY sees", parse: path } },
  flags: {
    tag: { value: "<image>", short: "-t", help: "what to call it; may come again", parse: eachImage },
    file: {
      value: "<path>",
      short: "-f",
      help: "the Dockerfile; - for standard input",
      parse: path,
      defaultText: "DIRECTORY/Dockerfile",
    },
    buildArg: { value: "<name=value>", help: "the value of an ARG; may come again", parse: each },
    target: { value: "<stage>", help: "end with this stage" },
    secret: {
      value: "<id=name,src=path>",
      help: "for RUN --mount=type=secret; or id=name,env=VARIABLE; may come again",
      parse: each,
    },
    platform: { value: "<os/arch>", help: "must be this machine's" },
    noCache: { help: "carry out every step again" },
  },
  examples: ["deno task cluster image build . -t app:1"],
  notes: "RUN has the machine's network, and wants root. docs/images.md says how to make a base without a registry.",
  run: async ({ directory, ...flags }) => (await import("../../image_build.ts")).build(directory, flags),
});
