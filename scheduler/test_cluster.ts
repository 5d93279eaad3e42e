import { events, nodes, pods } from "../api/resources.ts";
import type { Pod } from "../api/gen/types.ts";
import { conflict } from "../api/status.ts";
import type { EventObject, RestClient } from "../client/mod.ts";
import { createFakeApi, silentLog, testRandom, VirtualTime } from "../client/testing.ts";
import { createMetrics } from "../platform/metrics.ts";
import { type SchedulerConfig, type SchedulerDeps, startScheduler } from "./mod.ts";
import { node, pod, type PodOptions } from "./testing.ts";

export const timing = { leaseDurationMs: 2000, renewDeadlineMs: 1500, retryPeriodMs: 250 };

interface Bind {
  readonly name: string;
  readonly nodeName: string;
}

/** Sets up a fake cluster. `onBind` can throw to fail a bind before the write, or return an error to fail it after. */
export function setUp(onBind: (bind: Bind, tries: number) => Error | null = () => null) {
  const time = new VirtualTime();
  const api = createFakeApi({ clock: time.clock });
  const binds: Bind[] = [];
  const client: RestClient = {
    ...api.client,
    async bind(namespace, name, uid, nodeName) {
      binds.push({ name, nodeName });
      const stored = await api.client.get<Pod>(pods, name, namespace);
      if (stored.metadata?.uid !== uid || (stored.spec?.nodeName ?? "") !== "") throw conflict(pods, name);
      const afterwards = onBind({ name, nodeName }, binds.filter((each) => each.name === name).length);
      await api.client.bind(namespace, name, uid, nodeName);
      if (afterwards !== null) throw afterwards;
    },
  };
  const metrics = createMetrics();
  const start = (identity = "a", config: Partial<SchedulerConfig> = {}, deps: Partial<SchedulerDeps> = {}) =>
    startScheduler({ identity, schedulerName: "default-scheduler", seed: 1, timers: timing, ...config }, {
      client,
      clock: time.clock,
      timers: time.timers,
      random: testRandom(7),
      log: silentLog,
      metrics,
      ...deps,
    });
  return {
    time,
    api,
    binds,
    metrics,
    start,
    addNode: (name: string, options: Parameters<typeof node>[1] = {}) => api.client.create(nodes, node(name, options)),
    addPod: (name: string, options: PodOptions = {}) => api.client.create(pods, pod(name, options)),
    getPod: (name: string) => api.client.get<Pod>(pods, name, "default"),
    where: async (name: string) => (await api.client.get<Pod>(pods, name, "default")).spec?.nodeName ?? "",
    eventsOf: (name: string) =>
      api.objects<EventObject>(events).filter(({ involvedObject }) => involvedObject.name === name),
    async stop(...schedulers: { stop(): Promise<void> }[]) {
      const stopped = Promise.all(schedulers.map((each) => each.stop()));
      await time.advance(5000);
      await stopped;
    },
  };
}
