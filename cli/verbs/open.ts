import { objectName } from "../flags.ts";
import { clusterVerb } from "../verb.ts";

export const open = clusterVerb({
  name: "open",
  summary: "show a Service in the browser",
  takes: { service: { help: "its name", parse: objectName } },
  flags: {
    namespace: { value: "<namespace>", short: "-n", help: "of the Service", parse: objectName, default: "default" },
    port: { value: "<port>", help: "its name or number", defaultText: "the first that is called http, or the first" },
    url: { help: "only print the address" },
  },
  examples: ["deno task cluster open hello", "deno task cluster open ingress -n kube-system --port https --url"],
  notes: "Where this machine cannot reach the cluster's network, a port of 127.0.0.1 is forwarded until Ctrl-C.",
  run: async (cluster, given) => (await import("../open.ts")).openService(cluster, given),
});
