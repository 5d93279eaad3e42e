import { objectName } from "../../flags.ts";
import { clusterVerb } from "../../verb.ts";

export const containerDiff = clusterVerb({
  name: "diff",
  summary: "what a container has added (A), changed (C) and deleted (D)",
  takes: { pod: { help: "its name", parse: objectName } },
  flags: {
    namespace: { value: "<namespace>", short: "-n", help: "of the pod", parse: objectName, default: "default" },
    container: { value: "<container>", short: "-c", help: "which of the pod's", defaultText: "the first" },
  },
  examples: ["deno task cluster container diff web"],
  run: async (cluster, given) => (await import("../../container.ts")).diff(cluster, given),
});
