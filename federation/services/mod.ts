/** Services across clusters: the Multi-Cluster Services API in the members, and the load balancers of the hub. */
import type { RestClient } from "../../client/mod.ts";
import type { FederationDeps, LifecycleScope } from "../context.ts";
import { type Members, runWhileMemberReady } from "../members.ts";
import { startHubServices } from "./hub_services.ts";
import { type ClusterSet, MemberServices } from "./member_services.ts";

export interface ServicesContext {
  readonly hub: RestClient;
  readonly hubId: string;
  /** Must already be synced, because imports from any cluster missing here are deleted. */
  readonly members: Pick<Members, "subscribe">;
  readonly scope: LifecycleScope;
}

export function startMultiClusterServices({ hub, hubId, members, scope }: ServicesContext, deps: FederationDeps): void {
  if (scope.signal.aborted) return;
  const byName = new Map<string, MemberServices>();
  const caches = () => [...byName.values()].flatMap(({ cache }) => cache ?? []);
  const set: ClusterSet = {
    hubId,
    sources: (key) => Array.from(byName.values(), (member) => member.source(key)),
    exportedKeys: () => [...new Set(caches().flatMap((cache) => cache.exportedKeys()))],
    exportChanged(key) {
      for (const member of byName.values()) member.enqueue(key);
    },
    serviceChanged(key) {
      balancers.enqueue(key);
      if (caches().some((cache) => cache.isExported(key))) set.exportChanged(key);
    },
    stateChanged() {
      balancers.enqueueAll();
      const exported = set.exportedKeys();
      for (const member of byName.values()) {
        for (const key of [...exported, ...member.cache?.importedKeys() ?? []]) member.enqueue(key);
      }
    },
  };
  const balancers = startHubServices(hub, set.sources, scope, deps.log);
  members.subscribe({
    added: (member) => byName.set(member.name, new MemberServices(member, set, deps)),
    removed({ name }) {
      void byName.get(name)?.stop();
      byName.delete(name);
      set.stateChanged();
    },
  });
  scope.signal.addEventListener("abort", () => byName.forEach((member) => void member.stop()));
  // Registered after the listeners above, so that a member leaving or a hub shutdown is not mistaken for an outage.
  runWhileMemberReady({ members, scope, deps }, ({ name }, { signal }) => void byName.get(name)?.connect(signal));
}
