import type { Service } from "../../../../api/gen/types.ts";
import { dig, items } from "../../../../api/json_value.ts";
import { controllerName, isolateErrors, oldestFirst, type Plan, sourceOf, tablesOf } from "../plan.ts";
import type { Source } from "../rule.ts";
import type { Site } from "../site.ts";
import { type ConditionValue, type Fault, stamped, verdict } from "./conditions.ts";
import type { GatewayLookup } from "./grants.ts";
import { judgeListeners, type ListenerState, listenerVerdicts } from "./listeners.ts";
import * as api from "./objects.ts";
import { attachRoute } from "./routes.ts";
import { GatewayServices } from "./services.ts";

export interface GatewayObjects {
  readonly classes: readonly Readonly<api.GatewayClass>[];
  readonly gateways: readonly Readonly<api.Gateway>[];
  readonly httpRoutes: readonly Readonly<api.Route>[];
  readonly grpcRoutes: readonly Readonly<api.Route>[];
  /** The Services that were created for Gateways. */
  readonly services: readonly Readonly<Service>[];
}

/** The Gateway API conformance suite selects its tests by these feature names. The API requires them sorted. */
const supportedFeatures = [
  "GRPCRoute",
  "GRPCRouteNamedRouteRule",
  "Gateway",
  "GatewayAddressEmpty",
  "GatewayHTTPListenerIsolation",
  "GatewayPort8080",
  "HTTPRoute",
  "HTTPRouteBackendProtocolH2C",
  "HTTPRouteBackendProtocolWebSocket",
  "HTTPRouteBackendRequestHeaderModification",
  "HTTPRouteBackendTimeout",
  "HTTPRouteDestinationPortMatching",
  "HTTPRouteHostRewrite",
  "HTTPRouteMethodMatching",
  "HTTPRouteNamedRouteRule",
  "HTTPRouteParentRefPort",
  "HTTPRoutePathRedirect",
  "HTTPRoutePathRewrite",
  "HTTPRoutePortRedirect",
  "HTTPRouteQueryParamMatching",
  "HTTPRouteRequestMirror",
  "HTTPRouteRequestMultipleMirrors",
  "HTTPRouteRequestPercentageMirror",
  "HTTPRouteRequestTimeout",
  "HTTPRouteResponseHeaderModification",
  "HTTPRouteSchemeRedirect",
  "ReferenceGrant",
].map((name) => ({ name }));

const noParameters: Fault = { reason: "InvalidParameters", message: "this controller takes no parametersRef" };

interface ManagedGateway {
  readonly gateway: Readonly<api.Gateway>;
  readonly source: Source;
  readonly listeners: readonly ListenerState[];
  readonly refusal: Fault | undefined;
}

/** Adds our classes' Gateways to the plan: a site per port, their Services, and all related statuses. */
export function planGateways(objects: GatewayObjects, lookup: GatewayLookup, plan: Plan): void {
  const classes = new Map(objects.classes.map((each) => [each.metadata?.name, each]));
  for (const each of objects.classes.filter(({ spec }) => spec?.controllerName === controllerName)) {
    const accepted = verdict("Accepted", each.spec.parametersRef && noParameters);
    plan.statuses.set(each.metadata?.uid ?? "", (status, nowMs) => {
      return { conditions: stamped([accepted], each, status, nowMs), supportedFeatures };
    });
  }
  const ours: ManagedGateway[] = [];
  const parents = new Map<string, ListenerState[] | null>();
  for (const gateway of oldestFirst(objects.gateways)) {
    const source = sourceOf(api.gateways, gateway);
    isolateErrors(plan, source, () => {
      const itsClass = classes.get(gateway.spec.gatewayClassName);
      const isOurs = itsClass?.spec.controllerName === controllerName;
      const listeners = isOurs ? judgeListeners(gateway.spec.listeners, source, lookup) : null;
      parents.set(`${source.namespace}/${source.name}`, listeners);
      if (itsClass === undefined) {
        const there = [...classes.keys()].sort().join(", ") || "none";
        const message = `GatewayClass "${gateway.spec.gatewayClassName}" not found; there are: ${there}`;
        plan.warnings.push({ about: source, reason: "GatewayClassNotFound", message });
      } else if (listeners !== null) ours.push({ gateway, source, listeners, refusal: refusalOf(gateway, itsClass) });
    });
  }
  const grpc = new Set(objects.grpcRoutes);
  for (const route of oldestFirst([...objects.httpRoutes, ...grpc])) {
    const source = sourceOf(grpc.has(route) ? api.grpcRoutes : api.httpRoutes, route);
    isolateErrors(plan, source, () => attachRoute(route, source, parents, lookup, plan));
  }
  const services = new GatewayServices(objects.services);
  for (const each of ours) {
    isolateErrors(plan, each.source, () => {
      planSites(each, services, lookup.own, plan);
      planStatus(each, services, plan);
    });
  }
}

function refusalOf({ spec }: Readonly<api.Gateway>, itsClass: Readonly<api.GatewayClass>): Fault | undefined {
  if (itsClass.spec.parametersRef ?? spec.infrastructure?.parametersRef) return noParameters;
  const other = spec.addresses?.find(({ type }) => type !== "IPAddress");
  return other && { reason: "UnsupportedAddress", message: `an address of type ${other.type} is not supported` };
}

function planSites(
  ours: ManagedGateway,
  services: GatewayServices,
  own: Readonly<Service> | undefined,
  plan: Plan,
): void {
  const { gateway, source, listeners, refusal } = ours;
  // Include listeners that lack a certificate, so the Gateway keeps its address and no other listener gets their hosts.
  const byPort = Map.groupBy(listeners.filter((each) => !refusal && !each.refusal), ({ spec }) => spec.port);
  if (own === undefined || byPort.size === 0) return;
  const service = services.wanted(
    source,
    [...byPort.keys()],
    gateway.spec.addresses?.find((it) => it.value)?.value,
    own,
  );
  if (service.spec?.ports?.length) plan.services.set(service.metadata?.name ?? "", service);
  for (const [port, atPort] of byPort) {
    const podPort = services.podPort(source, port);
    if (podPort !== undefined) plan.sites.set(podPort, siteOf(port, atPort, plan));
  }
}

function siteOf(port: number, listeners: readonly ListenerState[], plan: Plan): Site {
  const byHost = <T>(of: (each: ListenerState) => T) =>
    new Map(listeners.map((it) => [it.spec.hostname ?? "", of(it)]));
  return {
    port,
    isTls: listeners[0]?.spec.protocol === "HTTPS",
    wildcards: "anyLabels",
    listeners: byHost(({ invalid, rules }) => tablesOf(invalid ? new Map() : rules, plan)),
    certificates: byHost(({ invalid, certificates }) => invalid ? [] : certificates),
  };
}

function planStatus(
  { gateway, source, listeners, refusal }: ManagedGateway,
  services: GatewayServices,
  plan: Plan,
): void {
  const addresses = (services.of(source)?.status?.loadBalancer?.ingress ?? []).map(({ ip, hostname }) => {
    return ip ? { type: "IPAddress", value: ip } : { type: "Hostname", value: hostname };
  });
  const invalid = listeners.filter((each) => each.invalid).map(({ spec }) => spec.name);
  const partly = { reason: "ListenersNotValid", message: `these listeners are not valid: ${invalid.join(", ")}` };
  const refused = refusal ?? (invalid.length === listeners.length ? partly : undefined);
  const accepted: ConditionValue = {
    ...verdict("Accepted", refused),
    ...(!refused && invalid.length > 0 ? partly : {}),
  };

  function whyNotProgrammed(): Fault | undefined {
    if (refused) return { ...refused, reason: "Invalid" };
    const missing = gateway.spec.addresses?.find(({ value }) => value && !addresses.some((it) => it.value === value));
    if (missing) return { reason: "AddressNotUsable", message: `its Service was not given ${missing.value}` };
    if (addresses.length === 0) return { reason: "AddressNotAssigned", message: "its Service has no address yet" };
    const late = listeners.find((each) => !each.invalid && services.podPort(source, each.spec.port) === undefined);
    return late && { reason: "Pending", message: `its Service has no port ${late.spec.port} yet` };
  }
  const waiting = whyNotProgrammed();

  if (refusal) plan.warnings.push({ about: source, ...refusal });
  for (const { spec, invalid, unresolved } of listeners) {
    const fault = invalid ?? unresolved;
    if (fault) plan.warnings.push({ about: source, ...fault, message: `listener "${spec.name}": ${fault.message}` });
  }
  plan.statuses.set(source.uid, (status, nowMs) => ({
    addresses,
    conditions: stamped([accepted, verdict("Programmed", waiting)], gateway, status, nowMs),
    listeners: listeners.map((each) => {
      const before = items(dig(status, "listeners")).find((it) => dig(it, "name") === each.spec.name);
      const conditions = stamped(listenerVerdicts(each, waiting), gateway, before, nowMs);
      return { name: each.spec.name, supportedKinds: each.kinds, attachedRoutes: each.routes.size, conditions };
    }),
  }));
}
