/** The zones of `up --zones N`. Nodes and control planes are dealt to them in turn. */
import type { ClusterSpec } from "./spec.ts";

export const zoneLabel = "topology.kubernetes.io/zone";
/** The nodes of some clusters have only this label for their zone. */
export const deprecatedZoneLabel = "failure-domain.beta.kubernetes.io/zone";
/** Zones are named by a letter each. */
export const maxZones = 26;

/** Returns the zone of a worker, a simulated node or a control plane, or undefined. @param index counted from 0 */
export function zoneAt({ zones }: Pick<ClusterSpec, "zones">, index: number): string | undefined {
  return zones === undefined || zones === 0 ? undefined : `zone-${String.fromCharCode(97 + index % zones)}`;
}

/** @param own the node's own zone, if it has one */
export function zoneLabelsAt(spec: Pick<ClusterSpec, "zones">, index: number, own?: string): Record<string, string> {
  const zone = own ?? zoneAt(spec, index);
  return zone === undefined ? {} : { [zoneLabel]: zone };
}

/** Returns the zone that a node's labels name, or "". */
export function zoneOfLabels(labels: Readonly<Record<string, string>> | undefined): string {
  return labels?.[zoneLabel] ?? labels?.[deprecatedZoneLabel] ?? "";
}
