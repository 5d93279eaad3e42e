import { namespaceFlag, objectName, outputFlag } from "../flags.ts";
import { clusterVerb } from "../verb.ts";

export const why = clusterVerb({
  name: "why",
  summary: "explain a pod's scheduling, with every filter result and score",
  takes: { pod: { help: "pod name", parse: (text: string) => objectName(text.replace(/^pods?\//, "")) } },
  flags: {
    namespace: namespaceFlag,
    output: outputFlag,
  },
  examples: ["deno task cluster why web-0 -o json    # all nodes"],
  run: async (cluster, given) => (await import("../why.ts")).why(cluster, given),
});
