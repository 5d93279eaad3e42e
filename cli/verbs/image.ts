import { image, outputFlag, path } from "../flags.ts";
import { defineVerb, rerunInUserNamespace, type VerbGroup } from "../verb.ts";

const each = (text: string, before: readonly string[] = []): readonly string[] => [...before, text];

const eachImage = (text: string, before: readonly string[] = []): readonly string[] => [...before, image(text)];

const imageBuild = defineVerb({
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
  run: async ({ directory, ...flags }) => (await import("../image_build.ts")).build(directory, flags),
});

const imageLoad = defineVerb({
  name: "load",
  summary: "load images from a docker save archive or an OCI layout",
  takes: {
    file: { help: "an archive (optionally compressed) or an OCI layout directory; - for standard input", parse: path },
  },
  flags: {
    tag: { value: "<image>", short: "-t", help: "name for the image, if the archive holds exactly one", parse: image },
  },
  examples: ["docker save app:1 | deno task cluster image load -"],
  run: async ({ file, tag }) => (await import("../image.ts")).load(file, tag),
});

const imagePull = defineVerb({
  name: "pull",
  summary: "pull an image from a registry",
  takes: { image: { help: "image reference, e.g. nginx:1.27 or ghcr.io/owner/app@sha256:...", parse: image } },
  notes: "Credentials come from ~/.docker/config.json. Mirrors and CA certificates come from certs.d/REGISTRY/ " +
    "(hosts.toml, ca.crt) in SAUROPOD_HOME or /etc/containerd.",
  run: async ({ image }) => (await import("../image.ts")).pull(image),
});

const imagePush = defineVerb({
  name: "push",
  summary: "push an image to a registry",
  takes: { image: { help: "image reference, e.g. localhost:5000/app:1", parse: image } },
  examples: [
    "deno task cluster image tag app:1 localhost:5000/app:1 && deno task cluster image push localhost:5000/app:1",
  ],
  notes:
    "Credentials come from ~/.docker/config.json. `deno task cluster up --registry 5000` runs a registry at localhost:5000.",
  run: async ({ image }) => (await import("../image.ts")).push(image),
});

const imageLs = defineVerb({
  name: "ls",
  summary: "list the images that this machine's clusters share",
  flags: {
    all: { short: "-a", help: "include the unnamed images of the build cache" },
    output: outputFlag,
  },
  run: async ({ all, output }) => (await import("../image.ts")).ls(output, all),
});

const imageHistory = defineVerb({
  name: "history",
  summary: "show an image's build steps, newest first",
  takes: { image: { help: "image name or ID" } },
  flags: { output: outputFlag },
  run: async ({ image, output }) => (await import("../image.ts")).history(image, output),
});

const imageTag = defineVerb({
  name: "tag",
  summary: "add a tag to an image",
  takes: { image: { help: "image name or ID" }, name: { help: "the new image name", parse: image } },
  run: async ({ image, name }) => (await import("../image.ts")).tag(image, name),
});

const imageSave = defineVerb({
  name: "save",
  summary: "save images to an archive that docker, podman and skopeo can load",
  takes: {
    file: { help: "the archive to write; - for standard output", parse: path },
    images: { help: "image names or IDs", many: true },
  },
  examples: ["deno task cluster image save - app:1 | gzip > app.tar.gz"],
  run: async ({ file, images }) => (await import("../image.ts")).save(file, images),
});

const imageRm = defineVerb({
  name: "rm",
  summary: "remove images or their tags",
  takes: { images: { help: "image names or IDs", many: true } },
  notes: "Running containers keep the layers that they use.",
  run: async ({ images }) => (await import("../image.ts")).rm(images),
});

export const imageVerbs: VerbGroup = {
  name: "image",
  summary: "manage the container images that this machine's clusters share",
  verbs: [imageBuild, imageLoad, imagePull, imagePush, imageLs, imageHistory, imageTag, imageSave, imageRm],
  elsewhere: rerunInUserNamespace,
};
