import { outputFlag, parseObjectName } from "../flags.ts";
import { defineClusterVerb, type VerbGroup } from "../verb.ts";

const portAdd = defineClusterVerb({
  name: "add",
  summary: "forward ports of this machine to a Service's NodePort or a pod's hostPort",
  onWorkers: true,
  recordedAs: "port add",
  // A mapping without a host port takes another free one at each run.
  addsEachTime: ({ mappings }) => mappings.some((text) => !/(^|:)[1-9][\d-]*:\d/.test(text)),
  takes: {
    mappings: { help: "[ADDRESS:][HOSTPORT:]NODEPORT[/udp]; without HOSTPORT, a free one is taken", many: true },
  },
  flags: {
    node: {
      value: "<name>",
      help: "the node to forward to (default: any that answers; for UDP, the first)",
      parse: parseObjectName,
    },
  },
  examples: [
    "deno task cluster port add 8080:30080",
    "deno task cluster port add 0.0.0.0:5353:53/udp --node worker-2",
  ],
  notes: "ADDRESS is 127.0.0.1 by default. The mappings survive stop and start.",
  run: async (cluster, { mappings, node }) => (await import("../port.ts")).portAdd(cluster, mappings, node),
});

const portList = defineClusterVerb({
  name: "list",
  summary: "list the port mappings",
  onWorkers: true,
  flags: { output: outputFlag },
  run: async (cluster, { output }) => (await import("../port.ts")).portList(cluster, output),
});

const portRemove = defineClusterVerb({
  name: "remove",
  summary: "remove port mappings and close their connections",
  onWorkers: true,
  destroys: true,
  recordedAs: "port remove",
  takes: { ports: { help: "[ADDRESS:]HOSTPORT[/udp], as port list shows it", many: true } },
  run: async (cluster, { ports }) => (await import("../port.ts")).portRemove(cluster, ports),
});

export const portVerbs: VerbGroup = {
  name: "port",
  summary: "forward ports of this machine to the cluster's nodes",
  verbs: [portAdd, portList, portRemove],
};
