import { pathToFileURL } from "node:url";
import { metricsServer, startMetrics, type UsageFunction } from "../../addons/metrics/mod.ts";
import { duration, portNumber } from "../../base/values/mod.ts";
import { extensionFlags, extensionOptions, inContainer, listenAddress, runInPod } from "./_pod.ts";
import { atLeast, readSettings, refuse } from "./_settings.ts";

/** The entry point of the `sauropod.dev/metrics` image. docs/addons.md lists its flags. */

const settings = readSettings(Deno.args, "METRICS", {
  ...extensionFlags,
  "metric-resolution": atLeast(duration, "1s"),
  "kubelet-certificate-authority": String,
  "heapster-port": portNumber,
  "simulated-usage": String,
});

async function loadUsage(path: string): Promise<UsageFunction> {
  const module = await import(pathToFileURL(inContainer(path)).href).catch((error) =>
    refuse(`--simulated-usage: ${error}`)
  );
  return typeof module.default === "function"
    ? module.default
    : refuse(`${path} has no function as its default export`);
}

const { "kubelet-certificate-authority": kubeletCa, "heapster-port": heapsterPort, "simulated-usage": file } = settings;
const simulatedUsage = file === undefined ? undefined : await loadUsage(file);
await runInPod("metrics", (pod) =>
  startMetrics({
    ...extensionOptions(metricsServer, settings, pod),
    kubelets: { ...pod.tls, ...kubeletCa && { ca: pod.read(kubeletCa) }, token: pod.token },
    resolutionMs: settings["metric-resolution"],
    heapsterAddress: heapsterPort === undefined ? undefined : listenAddress(pod, heapsterPort),
    simulatedUsage,
  }, { ...pod.platform, client: pod.client }), settings);
