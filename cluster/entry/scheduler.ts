import type { Component } from "../../platform/mod.ts";
import { loadUserModules } from "../../platform/deno/mod.ts";
import type { SchedulingTiming } from "../../scheduler/mod.ts";
import { clusterPaths } from "../directory/paths.ts";
import { schedulerSettingsOf } from "../wiring/scheduling.ts";
import { startSchedulerInstance } from "../wiring/scheduler.ts";
import { outboundClients } from "./_egress.ts";
import { type EntryContext, readIdentity, runEntry } from "./_entry.ts";
import { withMetrics } from "./_serving.ts";

/** The capacity of the `/timings` ring buffer. A client must poll before it wraps to see every timing. */
const maxTimings = 16_384;

export async function scheduler(entry: EntryContext): Promise<Component> {
  const { spec, instance, platform } = entry;
  const hasUserPlugins = schedulerSettingsOf(spec).profiles.some(({ userPlugins }) => userPlugins?.length);
  const timings = timingLog();
  const { scheduler, client } = startSchedulerInstance(entry, { onScheduled: timings.add }, {
    modules: hasUserPlugins ? await loadUserModules() : undefined,
    http: outboundClients(spec, platform).http,
  });
  // The cluster's directory has mode 0700, so only its owner can connect.
  const socket = `${clusterPaths.run}/${instance.name}.sock`;
  // Remove a socket left by a killed predecessor. No other process uses this name.
  await platform.disk.remove(socket);
  const server = Deno.serve({ path: socket, onListen: () => {} }, (request) => {
    const url = new URL(request.url);
    if (url.pathname === "/timings") {
      const pluginFailures = scheduler.userPlugins.flatMap(({ failure }) => failure ?? []);
      return Response.json({ ...timings.after(Number(url.searchParams.get("after") ?? 0)), pluginFailures });
    }
    const why = url.pathname === "/why" ? scheduler.why(url.searchParams.get("pod") ?? "") : null;
    return why === null ? new Response("not found", { status: 404 }) : Response.json(why);
  });
  const component = {
    ready: scheduler.ready,
    async stop() {
      await scheduler.stop();
      await server.shutdown();
    },
  };
  return await withMetrics(entry, component, { tls: readIdentity("scheduler"), client });
}

if (import.meta.main) await runEntry(scheduler);

/** Returns a ring buffer of the latest timings, numbered from 1. */
function timingLog() {
  const ring: SchedulingTiming[] = [];
  let count = 0;
  return {
    add(timing: SchedulingTiming): void {
      ring[count++ % maxTimings] = timing;
    },
    /** Returns the timings numbered above `after`, oldest first. `next` is the `after` of the next call. */
    after(after: number): { next: number; timings: SchedulingTiming[] } {
      const from = Math.max(after, count - maxTimings, 0);
      const timings = Array.from({ length: Math.max(0, count - from) }, (_, i) => ring[(from + i) % maxTimings]);
      return { next: count, timings: timings.filter((each) => each !== undefined) };
    },
  };
}
