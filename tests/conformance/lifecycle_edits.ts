/** The fields that `lifecycle()` writes, by resource: the first of each pair with a patch, the second with an update. */
import type { Loose } from "./api.ts";

export type Edits = readonly [patch: Loose, update: Loose];

function both(make: (n: number) => Loose): Edits {
  return [make(1), make(2)];
}

/** Upstream changes only labels or annotations of the other kinds. */
export const contentEdits: Readonly<Record<string, Edits>> = {
  configmaps: both((n) => ({ data: { key: `value-${n}` } })),
  endpoints: both((n) => ({ subsets: [{ addresses: [{ ip: `192.0.2.${n}` }], ports: [{ port: 80 + n }] }] })),
  events: [{ message: "patched" }, { series: { count: 100, lastObservedTime: "2026-01-01T00:00:00.000000Z" } }],
  leases: both((n) => ({ spec: { holderIdentity: `holder-${n}`, leaseDurationSeconds: 30 * n, leaseTransitions: n } })),
  limitranges: both((n) => ({ spec: { limits: [{ type: "Container", min: { cpu: `${n}m` } }] } })),
  poddisruptionbudgets: both((n) => ({ spec: { minAvailable: `${n}%` } })),
  priorityclasses: both((n) => ({ description: `text ${n}` })),
  resourcequotas: both((n) => ({ spec: { hard: { cpu: `${n}`, memory: `${n}Gi` } } })),
  secrets: both((n) => ({ data: { key: btoa(`value-${n}`) } })),
  serviceaccounts: both((n) => ({ automountServiceAccountToken: n === 2 })),
};

/** These kinds have a status without conditions. */
export const statusEdits: Readonly<Record<string, Edits>> = {
  cronjobs: both((n) => ({ lastScheduleTime: `2026-01-0${n}T00:00:00Z` })),
  ingresses: both((n) => ({ loadBalancer: { ingress: [{ ip: `192.0.2.${n}` }] } })),
  persistentvolumes: both((n) => ({ reason: `Reason${n}`, message: `text ${n}` })),
  resourceclaims: [
    { allocation: { nodeSelector: { nodeSelectorTerms: [{ matchExpressions: [{ key: "k", operator: "Exists" }] }] } } },
    { reservedFor: [{ apiGroup: "example.com", resource: "consumers", name: "c", uid: "1" }] },
  ],
  resourcequotas: both((n) => ({ hard: { cpu: `${n + 5}` } })),
  volumeattachments: both((n) => ({ attached: n === 1 })),
};
