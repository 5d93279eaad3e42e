import { dig, equalJson, items } from "../../../../api/json_value.ts";
import { covers } from "../hosts.ts";
import { controllerName, type Plan } from "../plan.ts";
import type { Source } from "../rule.ts";
import { type ConditionValue, type Fault, stamped, verdict } from "./conditions.ts";
import type { GatewayLookup } from "./grants.ts";
import { allows, type ListenerState } from "./listeners.ts";
import { group, type Reference, type Route } from "./objects.ts";
import { readRules, type RouteRules } from "./route_rules.ts";

/** The listeners of each Gateway by `namespace/name`, or null for a Gateway of another controller. */
export type Parents = ReadonlyMap<string, readonly ListenerState[] | null>;

/** Attaches a route to the listeners that it names and that allow it, and plans its status. */
export function attachRoute(
  route: Readonly<Route>,
  source: Source,
  parents: Parents,
  lookup: GatewayLookup,
  plan: Plan,
): void {
  const judged: { parentRef: Reference; verdicts: ConditionValue[] }[] = [];
  let read: RouteRules | undefined;
  for (const parentRef of route.spec.parentRefs ?? []) {
    if (parentRef.group !== group || parentRef.kind !== "Gateway") continue;
    const key = `${parentRef.namespace ?? source.namespace}/${parentRef.name}`;
    const listeners = parents.get(key);
    if (listeners === undefined) {
      plan.warnings.push({ about: source, reason: "NoMatchingParent", message: `Gateway "${key}" not found` });
    }
    if (!listeners) continue;
    const { rules, unresolved, dropped } = read ??= readRules(route, source, lookup);
    const chosen = dropped && rules.length === 0 ? dropped : choose(listeners, parentRef, route, source, lookup);
    for (const listener of Array.isArray(chosen) ? chosen : []) {
      if (listener.routes.has(source)) continue;
      listener.routes.add(source);
      for (const host of commonHosts(route, listener)) listener.rules.getOrInsert(host, []).push(...rules);
    }
    const refusal = Array.isArray(chosen) ? undefined : chosen;
    const verdicts = [verdict("Accepted", refusal), verdict("ResolvedRefs", unresolved)];
    if (dropped && !refusal) verdicts.push({ type: "PartiallyInvalid", status: "True", ...dropped });
    for (const fault of [refusal ?? dropped, unresolved]) if (fault) plan.warnings.push({ about: source, ...fault });
    judged.push({ parentRef, verdicts });
  }
  plan.statuses.set(source.uid, (status, nowMs) => {
    const all = items(dig(status, "parents"));
    const before = all.filter((each) => dig(each, "controllerName") === controllerName);
    const ours = judged.map(({ parentRef, verdicts }) => {
      const old = before.find((each) => equalJson(dig(each, "parentRef"), parentRef));
      return { parentRef, controllerName, conditions: stamped(verdicts, route, old, nowMs) };
    });
    // Leave an unchanged status alone, or two controllers would keep reordering each other's entries.
    return equalJson(before, ours) ? status : { parents: [...all.filter((each) => !before.includes(each)), ...ours] };
  });
}

function choose(
  listeners: readonly ListenerState[],
  { name, sectionName, port }: Reference,
  route: Readonly<Route>,
  source: Source,
  lookup: GatewayLookup,
): ListenerState[] | Fault {
  const none = (reason: string, what: string) => ({ reason, message: `no listener of Gateway "${name}" ${what}` });
  const named = listeners.filter(({ spec }) =>
    (sectionName ?? spec.name) === spec.name && (port ?? spec.port) === spec.port
  );
  if (named.length === 0) return none("NoMatchingParent", "has that sectionName and port");
  const allowing = named.filter((each) => allows(each, source, lookup));
  if (allowing.length === 0) {
    return none("NotAllowedByListeners", `allows ${source.kind}s of namespace ${source.namespace}`);
  }
  const fitting = allowing.filter((each) => commonHosts(route, each).length > 0);
  return fitting.length === 0 ? none("NoMatchingListenerHostname", "has one of the route's hostnames") : fitting;
}

/** Returns the narrower name of each overlapping pair of a route's and a listener's host names. */
function commonHosts({ spec: { hostnames } }: Readonly<Route>, { spec: { hostname = "" } }: ListenerState): string[] {
  return (hostnames?.length ? hostnames : [""]).flatMap((host) => {
    if (covers(hostname, host, "anyLabels")) return [host];
    return covers(host, hostname, "anyLabels") ? [hostname] : [];
  });
}
