import { namespaceFlag, outputFlag, parseObjectName } from "../flags.ts";
import { defineClusterVerb } from "../verb.ts";

export const why = defineClusterVerb({
  name: "why",
  summary: "explain a pod's scheduling, with every filter result and score",
  takes: { pod: { help: "pod name", parse: (text: string) => parseObjectName(text.replace(/^pods?\//, "")) } },
  flags: {
    namespace: namespaceFlag,
    output: outputFlag,
  },
  examples: ["deno task cluster why web-0 -o json    # all nodes"],
  run: async (cluster, given) => (await import("../why.ts")).explainPod(cluster, given),
});
