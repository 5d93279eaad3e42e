import { clusterVerb } from "../verb.ts";

export const trace = clusterVerb({
  name: "trace",
  summary: "follow a traced request to its commit, or list the newest ones (docs/tracing.md)",
  onWorkers: true,
  takes: { traceId: { help: "32 hexadecimal digits", optional: true } },
  run: async (cluster, { traceId }) => (await import("../trace.ts")).trace(cluster, traceId),
});
