import { defineClusterVerb } from "../verb.ts";

export const trace = defineClusterVerb({
  name: "trace",
  summary: "show the spans of a traced request, or list recent traces (docs/tracing.md)",
  onWorkers: true,
  takes: { traceId: { help: "trace ID of 32 hexadecimal digits", optional: true } },
  run: async (cluster, { traceId }) => (await import("../trace.ts")).trace(cluster, traceId),
});
