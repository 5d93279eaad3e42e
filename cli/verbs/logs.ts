import { CliError, exitCode } from "../../cluster/errors.ts";
import { duration, outputFlag, wholeNumber } from "../flags.ts";
import { clusterVerb } from "../verb.ts";

export const logs = clusterVerb({
  name: "logs",
  summary: "print a component's log, or everyone's; with --query search the logs of pods",
  onWorkers: true,
  takes: { component: { help: "e.g. store-0, kubelet-worker-1", optional: true } },
  flags: {
    follow: { short: "-f", help: "go on as it grows" },
    tail: { value: "<n>", help: "how many lines", parse: wholeNumber, max: 1_000_000_000, default: 100 },
    query: { short: "-q", value: "<query>", help: "search what the add-on logging has stored; '*' is all" },
    since: { value: "<duration>", help: "how far back --query looks", parse: duration },
    output: outputFlag,
  },
  examples: ["deno task cluster logs --query 'ns:web AND level:error' --since 1h -f"],
  async run(cluster, { query, ...given }) {
    if (query !== undefined && given.component !== undefined) {
      throw new CliError(exitCode.usage, "--query searches the logs of pods, and takes no component", {
        hint: "put a query of several words in quotes",
      });
    }
    if (query !== undefined) return await (await import("../log_search.ts")).searchLogs(cluster, { ...given, query });
    if (given.since !== undefined || given.output !== "text") {
      throw new CliError(exitCode.usage, "--since and --output go with --query", {
        hint: "--query '*' matches every line",
      });
    }
    await (await import("../logs.ts")).logs(cluster, given);
  },
});
