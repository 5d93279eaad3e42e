import { nameFlag, names, outputFlag, waitFlag } from "../flags.ts";
import { defineVerb } from "../verb.ts";

export const join = defineVerb({
  name: "join",
  summary: "join this machine to a cluster on another machine, as a worker or with a control plane",
  takes: { server: { help: "ADDRESS:PORT of the cluster's API server" } },
  flags: {
    token: { value: "<token>", help: "bootstrap token, from deno task cluster token create", required: true },
    discoveryTokenCaCertHash: {
      value: "<hashes>",
      help: "public key hash of the cluster's CA certificate: sha256:...",
      parse: names,
      required: true,
    },
    controlPlane: { help: "also run a store member, apiserver, scheduler and controller manager here" },
    certificateKey: { value: "<key>", help: "key that decrypts the cluster's keys, for --control-plane" },
    nodeName: { value: "<name>", help: "name of this machine's Node", defaultText: "its hostname" },
    vxlan: { help: "send pod traffic through VXLAN, even where direct routes work" },
    name: { ...nameFlag, help: "local name for the cluster" },
    wait: waitFlag,
    output: outputFlag,
    retain: { help: "keep the cluster's files and processes on failure, for debugging" },
  },
  notes: "\nThe command is printed by deno task cluster token create, on the cluster's machine.",
  run: async ({ server, wait, ...given }) => (await import("../join.ts")).join({ ...given, server, waitMs: wait }),
});
