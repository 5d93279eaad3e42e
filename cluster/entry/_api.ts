import { createTransport, type Transport, type TransportOptions } from "../../client/mod.ts";
import { apiServerUrls } from "../model/addresses.ts";
import type { Entry } from "./_entry.ts";

/** For requests that are under way when the apiservers change. Watches are opened again after it. */
const finishMs = 5_000;

/** A component's way to the apiservers, however many they are by now. */
export function apiTransport(
  { currentSpec, platform }: Entry,
  options: Omit<TransportOptions, "endpoints">,
): Transport {
  let spec = currentSpec();
  const connect = () => createTransport({ ...options, http2: "only", endpoints: apiServerUrls(spec) }, platform);
  let transport = connect();
  return (path, init) => {
    if (currentSpec().controlPlanes !== spec.controlPlanes) {
      spec = currentSpec();
      platform.timers.schedule(finishMs, transport.close);
      transport = connect();
    }
    return transport(path, init);
  };
}
