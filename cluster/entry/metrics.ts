import { pathToFileURL } from "node:url";
import { metricsServer, startMetricsServer, type UsageFunction } from "../../addons/metrics/mod.ts";
import { parseDurationMs, parsePortNumber } from "../../base/values/mod.ts";
import { extensionServerFlags, extensionServerOptions, listenAddress, resolveContainerPath, runInPod } from "./_pod.ts";
import { exitWithUsageError, readSettings, withMinimum } from "./_settings.ts";

/** The entry point of the `sauropod.dev/metrics` image. docs/addons.md lists its flags. */

const settings = readSettings(Deno.args, "METRICS", {
  ...extensionServerFlags,
  "metric-resolution": withMinimum(parseDurationMs, "1s"),
  "kubelet-certificate-authority": String,
  "heapster-port": parsePortNumber,
  "simulated-usage": String,
});

async function loadUsage(path: string): Promise<UsageFunction> {
  const module = await import(pathToFileURL(resolveContainerPath(path)).href).catch((error) =>
    exitWithUsageError(`--simulated-usage: ${error}`)
  );
  return typeof module.default === "function"
    ? module.default
    : exitWithUsageError(`${path} has no function as its default export`);
}

const { "kubelet-certificate-authority": kubeletCa, "heapster-port": heapsterPort, "simulated-usage": file } = settings;
const simulatedUsage = file === undefined ? undefined : await loadUsage(file);
await runInPod("metrics", (pod) =>
  startMetricsServer({
    ...extensionServerOptions(metricsServer, settings, pod),
    kubelets: { ...pod.tls, ...kubeletCa && { ca: pod.read(kubeletCa) }, token: pod.token },
    resolutionMs: settings["metric-resolution"],
    heapsterAddress: heapsterPort === undefined ? undefined : listenAddress(pod, heapsterPort),
    simulatedUsage,
  }, { ...pod.platform, client: pod.client }), settings);
