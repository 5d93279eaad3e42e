import { objectName } from "../../flags.ts";
import { clusterVerb } from "../../verb.ts";

export const containerDiff = clusterVerb({
  name: "diff",
  summary: "list the files that a container has added (A), changed (C) or deleted (D)",
  takes: { pod: { help: "pod name", parse: objectName } },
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
  examples: ["deno task cluster container diff web"],
  run: async (cluster, given) => (await import("../../container.ts")).diff(cluster, given),
});
