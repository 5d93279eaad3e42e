import { createDenoPlatform, postHttps } from "../../platform/deno/mod.ts";
import { forwardPort, portForwardsOf } from "../rootless/port_forward.ts";
import { serveEgress } from "../rootless/egress.ts";
import { isEgressDenied, serveTcpEgress } from "../rootless/tcp_egress.ts";
import { servePulls } from "../rootless/pulls.ts";
import { layout, writeTextAtomic } from "../home.ts";
import { openImageStore } from "../images.ts";
import { clusterCidr } from "../model/addresses.ts";
import { mappedPortForwards } from "../network/port_mappings.ts";
import { identify } from "../host/processes.ts";
import { readOwnSpec } from "../spec_file.ts";

// argv: the data directory. The one process of a rootless cluster that has the machine's network: it lets kubectl in,
// pulls images, and goes on with what pods and the control plane send outside. Started detached before the supervisor, and ended after it; who started it does so again when it dies.
Deno.chdir(Deno.args[0] ?? "");
const spec = readOwnSpec();
const platform = createDenoPlatform({ component: "gate" });
const { network } = platform;
for (const socket of [layout.pulls, layout.outlet, layout.egress]) await Deno.remove(socket).catch(() => {}); // a killed one's
await servePulls(`unix:${layout.pulls}`, await openImageStore(platform), network.frames);
await serveTcpEgress(`unix:${layout.outlet}`, (host) => isEgressDenied(host, clusterCidr(spec)), network);
await serveEgress(`unix:${layout.egress}`, { postHttps, http: network.http }, network.frames);
if (spec.store !== undefined) {
  const [{ forwardEtcd }, { readTls }] = await Promise.all([
    import("../rootless/etcd_egress.ts"),
    import("./_store.ts"),
  ]);
  await forwardEtcd(spec.store.endpoints, spec.store.tls ? readTls(spec.store) : null, platform);
}
for (const { outside, inside } of [...portForwardsOf(spec), ...mappedPortForwards(spec)]) {
  await forwardPort({ from: outside, to: inside }, network);
}
// Last: who reads it finds every door open.
await writeTextAtomic(layout.forwarderPid, JSON.stringify(identify(Deno.pid)) + "\n");
