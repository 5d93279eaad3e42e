/** The retry loops that dial, on real sockets and a clock that runs a thousand times as fast. */
import { configMaps } from "../../api/resources.ts";
import { createInformer, createRestClient, createTransport } from "../../client/mod.ts";
import { startBalancer } from "../../cluster/host/balancer/balancer.ts";
import type { Platform, Timers, TlsIdentity } from "../../platform/mod.ts";
import { createSleep } from "../../platform/sleep.ts";
import { connectStore } from "../../store/mod.ts";
import { PeerLink } from "../../store/peer/peer_link.ts";
import { MemberDialer } from "../../store/routes.ts";
import type { Place } from "./peers.ts";

const speed = 1_000;

/** Starts a loop that keeps trying to reach `place`. @returns a function that stops it */
export type RetryLoop = (place: Place, tls: TlsIdentity, platform: Platform) => () => unknown;

/** The same platform, faster, and calling `onAttempt` for each dial and request. */
export function hastened(real: Platform, onAttempt: () => void): Platform {
  const { frames, http } = real.network;
  const schedule: Timers["schedule"] = (delayMs, fn) => real.timers.schedule(delayMs / speed, fn);
  return {
    ...real,
    clock: { ...real.clock, monotonic: () => speed * real.clock.monotonic() },
    timers: { schedule, sleep: createSleep(schedule) },
    network: {
      ...real.network,
      frames: { ...frames, dial: (...args) => (onAttempt(), frames.dial(...args)) },
      http: {
        ...http,
        client(options) {
          const client = http.client(options);
          return { ...client, fetch: (...args) => (onAttempt(), client.fetch(...args)) };
        },
      },
    },
  };
}

export const retryLoops = {
  "the loop of a store's client": ({ host, port }, tls, platform) => {
    const endpoints = [`tcp:${host}:${port}`];
    const store = connectStore({ endpoints, currentEndpoints: () => endpoints, tls }, platform);
    return () => store.close();
  },
  "the loop of a member's link to its peer": ({ host, port }, tls, { network, timers }) => {
    const ignore = () => {};
    const link = new PeerLink({
      routes: new MemberDialer(network.frames, { tls }),
      address: `tcp:${host}:${port}`,
      tickMs: 500,
      hello: { kind: "hello", version: 4, clusterId: "leaks", from: "a", to: "b", address: "" },
      onOpened: ignore,
      onLost: ignore,
      onRefused: ignore,
      onUnreachable: ignore,
      onWelcome: ignore,
    });
    const tick = () => {
      for (let ticks = link.connected ? 1 : 4; ticks > 0; ticks--) link.tick();
      timer = timers.schedule(500, tick);
    };
    let timer = timers.schedule(0, tick);
    return () => (timer.cancel(), link.close());
  },
  "the loop of an informer": ({ host, port }, tls, platform) => {
    const transport = createTransport({ endpoints: [`https://${host}:${port}`], tls }, platform);
    const client = createRestClient(transport, { encoding: "json", userAgent: "leaks" });
    const informers = Array.from({ length: 5 }, () => createInformer(client, configMaps, {}, platform));
    for (const informer of informers) informer.start();
    return () => (informers.forEach((informer) => informer.stop()), transport.close());
  },
  "the loop of the balancer's probes": ({ host, port }, { ca }, platform) => {
    const backends = [{ address: `tcp:${host}:${port}`, url: `https://${host}:${port}` }];
    const timers = { healthPeriodMs: 500, healthTimeoutMs: 3_000 };
    return startBalancer({ listen: [], backends, ca, timers }, platform).stop;
  },
} satisfies Record<string, RetryLoop>;
