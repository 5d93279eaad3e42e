import { alignsPeriodicRequests, apiServerUrls, outageBackoffMs } from "../model/mod.ts";
import { createRestClient, createTransport, type Transport, type TransportOptions } from "../../client/mod.ts";
import type { RestClient } from "../../client/types.ts";
import type { TlsIdentity } from "../../platform/mod.ts";
import type { InstanceContext } from "./context.ts";

/** How long in-flight requests may finish when the set of apiservers changes. Watches then reconnect. */
const finishMs = 5_000;

/** Returns a transport to the apiservers that follows changes in their number. */
export function apiTransport(
  { currentSpec, platform }: Pick<InstanceContext, "currentSpec" | "platform">,
  options: Omit<TransportOptions, "endpoints">,
): Transport {
  let spec = currentSpec();
  const connect = () =>
    createTransport(
      {
        streamsWrites: true,
        ...options,
        http2: "only",
        alignsProbes: alignsPeriodicRequests(spec),
        endpoints: apiServerUrls(spec),
      },
      platform,
    );
  let transport = connect();
  return (path, init) => {
    const current = currentSpec();
    if (current.controlPlanes !== spec.controlPlanes || current.machineId !== spec.machineId) {
      spec = current;
      platform.timers.schedule(finishMs, transport.close);
      transport = connect();
    }
    return transport(path, init);
  };
}

/** Returns a transport for leader election, whose short timeout lets a renewal retry elsewhere before its deadline. */
export function electionTransport(context: InstanceContext, tls: TlsIdentity): Transport {
  return apiTransport(context, { tls, requestTimeoutMs: context.timers.leaderElection.renewDeadlineMs / 3 });
}

/** Returns an instance's JSON client, which its host may replace with one that calls the apiserver directly. */
export function instanceClient(
  { directClient, timers }: Pick<InstanceContext, "directClient" | "timers">,
  { name, tls }: { readonly name: string; readonly tls: TlsIdentity },
  transport: Transport,
): RestClient {
  const clientOver = (each: Transport) => componentClient({ timers }, name, each);
  return directClient?.(tls, transport, clientOver) ?? clientOver(transport);
}

/** Returns a component's client, which reads objects without their managed fields. */
export function componentClient(
  { timers }: Pick<InstanceContext, "timers">,
  name: string,
  transport: Transport,
  encoding: "json" | "msgpack" = "json",
): RestClient {
  return createRestClient(transport, {
    encoding,
    unmanaged: true,
    userAgent: `sauropod-${name}`,
    outageBackoffMs: outageBackoffMs(timers),
  });
}
