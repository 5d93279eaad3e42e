import { namespaceFlag } from "../flags.ts";
import { defineClusterVerb } from "../verb.ts";

export const dns = defineClusterVerb({
  name: "dns",
  summary: "resolve a name through the cluster's DNS, with a pod's search path",
  takes: { domain: { help: "the name or IP address to resolve, e.g. web, web.shop, example.org" } },
  flags: {
    namespace: { ...namespaceFlag, help: "namespace whose search path is used" },
    type: { value: "<type>", help: "record type: A (the default), AAAA, SRV, PTR, CNAME or TXT" },
  },
  examples: ["deno task cluster dns _http._tcp.web --type SRV -n shop"],
  run: async (cluster, given) => (await import("../dns.ts")).queryDns(cluster, given),
});
