import { parseIntegerBetween } from "../../base/values/mod.ts";
import { usageError } from "../../cluster/system/mod.ts";
import { path, port, waitFlag } from "../flags.ts";
import { defineVerb } from "../verb.ts";

export const demo = defineVerb({
  name: "demo",
  summary: "show how a cluster heals: three zones, an application under traffic, the map and a guided tour",
  flags: {
    file: {
      value: "<path>",
      short: "-f",
      help: "your own application: a file, directory, kustomization or chart, or - for standard input; repeatable",
      parse: (text: string, before: readonly string[] = []) => [...before, path(text)],
    },
    tour: { value: "<directory>", help: "experiment files that replace the built-in tour", parse: path },
    terminal: { help: "show it in this terminal instead of a browser" },
    simulated: { help: "simulate the pods, also where containers could run" },
    workers: {
      value: "<n>",
      help: "number of nodes, 3 to 12",
      parse: (text: string) => parseIntegerBetween(text, 3, 12),
      default: 3,
    },
    port: { value: "<port>", help: "port to serve on, at 127.0.0.1", parse: port, defaultText: "8801, or a free one" },
    url: { help: "print the URL instead of opening a browser" },
    out: { value: "<directory>", help: "record the requests and the timeline as CSV", parse: path },
    wait: waitFlag,
  },
  examples: ["deno task cluster demo", "deno task cluster demo -f app.yaml --terminal"],
  notes: "It creates a cluster of its own, which Ctrl-C removes.",
  async run({ wait, ...given }) {
    if (given.terminal && given.file?.includes("-")) {
      throw usageError("--terminal reads its keys from standard input, so the manifests must be in a file");
    }
    return await (await import("../demo.ts")).demo({ ...given, waitMs: wait });
  },
});
