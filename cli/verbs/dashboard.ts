import { chosenCluster } from "../chosen_cluster.ts";
import { nameFlag, path, port } from "../flags.ts";
import { defineVerb } from "../verb.ts";

export const dashboard = defineVerb({
  name: "dashboard",
  summary: "open the web dashboard: cluster map, objects, logs, terminals and fault injection",
  flags: {
    name: nameFlag,
    kubeconfig: {
      value: "<file>",
      help: "show the cluster of this kubeconfig instead; it can be any Kubernetes cluster",
      parse: path,
    },
    context: { value: "<name>", help: "kubeconfig context to use, from --kubeconfig or your default kubeconfig" },
    port: { value: "<port>", help: "port to serve on, at 127.0.0.1", parse: port, defaultText: "8801, or a free one" },
    url: { help: "print the URL instead of opening a browser" },
  },
  examples: ["deno task cluster dashboard", "deno task cluster dashboard --context production --url"],
  notes: "The dashboard runs until Ctrl-C. Anyone with the printed URL acts as the kubeconfig's user.",
  run: async (given, sources) =>
    (await import("../dashboard/serve.ts")).serveDashboard({
      ...given,
      name: await chosenCluster(given.name, sources),
    }),
});
