import { alignsPeriodicRequests, clientRateLimitOf, isInstanceName, ownSchedulerLease } from "../model/mod.ts";
import type { RestClient } from "../../client/types.ts";
import { type Scheduler, type SchedulerConfig, type SchedulerDeps, startScheduler } from "../../scheduler/mod.ts";
import { schedulerSettingsOf } from "./scheduling.ts";
import { apiTransport, electionTransport, instanceClient } from "./clients.ts";
import type { InstanceContext } from "./context.ts";

/** @returns the scheduler, and a client with its identity */
export function startSchedulerInstance(
  context: InstanceContext,
  hostConfig: Pick<SchedulerConfig, "onScheduled">,
  hostDeps: Pick<SchedulerDeps, "modules" | "http">,
): { readonly scheduler: Scheduler; readonly client: RestClient } {
  const { spec, instance, timers, platform } = context;
  const tls = context.identity("scheduler");
  const client = instanceClient(context, { name: "scheduler", tls }, apiTransport(context, { tls }));
  const settings = schedulerSettingsOf(spec);
  const isDefault = settings.profiles.some(({ schedulerName }) => schedulerName === "default-scheduler");
  const scheduler = startScheduler({
    identity: instance.name,
    schedulerName: isDefault ? "default-scheduler" : ownSchedulerLease,
    isInstance: (identity) => isInstanceName("scheduler", identity),
    ...settings,
    timers: { ...timers.leaderElection, alignsRenewals: alignsPeriodicRequests(spec) },
    clientRateLimit: clientRateLimitOf(spec, "scheduler"),
    ...hostConfig,
  }, {
    client,
    electionClient: instanceClient(context, { name: "scheduler", tls }, electionTransport(context, tls)),
    ...hostDeps,
    ...platform,
  });
  return { scheduler, client };
}
