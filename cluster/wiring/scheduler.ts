import { alignsPeriodicRequests } from "../model/mod.ts";
import type { RestClient } from "../../client/types.ts";
import { type Scheduler, type SchedulerConfig, type SchedulerDeps, startScheduler } from "../../scheduler/mod.ts";
import { schedulerSettingsOf } from "./scheduling.ts";
import { apiTransport, componentClient, electionTransport } from "./clients.ts";
import type { InstanceContext } from "./context.ts";

/** @returns the scheduler, and a client with its identity */
export function startSchedulerInstance(
  context: InstanceContext,
  hostConfig: Pick<SchedulerConfig, "onScheduled">,
  hostDeps: Pick<SchedulerDeps, "modules" | "http">,
): { readonly scheduler: Scheduler; readonly client: RestClient } {
  const { spec, instance, timers, platform } = context;
  const tls = context.identity("scheduler");
  const client = componentClient("scheduler", apiTransport(context, { tls }));
  const scheduler = startScheduler({
    identity: instance.name,
    schedulerName: "default-scheduler",
    ...schedulerSettingsOf(spec),
    timers: { ...timers.leaderElection, alignsRenewals: alignsPeriodicRequests(spec) },
    ...hostConfig,
  }, {
    client,
    electionClient: componentClient("scheduler", electionTransport(context, tls)),
    ...hostDeps,
    ...platform,
  });
  return { scheduler, client };
}
