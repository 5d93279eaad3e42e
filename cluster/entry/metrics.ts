import { parseArgs } from "node:util";
import { metricsServer, startMetrics } from "../../addons/metrics/mod.ts";
import { goDurationMs } from "../../base/go_duration.ts";
import { runInPod } from "./_pod.ts";

/** `sauropod.dev/metrics`. argv: `[--metric-resolution 15s]` */

const { "metric-resolution": resolution } = parseArgs({ options: { "metric-resolution": { type: "string" } } }).values;
if (resolution !== undefined && goDurationMs(resolution) < 1000) {
  console.error(`--metric-resolution is "${resolution}": give a second or more, such as 15s`);
  Deno.exit(2);
}

const { port, certificateDirectory } = metricsServer;
await runInPod("metrics", ({ platform, client, ca, token, host, read }) =>
  startMetrics({
    address: `tcp:${host}:${port}`,
    serving: { cert: read(`${certificateDirectory}/tls.crt`), key: read(`${certificateDirectory}/tls.key`) },
    kubelets: { ca, token },
    ...(resolution === undefined ? {} : { resolutionMs: goDurationMs(resolution) }),
  }, { ...platform, client }));
