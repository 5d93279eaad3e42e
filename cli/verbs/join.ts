import { nameFlag, names, outputFlag, waitFlag } from "../flags.ts";
import { verb } from "../verb.ts";

export const join = verb({
  name: "join",
  summary: "make this machine a worker of a cluster on another one",
  takes: { server: { help: "ADDRESS:PORT of that cluster's API" } },
  flags: {
    token: { value: "<token>", help: "that deno task cluster token create has made there", required: true },
    discoveryTokenCaCertHash: {
      value: "<hashes>",
      help: "by which the cluster is known: sha256:...",
      parse: names,
      required: true,
    },
    nodeName: { value: "<name>", help: "of this machine in the cluster", defaultText: "its hostname" },
    name: { ...nameFlag, help: "what the cluster is called on this machine" },
    wait: waitFlag,
    output: outputFlag,
    retain: { help: "when it fails, keep what was made" },
  },
  notes: "\nThe command is printed by deno task cluster token create, on the cluster's machine.",
  run: async ({ server, wait, ...given }) => (await import("../join.ts")).join({ ...given, server, waitMs: wait }),
});
