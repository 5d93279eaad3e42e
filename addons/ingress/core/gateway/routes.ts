import { equalJson, getPath, items } from "../../../../api/json_value.ts";
import { matchesHostPattern } from "../hosts.ts";
import { controllerName, type Plan } from "../plan.ts";
import type { Source } from "../rule.ts";
import { type ConditionFailure, conditionOf, type ConditionValue, stampTimeAndGeneration } from "./conditions.ts";
import type { GatewayLookup } from "./grants.ts";
import { listenerAllowsRoute, type ListenerState } from "./listeners.ts";
import { group, type Reference, type Route } from "./objects.ts";
import { readRules, type RouteRules } from "./route_rules.ts";

/** The listeners of each Gateway by `namespace/name`, or null for a Gateway of another controller. */
export type ListenersByGateway = ReadonlyMap<string, readonly ListenerState[] | null>;

/** Attaches a route to the listeners that it names and that allow it, and plans its status. */
export function attachRoute(
  route: Readonly<Route>,
  source: Source,
  parents: ListenersByGateway,
  lookup: GatewayLookup,
  plan: Plan,
): void {
  const parentResults: { parentRef: Reference; verdicts: ConditionValue[] }[] = [];
  let routeRules: RouteRules | undefined;
  for (const parentRef of route.spec.parentRefs ?? []) {
    if (parentRef.group !== group || parentRef.kind !== "Gateway") continue;
    const key = `${parentRef.namespace ?? source.namespace}/${parentRef.name}`;
    const listeners = parents.get(key);
    if (listeners === undefined) {
      plan.warnings.push({ about: source, reason: "NoMatchingParent", message: `Gateway "${key}" not found` });
    }
    if (!listeners) continue;
    const { rules, unresolved, dropped, notes } = routeRules ??= readRules(route, source, lookup);
    const selectedListeners = dropped && rules.length === 0
      ? dropped
      : selectListeners(listeners, parentRef, route, source, lookup);
    for (const listener of Array.isArray(selectedListeners) ? selectedListeners : []) {
      if (listener.routes.has(source)) continue;
      listener.routes.add(source);
      for (const host of commonHosts(route, listener)) listener.rules.getOrInsert(host, []).push(...rules);
    }
    const refusal = Array.isArray(selectedListeners) ? undefined : selectedListeners;
    const routeConditions = [conditionOf("Accepted", refusal), conditionOf("ResolvedRefs", unresolved)];
    if (dropped && !refusal) routeConditions.push({ type: "PartiallyInvalid", status: "True", ...dropped });
    for (const fault of [refusal ?? dropped, unresolved]) if (fault) plan.warnings.push({ about: source, ...fault });
    for (const message of notes) plan.warnings.push({ about: source, reason: "UnsupportedValue", message });
    parentResults.push({ parentRef, verdicts: routeConditions });
  }
  plan.statuses.set(source.uid, (status, nowMs) => {
    const all = items(getPath(status, "parents"));
    const before = all.filter((each) => getPath(each, "controllerName") === controllerName);
    const parentStatuses = parentResults.map(({ parentRef, verdicts }) => {
      const old = before.find((each) => equalJson(getPath(each, "parentRef"), parentRef));
      return { parentRef, controllerName, conditions: stampTimeAndGeneration(verdicts, route, old, nowMs) };
    });
    // Leave an unchanged status alone, or two controllers would keep reordering each other's entries.
    return equalJson(before, parentStatuses)
      ? status
      : { parents: [...all.filter((each) => !before.includes(each)), ...parentStatuses] };
  });
}

function selectListeners(
  listeners: readonly ListenerState[],
  { name, sectionName, port }: Reference,
  route: Readonly<Route>,
  source: Source,
  lookup: GatewayLookup,
): ListenerState[] | ConditionFailure {
  const noMatch = (reason: string, what: string) => ({ reason, message: `no listener of Gateway "${name}" ${what}` });
  const namedListeners = listeners.filter(({ spec }) =>
    (sectionName ?? spec.name) === spec.name && (port ?? spec.port) === spec.port
  );
  if (namedListeners.length === 0) return noMatch("NoMatchingParent", "has that sectionName and port");
  const allowedListeners = namedListeners.filter((each) => listenerAllowsRoute(each, source, lookup));
  if (allowedListeners.length === 0) {
    return noMatch("NotAllowedByListeners", `allows ${source.kind}s of namespace ${source.namespace}`);
  }
  const hostMatches = allowedListeners.filter((each) => commonHosts(route, each).length > 0);
  return hostMatches.length === 0
    ? noMatch("NoMatchingListenerHostname", "has one of the route's hostnames")
    : hostMatches;
}

/** Returns the narrower name of each overlapping pair of a route's and a listener's host names. */
function commonHosts({ spec: { hostnames } }: Readonly<Route>, { spec: { hostname = "" } }: ListenerState): string[] {
  return (hostnames?.length ? hostnames : [""]).flatMap((host) => {
    if (matchesHostPattern(hostname, host, "anyLabels")) return [host];
    return matchesHostPattern(host, hostname, "anyLabels") ? [hostname] : [];
  });
}
