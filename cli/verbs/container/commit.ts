import { image, objectName } from "../../flags.ts";
import { clusterVerb } from "../../verb.ts";

export const containerCommit = clusterVerb({
  name: "commit",
  summary: "make an image of a container as it is now",
  takes: { pod: { help: "its name", parse: objectName }, image: { help: "what to call the image", parse: image } },
  flags: {
    namespace: { value: "<namespace>", short: "-n", help: "of the pod", parse: objectName, default: "default" },
    container: { value: "<container>", short: "-c", help: "which of the pod's", defaultText: "the first" },
  },
  examples: ["deno task cluster container commit web web:tuned"],
  notes: "Volumes are not in it, nor are /etc/hosts, /etc/hostname and /etc/resolv.conf.",
  run: async (cluster, given) => (await import("../../container.ts")).commit(cluster, given),
});
