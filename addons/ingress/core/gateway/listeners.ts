import { matchesLabelSelector, validateLabelSelector } from "../../../../api/labels.ts";
import type { Rule, Source } from "../rule.ts";
import type { Certificate } from "../site.ts";
import { type ConditionFailure, conditionOf, type ConditionValue } from "./conditions.ts";
import { type GatewayLookup, resolveReference } from "./grants.ts";
import { group, type GroupKind, type Listener, type Reference } from "./objects.ts";

export interface ListenerState {
  readonly spec: Listener;
  readonly gateway: Source;
  readonly kinds: readonly GroupKind[];
  readonly certificates: readonly Certificate[];
  readonly conflict: ConditionFailure | undefined;
  readonly refusal: ConditionFailure | undefined;
  readonly unresolved: ConditionFailure | undefined;
  readonly invalid: ConditionFailure | undefined;
  readonly routes: Set<Source>;
  /** The rules for each host name of the routes. */
  readonly rules: Map<string, Rule[]>;
}

const protocols = ["HTTP", "HTTPS"];
const routeKinds = [{ group, kind: "HTTPRoute" }, { group, kind: "GRPCRoute" }];

export function validateListeners(all: readonly Listener[], gateway: Source, lookup: GatewayLookup): ListenerState[] {
  return all.map((spec) => {
    const isKnown = protocols.includes(spec.protocol);
    const conflict = isKnown ? conflictOf(spec, all) : undefined;
    const refusal = isKnown
      ? conflict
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
  const { conflict, refusal, unresolved, invalid } = listener;
  return [
    conditionOf("Accepted", refusal),
    conditionOf(
      "Programmed",
      invalid ? { ...invalid, reason: "Invalid" } : waiting && { ...waiting, reason: "Pending" },
    ),
    conditionOf("ResolvedRefs", unresolved),
    { type: "Conflicted", status: conflict ? "True" : "False", ...conflict ?? { reason: "NoConflicts", message: "" } },
  ];
}
