import { image, namespaceFlag, parseObjectName } from "../flags.ts";
import { defineClusterVerb, rerunInUserNamespace, type VerbGroup } from "../verb.ts";

const flags = {
  namespace: namespaceFlag,
  container: { value: "<container>", short: "-c", help: "container name", defaultText: "the first" },
} as const;

const containerDiff = defineClusterVerb({
  name: "diff",
  summary: "list the files that a container has added (A), changed (C) or deleted (D)",
  takes: { pod: { help: "pod name", parse: parseObjectName } },
  flags,
  examples: ["deno task cluster container diff web"],
  run: async (cluster, given) => (await import("../container.ts")).diff(cluster, given),
});

const containerCommit = defineClusterVerb({
  name: "commit",
  summary: "create an image from a container's current file system",
  takes: { pod: { help: "pod name", parse: parseObjectName }, image: { help: "name of the new image", parse: image } },
  flags,
  examples: ["deno task cluster container commit web web:tuned"],
  notes: "The image excludes volumes, /etc/hosts, /etc/hostname and /etc/resolv.conf.",
  run: async (cluster, given) => (await import("../container.ts")).commit(cluster, given),
});

export const containerVerbs: VerbGroup = {
  name: "container",
  summary: "inspect a container's writable layer, or commit it to an image",
  verbs: [containerDiff, containerCommit],
  elsewhere: rerunInUserNamespace,
};
