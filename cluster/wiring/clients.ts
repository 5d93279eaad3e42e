import { alignsRequests, apiServerUrls } from "../model/mod.ts";
import { createRestClient, createTransport, type Transport, type TransportOptions } from "../../client/mod.ts";
import type { RestClient } from "../../client/types.ts";
import type { TlsIdentity } from "../../platform/mod.ts";
import type { InstanceContext } from "./context.ts";

/** For requests that are under way when the apiservers change. Watches are opened again after it. */
const finishMs = 5_000;

/** A transport to the apiservers, however many they are by now. */
export function apiTransport(
  { currentSpec, platform }: Pick<InstanceContext, "currentSpec" | "platform">,
  options: Omit<TransportOptions, "endpoints">,
): Transport {
  let spec = currentSpec();
  const connect = () =>
    createTransport(
      { ...options, http2: "only", alignsProbes: alignsRequests(spec), endpoints: apiServerUrls(spec) },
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

/** For leader election: a renewal that one apiserver leaves unanswered must reach the next before the deadline. */
export function electionTransport(context: InstanceContext, tls: TlsIdentity): Transport {
  return apiTransport(context, { tls, requestTimeoutMs: context.timers.leaderElection.renewDeadlineMs / 3 });
}

/** A component's client, whose writes leave no managed fields. */
export function componentClient(name: string, transport: Transport, encoding: "json" | "msgpack" = "json"): RestClient {
  return createRestClient(transport, { encoding, unmanaged: true, userAgent: `sauropod-${name}` });
}
