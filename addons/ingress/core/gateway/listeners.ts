import { matchesLabelSelector, validateLabelSelector } from "../../../../api/labels.ts";
import { matchesHostPattern } from "../hosts.ts";
import type { Rule, Source } from "../rule.ts";
import type { Certificate } from "../site.ts";
import { type ConditionFailure, conditionOf, type ConditionValue } from "./conditions.ts";
import { type GatewayLookup, resolveReference } from "./grants.ts";
import { type Gateway, group, type GroupKind, type Listener, type Reference } from "./objects.ts";

export interface ListenerState {
  readonly spec: Listener;
  readonly gateway: Source;
  readonly kinds: readonly GroupKind[];
  readonly certificates: readonly Certificate[];
  readonly conflict: ConditionFailure | undefined;
  /** Another HTTPS listener of the port that shares a host name, so that clients may reuse a connection for it. */
  readonly overlapping: Listener | undefined;
  readonly refusal: ConditionFailure | undefined;
  readonly unresolved: ConditionFailure | undefined;
  readonly invalid: ConditionFailure | undefined;
  readonly routes: Set<Source>;
  /** The rules for each host name of the routes. */
  readonly rules: Map<string, Rule[]>;
}

const protocols = ["HTTP", "HTTPS"];
const routeKinds = [{ group, kind: "HTTPRoute" }, { group, kind: "GRPCRoute" }];

export function validateListeners(
  { listeners: all, tls }: Gateway["spec"],
  gateway: Source,
  lookup: GatewayLookup,
): ListenerState[] {
  return all.map((spec) => {
    const isKnown = protocols.includes(spec.protocol);
    const conflict = isKnown ? conflictOf(spec, all) : undefined;
    const refusal = isKnown
      ? conflict ?? clientCertificateFault(spec, tls)
      : { reason: "UnsupportedProtocol", message: `${spec.protocol} is not HTTP or HTTPS` };
    const supportedKinds = isKnown ? routeKinds : [];
    const requestedKinds = spec.allowedRoutes.kinds?.length ? spec.allowedRoutes.kinds : supportedKinds;
    const kinds = requestedKinds.filter((each) =>
      each.group === group && supportedKinds.some(({ kind }) => kind === each.kind)
    );
    const unsupportedKind = requestedKinds.find((each) => !kinds.includes(each));
    const kindsFault = unsupportedKind &&
      { reason: "InvalidRouteKinds", message: `${unsupportedKind.kind} is not supported here` };
    const references = spec.tls?.certificateRefs?.length ? spec.tls.certificateRefs : [undefined];
    const found = spec.protocol === "HTTPS" ? references.map((each) => certificateOf(each, gateway, lookup)) : [];
    const certificateFault = found.find((each) => "reason" in each);
    return {
      spec,
      gateway,
      kinds,
      certificates: found.filter((each) => "cert" in each),
      conflict,
      overlapping: all.find((other) => other !== spec && overlaps(spec, other)),
      refusal,
      unresolved: certificateFault ?? kindsFault,
      invalid: refusal ?? certificateFault ?? (kinds.length === 0 ? kindsFault : undefined),
      routes: new Set(),
      rules: new Map(),
    };
  });
}

/** Detects a protocol conflict on a port, which invalidates both listeners. The API server rejects duplicate hosts. */
function conflictOf({ port, protocol }: Listener, all: readonly Listener[]): ConditionFailure | undefined {
  const other = all.find((each) =>
    each.port === port && each.protocol !== protocol && protocols.includes(each.protocol)
  );
  return other &&
    { reason: "ProtocolConflict", message: `listener "${other.name}" has ${other.protocol} at port ${port}` };
}

function overlaps(a: Listener, b: Listener): boolean {
  const includes = (outer: Listener, inner: Listener) =>
    matchesHostPattern(outer.hostname ?? "", inner.hostname ?? "", "anyLabels");
  return a.protocol === "HTTPS" && b.protocol === "HTTPS" && a.port === b.port && (includes(a, b) || includes(b, a));
}

/** Refuses a listener that must check client certificates, because serving without that check would expose it. */
function clientCertificateFault(
  { protocol, port }: Listener,
  tls: Gateway["spec"]["tls"],
): ConditionFailure | undefined {
  const settings = tls?.frontend?.perPort?.find((each) => each.port === port)?.tls ?? tls?.frontend?.default;
  if (protocol !== "HTTPS" || settings?.validation === undefined) return undefined;
  return { reason: "UnsupportedValue", message: "the validation of client certificates is not supported" };
}

function certificateOf(
  reference: Reference | undefined,
  gateway: Source,
  lookup: GatewayLookup,
): Certificate | ConditionFailure {
  const reason = "InvalidCertificateRef";
  if (reference === undefined) return { reason, message: "HTTPS needs tls.certificateRefs" };
  const key = resolveReference(reference, gateway, lookup);
  if (typeof key !== "string") return key;
  if (reference.group !== "" || reference.kind !== "Secret") {
    return { reason, message: `"${key}" is not a core Secret` };
  }
  const found = lookup.certificate(key);
  return typeof found === "string" ? { reason, message: found } : found;
}

export function listenerAllowsRoute(
  { spec, gateway, kinds }: ListenerState,
  route: Source,
  lookup: GatewayLookup,
): boolean {
  const { from, selector } = spec.allowedRoutes.namespaces;
  if (!kinds.some(({ kind }) => kind === route.kind)) return false;
  if (from !== "Selector") return from === "All" || route.namespace === gateway.namespace;
  // Validate the selector here, because the CRD schema accepts any operator.
  return validateLabelSelector(selector, "").length === 0 &&
    matchesLabelSelector(selector, lookup.namespaceLabels(route.namespace));
}

/** @param waiting the reason that a valid listener is not serving yet */
export function listenerConditions(listener: ListenerState, waiting: ConditionFailure | undefined): ConditionValue[] {
  const { conflict, overlapping, refusal, unresolved, invalid } = listener;
  const conditions: ConditionValue[] = [
    conditionOf("Accepted", refusal),
    conditionOf(
      "Programmed",
      invalid ? { ...invalid, reason: "Invalid" } : waiting && { ...waiting, reason: "Pending" },
    ),
    conditionOf("ResolvedRefs", unresolved),
    { type: "Conflicted", status: conflict ? "True" : "False", ...conflict ?? { reason: "NoConflicts", message: "" } },
  ];
  // The specification forbids this condition where it would be false.
  if (overlapping === undefined) return conditions;
  const message = `its host names overlap with those of listener "${overlapping.name}"`;
  return [...conditions, { type: "OverlappingTLSConfig", status: "True", reason: "OverlappingHostnames", message }];
}
