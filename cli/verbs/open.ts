import { namespaceFlag, parseObjectName } from "../flags.ts";
import { defineClusterVerb } from "../verb.ts";

export const open = defineClusterVerb({
  name: "open",
  summary: "open a Service in the browser",
  takes: { service: { help: "Service name", parse: parseObjectName } },
  flags: {
    namespace: { ...namespaceFlag, help: "namespace of the Service" },
    port: {
      value: "<port>",
      help: "name or number of the Service port",
      defaultText: "the port named http, or else the first",
    },
    url: { help: "print the URL instead of opening a browser" },
  },
  examples: ["deno task cluster open hello", "deno task cluster open ingress -n kube-system --port https --url"],
  notes: "If this machine cannot reach the cluster's network, a port forward on 127.0.0.1 runs until Ctrl-C.",
  run: async (cluster, given) => (await import("../open.ts")).openService(cluster, given),
});
