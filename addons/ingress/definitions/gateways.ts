import { group } from "../core/gateway/objects.ts";
import * as s from "./schema.ts";

/** Builds a status schema whose conditions default to Unknown/Pending until a controller sets them. */
function pendingStatus(types: readonly string[], fields: Record<string, s.Schema>): s.Schema {
  const waiting = { status: "Unknown", reason: "Pending", message: "Waiting for controller" };
  const conditions = types.map((type) => ({ type, ...waiting, lastTransitionTime: "1970-01-01T00:00:00Z" }));
  return s.withDefault({ conditions }, s.object({ conditions: s.withDefault(conditions, s.conditions), ...fields }));
}

function stringMap(maxProperties: number, maxLength: number): s.Schema {
  return { type: "object", maxProperties, additionalProperties: s.allowEmpty(s.text(maxLength)) };
}

export const gatewayClass = s.object({
  "spec!": s.object({
    "controllerName!": s.withCelRules(s.controller, ["self == oldSelf", "Value is immutable"]),
    description: s.allowEmpty(s.text(64)),
    parametersRef: s.object({ ...s.localReference, namespace: s.namespace }),
  }),
  status: pendingStatus(["Accepted"], { supportedFeatures: s.list(s.object({ "name!": s.string }), 64, "name") }),
});

const routeKinds = s.list(s.object({ group: s.withDefault(group, s.apiGroup), "kind!": s.kind }), 8);
const requirement = s.object({ "key!": s.string, "operator!": s.string, values: { type: "array", items: s.string } });
const selector = s.object({
  matchLabels: { type: "object", additionalProperties: s.string },
  matchExpressions: { type: "array", items: requirement },
});
const namespaces = s.object({
  from: s.withDefault("Same", s.oneOf("All", "Selector", "Same")),
  selector: { ...selector, "x-kubernetes-map-type": "atomic" },
});
const allowedRoutes = s.object({ kinds: routeKinds, namespaces: s.withDefault({ from: "Same" }, namespaces) });

const tls = s.object({
  mode: s.withDefault("Terminate", s.oneOf("Terminate", "Passthrough")),
  certificateRefs: s.list(s.object(s.referenceFields({ group: "", kind: "Secret" })), 64),
  options: stringMap(16, 4096),
}, [
  "self.mode != 'Terminate' || has(self.certificateRefs) && size(self.certificateRefs) > 0 || has(self.options)",
  "certificateRefs or options must be specified when mode is Terminate",
]);

const listener = s.object(
  {
    "name!": s.withDescription("What routes name as their sectionName.", s.domain),
    "port!": s.port,
    "protocol!": s.withDescription("HTTP or HTTPS; other controllers may know more.", s.text(255)),
    hostname: s.withDescription("The requests that are this listener's. Absent: all that no other has.", s.hostname),
    tls: s.withDescription("Certificates of an HTTPS listener.", tls),
    allowedRoutes: s.withDescription(
      "Which routes may attach.",
      s.withDefault({ namespaces: { from: "Same" } }, allowedRoutes),
    ),
  },
  [
    "!has(self.tls) || !(self.protocol in ['HTTP', 'TCP', 'UDP'])",
    "tls must not be specified for protocols ['HTTP', 'TCP', 'UDP']",
  ],
  [
    "!has(self.tls) || self.protocol != 'HTTPS' || self.tls.mode == 'Terminate'",
    "tls mode must be Terminate for protocol HTTPS",
  ],
  [
    "!has(self.hostname) || !(self.protocol in ['TCP', 'UDP'])",
    "hostname must not be specified for protocols ['TCP', 'UDP']",
  ],
);

const sameListenerRule = `a.port == b.port && a.protocol == b.protocol && ${s.celFieldOrZero("a.hostname")} == ${
  s.celFieldOrZero("b.hostname")
}`;
const addressType = s.withDefault("IPAddress", s.text(253));
const requestedAddress = s.object({ type: addressType, value: s.allowEmpty(s.text(253)) }, [
  "self.type != 'IPAddress' || !has(self.value) || isIP(self.value)",
  "value must be an IP address",
]);
const listenerStatus = s.object({
  "name!": s.domain,
  "supportedKinds!": routeKinds,
  "attachedRoutes!": s.integer(0),
  "conditions!": s.conditions,
});

export const gateway = s.object({
  "spec!": s.object({
    "gatewayClassName!": s.name,
    "listeners!": s.withCelRules({ ...s.list(listener, 64, "name"), minItems: 1 }, [
      `self.all(a, self.exists_one(b, ${sameListenerRule}))`,
      "Combination of port, protocol and hostname must be unique for each listener",
    ]),
    addresses: s.withDescription(
      "Where it should answer. Absent: the controller chooses.",
      s.list(requestedAddress, 16),
    ),
    infrastructure: s.object({
      labels: stringMap(8, 63),
      annotations: stringMap(8, 4096),
      parametersRef: s.object(s.localReference),
    }),
  }),
  status: pendingStatus(["Accepted", "Programmed"], {
    addresses: s.list(s.object({ type: addressType, "value!": s.name }), 16),
    listeners: s.list(listenerStatus, 64, "name"),
  }),
});

function kindsWith(more: Record<string, s.Schema>): s.Schema {
  return { ...s.list(s.object({ "group!": s.apiGroup, "kind!": s.kind, ...more }), 16), minItems: 1 };
}

export const referenceGrant = s.object({
  spec: s.object({
    "from!": s.withDescription("Who may refer.", kindsWith({ "namespace!": s.namespace })),
    "to!": s.withDescription(
      "To what of this namespace; without a name, to all of that kind.",
      kindsWith({ name: s.name }),
    ),
  }),
});
