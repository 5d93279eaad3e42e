import { defineVerb } from "../verb.ts";

export const kind = defineVerb({
  name: "kind",
  summary: "run kind's commands without Docker: create cluster, delete cluster, get, export, load, version",
  flags: {
    quiet: { help: "write nothing to standard error", short: "-q" },
    verbosity: { value: "<n>", help: "accepted and ignored", short: "-v" },
    version: { help: "print the version of kind that is imitated" },
  },
  takes: { args: { help: "kind's command and flags", optional: true, many: true } },
  passesThrough: true,
  examples: ["deno task cluster kind create cluster --name demo", "deno task cluster kind load docker-image --help"],
  notes: "The package's program sauropod-kind is the same command in one word (docs/kind.md).",
  async run({ quiet, version, args }) {
    const flags = [...quiet ? ["--quiet"] : [], ...version ? ["--version"] : []];
    return await (await import("../kind/main.ts")).runKind([...flags, ...args]);
  },
});
