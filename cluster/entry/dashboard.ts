import { dashboardPod, readMountedPageFiles, startDashboard } from "../../addons/dashboard/mod.ts";
import { runInPod } from "./_pod.ts";

/** The entry point of the `sauropod.dev/dashboard` image. */

await runInPod("dashboard", async ({ platform, tls, servers, host, read }) => {
  const client = platform.network.http.client({ tls });
  const probes = servers.map(async (url) => {
    await (await client.fetch(`${url}/livez`)).body?.cancel();
    return url;
  });
  const server = await Promise.any(probes).finally(() => client.close());
  return startDashboard({
    address: `tcp:${host}:${dashboardPod.port}`,
    cluster: { name: "sauropod", server, ca: tls.ca },
    files: readMountedPageFiles(read),
    owner: null,
    plane: null,
  }, platform);
});
