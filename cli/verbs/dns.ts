import { objectName } from "../flags.ts";
import { clusterVerb } from "../verb.ts";

export const dns = clusterVerb({
  name: "dns",
  summary: "ask the cluster's DNS as a pod would: search path first",
  takes: { domain: { help: "web, web.shop, example.org, or an address" } },
  flags: {
    namespace: {
      value: "<namespace>",
      short: "-n",
      help: "of the pod that would ask",
      parse: objectName,
      default: "default",
    },
    type: { value: "<type>", help: "A (the default), AAAA, SRV, PTR, CNAME, TXT" },
  },
  examples: ["deno task cluster dns _http._tcp.web --type SRV -n shop"],
  run: async (cluster, given) => (await import("../dns.ts")).askDns(cluster, given),
});
