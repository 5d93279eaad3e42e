import { usageError } from "../../cluster/system/mod.ts";
import { duration, outputFlag, parseWholeNumber } from "../flags.ts";
import { defineClusterVerb } from "../verb.ts";

export const logs = defineClusterVerb({
  name: "logs",
  summary: "print the log of one component or of all; with --query, search pod logs",
  onWorkers: true,
  takes: { component: { help: "component name, e.g. store-0 or kubelet-worker-1", optional: true } },
  flags: {
    follow: { short: "-f", help: "keep printing new lines" },
    tail: {
      value: "<n>",
      help: "number of most recent lines to print",
      parse: parseWholeNumber,
      max: 1_000_000_000,
      default: 100,
    },
    query: {
      short: "-q",
      value: "<query>",
      help: "search the pod logs that the logging add-on has stored; '*' matches all",
    },
    since: { value: "<duration>", help: "with --query, search only lines newer than this", parse: duration },
    output: outputFlag,
  },
  examples: ["deno task cluster logs --query 'ns:web AND level:error' --since 1h -f"],
  async run(cluster, { query, ...given }) {
    if (query !== undefined && given.component !== undefined) {
      throw usageError("--query searches the logs of pods, and takes no component", {
        hint: "put a query of several words in quotes",
      });
    }
    if (query !== undefined) return await (await import("../log_search.ts")).searchLogs(cluster, { ...given, query });
    if (given.since !== undefined || given.output !== "text") {
      throw usageError("--since and --output go with --query", { hint: "--query '*' matches every line" });
    }
    await (await import("../logs.ts")).logs(cluster, given);
  },
});
