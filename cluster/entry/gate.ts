import { createDenoPlatform, postHttps } from "../../platform/deno/mod.ts";
import { forwardPort, portForwardsOf } from "../host/rootless/port_forward.ts";
import { serveEgress } from "../host/rootless/egress.ts";
import { servePodEgress } from "../host/network/host_access.ts";
import { servePulls } from "../host/rootless/pulls.ts";
import { clusterPaths } from "../directory/paths.ts";
import { openImageStore } from "../host/images/mod.ts";
import { forwardMappings } from "../host/network/port_server.ts";
import { identifyProcess, recordProcess } from "../system/processes.ts";
import { readOwnSpec } from "../directory/spec_file.ts";
import { listenWhenPossible } from "../host/balancer/outside_listener.ts";

// The port forwarder of a rootless cluster, and its only Deno process on the host's network. It forwards the API's
// port and mapped ports, pulls images, and carries the egress of pods and the control plane. It starts before the
// supervisor and ends after it. The file keeps its released name, because running clusters restart it by this path.
// argv: the data directory.
Deno.chdir(Deno.args[0] ?? "");
const spec = readOwnSpec();
const platform = createDenoPlatform({ component: "gate" });
const { network } = platform;
// Remove the sockets that a killed port forwarder left behind.
for (const socket of [clusterPaths.pulls, clusterPaths.outlet, clusterPaths.egress]) {
  await Deno.remove(socket).catch(() => {});
}
await servePulls(`unix:${clusterPaths.pulls}`, await openImageStore(platform), network.frames);
await servePodEgress(`unix:${clusterPaths.outlet}`, spec, network);
await serveEgress(`unix:${clusterPaths.egress}`, { postHttps, http: network.http }, network.frames);
if (spec.store !== undefined) {
  const [{ forwardEtcd }, { readExternalStoreTls }] = await Promise.all([
    import("../host/rootless/etcd_egress.ts"),
    import("./_store.ts"),
  ]);
  await forwardEtcd(spec.store.endpoints, spec.store.tls ? readExternalStoreTls(spec.store) : null, platform);
}
for (const { outside, inside } of portForwardsOf(spec)) {
  const listen = () => forwardPort({ from: outside, to: inside }, network);
  await (outside === `tcp:${spec.listen}:${spec.port}` ? listenWhenPossible(listen, platform) : listen());
}
await forwardMappings(platform);
// Written last, so that a reader of this file finds every port forward listening.
await recordProcess(clusterPaths.forwarderPid, identifyProcess(Deno.pid));
