import type { Lease } from "../api/gen/types.ts";
import { maintenanceLease } from "../api/maintenance.ts";
import { leases } from "../api/resources.ts";
import { availableReplicas } from "./core/capacity.ts";
import { isDividedByCapacity } from "./core/choose.ts";
import { requestsOf } from "./core/kinds.ts";
import type { MemberView } from "./core/situation.ts";
import { memberStatus } from "./core/work_status.ts";
import type { Hub } from "./hub.ts";
import { maxMaintenanceSeconds } from "./limits.ts";
import { runWhileMemberReady } from "./members.ts";
import type { PropagationSettings, Template, Work } from "./types.ts";

/** Builds the member views that a placement needs, and tracks the durations that only the leader can measure. */
export class MemberViews {
  readonly #hub: Hub;
  /** The downtime announced by each member's maintenance Lease, as last seen. */
  readonly #maintenanceMs = new Map<string, number>();
  /** When each workload became unhealthy, by template key and member. Tracked only for application failover. */
  readonly #unhealthySince = new Map<string, ReadonlyMap<string, number>>();

  constructor(hub: Hub) {
    this.#hub = hub;
    const { namespace, name } = maintenanceLease;
    runWhileMemberReady(hub, (member, scope) => {
      const informer = scope.inform<Lease>(member.rest, leases, { namespace, fieldSelector: `metadata.name=${name}` });
      const note = () => {
        const seconds = informer.list()[0]?.spec?.leaseDurationSeconds ?? 0;
        this.#maintenanceMs.set(member.name, Math.min(seconds, maxMaintenanceSeconds) * 1000);
      };
      informer.subscribe({ added: note, updated: note, deleted: note });
      void informer.synced.then(note);
    });
    hub.members.subscribe({ removed: (member) => void this.#maintenanceMs.delete(member.name) });
  }

  /** Returns a view of each member, sorted by name. @param works the template's Works, by member */
  of(
    key: string,
    template: Readonly<Template>,
    settings: PropagationSettings,
    works: ReadonlyMap<string, Readonly<Work>>,
  ): MemberView[] {
    const { members, deps } = this.#hub;
    const now = deps.clock.monotonic();
    const requests = isDividedByCapacity(settings.placement ?? {}) ? requestsOf(template) : undefined;
    const unhealthy = new Map<string, number>();
    const views = members.list().map(({ name, cluster, isReady }): MemberView => {
      const work = works.get(name);
      const health = isReady && work !== undefined ? memberStatus(work).health : "Unknown";
      const since = health === "Unhealthy" && settings.failover?.application !== undefined
        ? this.#unhealthySince.get(key)?.get(name) ?? now
        : undefined;
      if (since !== undefined) unhealthy.set(name, since);
      return {
        name,
        cluster,
        isReady,
        silentMs: Math.max(0, members.liveness.silentMs(name, now) - (this.#maintenanceMs.get(name) ?? 0)),
        readyMs: members.liveness.readyMs(name, now),
        room: requests === undefined ? 0 : availableReplicas(cluster.status, requests),
        healthyAt: health === "Healthy" ? work?.spec.replicas ?? 0 : undefined,
        unhealthyMs: since === undefined ? undefined : now - since,
      };
    });
    if (unhealthy.size > 0) this.#unhealthySince.set(key, unhealthy);
    else this.forget(key);
    return views.sort((a, b) => a.name < b.name ? -1 : 1);
  }

  forget(key: string): void {
    this.#unhealthySince.delete(key);
  }
}
