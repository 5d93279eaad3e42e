import type { Service } from "../../../../api/gen/types.ts";
import { getPath, items } from "../../../../api/json_value.ts";
import { buildRuleTables, controllerName, isolateErrors, objectReferenceOf, oldestFirst, type Plan } from "../plan.ts";
import type { Source } from "../rule.ts";
import type { Site } from "../site.ts";
import { type ConditionFailure, conditionOf, type ConditionValue, stampTimeAndGeneration } from "./conditions.ts";
import type { GatewayLookup } from "./grants.ts";
import { listenerConditions, type ListenerState, validateListeners } from "./listeners.ts";
import * as api from "./objects.ts";
import { attachRoute } from "./routes.ts";
import { GatewayServices } from "./services.ts";

export interface GatewayObjects {
  readonly classes: readonly Readonly<api.GatewayClass>[];
  readonly gateways: readonly Readonly<api.Gateway>[];
  readonly httpRoutes: readonly Readonly<api.Route>[];
  readonly grpcRoutes: readonly Readonly<api.Route>[];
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

const noParameters: ConditionFailure = {
  reason: "InvalidParameters",
  message: "this controller takes no parametersRef",
};

interface ManagedGateway {
  readonly gateway: Readonly<api.Gateway>;
  readonly source: Source;
  readonly listeners: readonly ListenerState[];
  readonly refusal: ConditionFailure | undefined;
}

/** Adds our classes' Gateways to the plan: a site per port, their Services, and all related statuses. */
export function planGateways(objects: GatewayObjects, lookup: GatewayLookup, plan: Plan): void {
  const classes = new Map(objects.classes.map((each) => [each.metadata?.name, each]));
  for (const each of objects.classes.filter(({ spec }) => spec?.controllerName === controllerName)) {
    const accepted = conditionOf("Accepted", each.spec.parametersRef && noParameters);
    plan.statuses.set(each.metadata?.uid ?? "", (status, nowMs) => {
      return { conditions: stampTimeAndGeneration([accepted], each, status, nowMs), supportedFeatures };
    });
  }
  const managedGateways: ManagedGateway[] = [];
  const parents = new Map<string, ListenerState[] | null>();
  for (const gateway of oldestFirst(objects.gateways)) {
    const source = objectReferenceOf(api.gateways, gateway);
    isolateErrors(plan, source, () => {
      const gatewayClass = classes.get(gateway.spec.gatewayClassName);
      const isManaged = gatewayClass?.spec.controllerName === controllerName;
      const listeners = isManaged ? validateListeners(gateway.spec, source, lookup) : null;
      parents.set(`${source.namespace}/${source.name}`, listeners);
      if (gatewayClass === undefined) {
        const classNames = [...classes.keys()].sort().join(", ") || "none";
        const message = `GatewayClass "${gateway.spec.gatewayClassName}" not found; there are: ${classNames}`;
        plan.warnings.push({ about: source, reason: "GatewayClassNotFound", message });
      } else if (listeners !== null) {
        managedGateways.push({ gateway, source, listeners, refusal: refusalOf(gateway, gatewayClass) });
      }
    });
  }
  const grpc = new Set(objects.grpcRoutes);
  for (const route of oldestFirst([...objects.httpRoutes, ...grpc])) {
    const source = objectReferenceOf(grpc.has(route) ? api.grpcRoutes : api.httpRoutes, route);
    isolateErrors(plan, source, () => attachRoute(route, source, parents, lookup, plan));
  }
  const services = new GatewayServices(objects.services);
  for (const each of managedGateways) {
    isolateErrors(plan, each.source, () => {
      planSites(each, services, lookup.own, plan);
      planStatus(each, services, plan);
    });
  }
}

function refusalOf(
  { spec }: Readonly<api.Gateway>,
  itsClass: Readonly<api.GatewayClass>,
): ConditionFailure | undefined {
  if (itsClass.spec.parametersRef ?? spec.infrastructure?.parametersRef) return noParameters;
  const unsupportedAddress = spec.addresses?.find(({ type }) => type !== "IPAddress");
  return unsupportedAddress &&
    { reason: "UnsupportedAddress", message: `an address of type ${unsupportedAddress.type} is not supported` };
}

function ignoredFieldsOf({ spec }: Readonly<api.Gateway>): string[] {
  const fields = {
    "infrastructure.labels": spec.infrastructure?.labels,
    "infrastructure.annotations": spec.infrastructure?.annotations,
    "tls.backend": spec.tls?.backend,
    "allowedListeners": spec.allowedListeners,
    "defaultScope": spec.defaultScope,
    ...Object.fromEntries(spec.listeners.map(({ name, tls }) => [`tls.options of listener "${name}"`, tls?.options])),
  };
  return Object.entries(fields).filter(([, value]) => Object.keys(value ?? {}).length > 0).map(([name]) => name);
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
    decodesPaths: false,
    listeners: byHost(({ invalid, rules }) => buildRuleTables(invalid ? new Map() : rules, plan)),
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
  const invalidListenersFault = {
    reason: "ListenersNotValid",
    message: `these listeners are not valid: ${invalid.join(", ")}`,
  };
  const refused = refusal ?? (invalid.length === listeners.length ? invalidListenersFault : undefined);
  const accepted: ConditionValue = {
    ...conditionOf("Accepted", refused),
    ...(!refused && invalid.length > 0 ? invalidListenersFault : {}),
  };

  function whyNotProgrammed(): ConditionFailure | undefined {
    if (refused) return { ...refused, reason: "Invalid" };
    const missing = gateway.spec.addresses?.find(({ value }) => value && !addresses.some((it) => it.value === value));
    if (missing) return { reason: "AddressNotUsable", message: `its Service was not given ${missing.value}` };
    if (addresses.length === 0) return { reason: "AddressNotAssigned", message: "its Service has no address yet" };
    const pendingListener = listeners.find((each) =>
      !each.invalid && services.podPort(source, each.spec.port) === undefined
    );
    return pendingListener &&
      { reason: "Pending", message: `its Service has no port ${pendingListener.spec.port} yet` };
  }
  const notProgrammedFault = whyNotProgrammed();

  if (refusal) plan.warnings.push({ about: source, ...refusal });
  for (const field of ignoredFieldsOf(gateway)) {
    plan.warnings.push({
      about: source,
      reason: "UnsupportedValue",
      message: `${field} is not supported and is ignored`,
    });
  }
  for (const { spec, invalid, unresolved } of listeners) {
    const fault = invalid ?? unresolved;
    if (fault) plan.warnings.push({ about: source, ...fault, message: `listener "${spec.name}": ${fault.message}` });
  }
  plan.statuses.set(source.uid, (status, nowMs) => ({
    addresses,
    conditions: stampTimeAndGeneration(
      [accepted, conditionOf("Programmed", notProgrammedFault)],
      gateway,
      status,
      nowMs,
    ),
    listeners: listeners.map((each) => {
      const before = items(getPath(status, "listeners")).find((it) => getPath(it, "name") === each.spec.name);
      const conditions = stampTimeAndGeneration(listenerConditions(each, notProgrammedFault), gateway, before, nowMs);
      return { name: each.spec.name, supportedKinds: each.kinds, attachedRoutes: each.routes.size, conditions };
    }),
  }));
}
