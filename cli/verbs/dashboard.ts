import { chosenCluster } from "../chosen_cluster.ts";
import { nameFlag, path, port } from "../flags.ts";
import { verb } from "../verb.ts";

export const dashboard = verb({
  name: "dashboard",
  summary: "show the cluster in the browser: its map, objects, logs, terminals, faults",
  flags: {
    name: nameFlag,
    kubeconfig: { value: "<file>", help: "show the cluster of this file instead, any Kubernetes", parse: path },
    context: { value: "<name>", help: "of that file, or of your usual kubeconfig" },
    port: { value: "<port>", help: "on 127.0.0.1", parse: port, defaultText: "8801, or a free one" },
    url: { help: "print the address and open no browser" },
  },
  examples: ["deno task cluster dashboard", "deno task cluster dashboard --context production --url"],
  notes: "It serves until Ctrl-C. Whoever has the printed address acts as the kubeconfig's user.",
  run: async (given, sources) =>
    (await import("../dashboard/serve.ts")).serveDashboard({
      ...given,
      name: await chosenCluster(given.name, sources),
    }),
});
