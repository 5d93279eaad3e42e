import { image, objectName } from "../../flags.ts";
import { clusterVerb } from "../../verb.ts";

export const containerCommit = clusterVerb({
  name: "commit",
  summary: "create an image from a container's current file system",
  takes: { pod: { help: "pod name", parse: objectName }, image: { help: "name of the new image", parse: image } },
  flags: {
    namespace: {
      value: "<namespace>",
      short: "-n",
      help: "namespace of the pod",
      parse: objectName,
      default: "default",
    },
    container: { value: "<container>", short: "-c", help: "container name", defaultText: "the first" },
  },
  examples: ["deno task cluster container commit web web:tuned"],
  notes: "The image excludes volumes, /etc/hosts, /etc/hostname and /etc/resolv.conf.",
  run: async (cluster, given) => (await import("../../container.ts")).commit(cluster, given),
});
