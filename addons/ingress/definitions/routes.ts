import { group } from "../core/gateway/objects.ts";
import * as s from "./schema.ts";

const headerName = s.text(256, "[-\\w!#$%&'*+.^\\x60|~]+");
const matchType = s.withDefault("Exact", s.oneOf("Exact", "RegularExpression"));
const pathText = s.allowEmpty(s.text(1024));

function valueMatches(maxLength: number): s.Schema {
  return s.list(s.object({ type: matchType, "name!": headerName, "value!": s.text(maxLength) }), 16, "name");
}

function backendRef(more: Record<string, s.Schema> = {}): s.Schema {
  return s.object({ ...s.referenceFields({ group: "", kind: "Service" }), port: s.port, ...more }, [
    "has(self.port) || self.group != '' || self.kind != 'Service'",
    "Must have port for Service reference",
  ]);
}

const headers = s.list(s.object({ "name!": headerName, "value!": s.text(4096) }), 16, "name");
const headerModifier = s.object({
  set: headers,
  add: headers,
  remove: { ...s.list(s.string, 16), "x-kubernetes-list-type": "set" },
});
const fraction = s.object({ "numerator!": s.integer(0), denominator: s.withDefault(100, s.integer(1)) }, [
  "self.numerator <= self.denominator",
  "numerator must be less than or equal to denominator",
]);
const mirror = s.object({ "backendRef!": backendRef(), percent: s.integer(0, 100), fraction }, [
  "!has(self.percent) || !has(self.fraction)",
  "Only one of percent or fraction may be specified",
]);
const rewrite = {
  hostname: s.domain,
  path: s.union({
    ReplaceFullPath: ["replaceFullPath", pathText],
    ReplacePrefixMatch: ["replacePrefixMatch", pathText],
  }),
};
const redirect = s.object({
  ...rewrite,
  scheme: s.oneOf("http", "https"),
  port: s.port,
  statusCode: { type: "integer", default: 302, enum: [301, 302] },
});
const commonFilters = {
  RequestHeaderModifier: ["requestHeaderModifier", headerModifier],
  ResponseHeaderModifier: ["responseHeaderModifier", headerModifier],
  RequestMirror: ["requestMirror", mirror],
  ExtensionRef: ["extensionRef", s.object(s.localReference)],
} as const;

/** Returns the rule fields common to both route kinds. @param single filter groups that a rule may use only once */
function ruleFields(filter: s.Schema, single: readonly string[][] = []): Record<string, s.Schema> {
  const checks = [["RequestHeaderModifier"], ["ResponseHeaderModifier"], ...single].map((types): s.CelRule => [
    `size(self.filter(f, f.type in ${JSON.stringify(types)})) < 2`,
    `${types.join(" or ")} filter cannot be repeated`,
  ]);
  const filters = s.withDescription(
    "What is done to a request and its answer.",
    s.withCelRules(s.list(filter, 16), ...checks),
  );
  const weightedBackendRef = backendRef({ weight: s.withDefault(1, s.integer(0, 1_000_000)), filters });
  return {
    name: s.domain,
    filters,
    backendRefs: s.withDescription("Where requests go, by weight.", s.list(weightedBackendRef, 16)),
  };
}

function route(rules: s.Schema): s.Schema {
  const parentRef = s.object({ ...s.referenceFields({ group, kind: "Gateway" }), sectionName: s.domain, port: s.port });
  const parent = s.object({ "parentRef!": parentRef, "controllerName!": s.controller, "conditions!": s.conditions });
  const same = (field: string) => `${s.celFieldOrZero(`a.${field}`)} == ${s.celFieldOrZero(`b.${field}`)}`;
  const overlap = `a.name == b.name && a.kind == b.kind && a.group == b.group && ${same("__namespace__")} && ` +
    "(!has(a.sectionName) || !has(b.sectionName) || a.sectionName == b.sectionName)";
  const parentRefs = s.withCelRules(s.list(parentRef, 32), [
    `self.all(a, self.exists_one(b, ${overlap}))`,
    "sectionName must be specified and unique when parentRefs includes 2 or more references to the same parent",
  ]);
  return s.object({
    "spec!": s.object({
      parentRefs: s.withDescription("The Gateways, or their listeners, that it attaches to.", parentRefs),
      hostnames: s.withDescription("Absent: all of the listener's.", s.list(s.hostname, 16)),
      rules: s.withDescription("A rule applies when one of its matches does; the most specific match wins.", rules),
    }),
    status: s.object({ "parents!": s.list(parent, 32) }),
  });
}

const rootPrefixMatch = { type: "PathPrefix", value: "/" };
const orPattern = (rule: string) => `self.type == 'RegularExpression' || ${rule}`;
const path = s.object(
  {
    type: s.withDefault("PathPrefix", s.oneOf("Exact", "PathPrefix", "RegularExpression")),
    value: s.withDefault("/", pathText),
  },
  [orPattern("self.value.startsWith('/')"), "value must be an absolute path and start with '/'"],
  [
    orPattern("!self.value.matches('//|%2[fF]|/[.][.]?(/|$)')"),
    "must not contain '//', '%2F', or '.' or '..' as a segment",
  ],
  [
    orPattern(`self.value.matches("^([!$&-;=@-Z_a-z~]|%[0-9a-fA-F]{2})*$")`),
    "must only contain characters that are valid in a path",
  ],
);
const httpMatch = s.object({
  path: s.withDefault(rootPrefixMatch, path),
  method: s.oneOf("GET", "HEAD", "POST", "PUT", "DELETE", "CONNECT", "OPTIONS", "TRACE", "PATCH"),
  headers: valueMatches(4096),
  queryParams: valueMatches(1024),
});
const duration = s.text(28, "([0-9]{1,5}(h|m|s|ms)){1,4}");
const timeouts = s.object({ request: duration, backendRequest: duration }, [
  "!has(self.request) || !has(self.backendRequest) || duration(self.request) == duration('0s') || " +
  "duration(self.backendRequest) <= duration(self.request)",
  "backendRequest timeout cannot be longer than request timeout",
]);

function replacesPrefix(owner: string): string {
  const replacesPrefixIn = (filter: string) =>
    `has(f.${filter}) && has(f.${filter}.path) && has(f.${filter}.path.replacePrefixMatch)`;
  return `has(${owner}.filters) && ${owner}.filters.exists(f, ${replacesPrefixIn("urlRewrite")} || ${
    replacesPrefixIn("requestRedirect")
  })`;
}

const httpFilter = s.union({
  ...commonFilters,
  RequestRedirect: ["requestRedirect", redirect],
  URLRewrite: ["urlRewrite", s.object(rewrite)],
});
const httpRule = s.object({
  ...ruleFields(httpFilter, [["RequestRedirect", "URLRewrite"]]),
  matches: s.withDefault([{ path: rootPrefixMatch }], s.list(httpMatch, 64)),
  timeouts,
}, [
  "!has(self.backendRefs) || size(self.backendRefs) == 0 || !has(self.filters) || " +
  "!self.filters.exists(f, has(f.requestRedirect))",
  "RequestRedirect filter must not be used together with backendRefs",
], [
  "size(self.matches) == 1 && self.matches[0].path.type == 'PathPrefix' || " +
  `!(${replacesPrefix("self")} || has(self.backendRefs) && self.backendRefs.exists(b, ${replacesPrefix("b")}))`,
  "With path.replacePrefixMatch, exactly one PathPrefix match must be specified",
]);

export const httpRoute = route(s.withDefault([{ matches: [{ path: rootPrefixMatch }] }], s.list(httpRule, 16)));

const word = "[A-Za-z_][A-Za-z_0-9]*";
const grpcMethod = s.object(
  { type: matchType, service: pathText, method: pathText },
  ["has(self.service) || has(self.method)", "One or both of 'service' or 'method' must be specified"],
  [
    orPattern(`!has(self.service) || self.service.matches('^[.]?${word}([.]${word})*$')`),
    "service must only contain valid characters",
  ],
  [orPattern(`!has(self.method) || self.method.matches('^${word}$')`), "method must only contain valid characters"],
);
const grpcMatches = s.list(s.object({ method: grpcMethod, headers: valueMatches(4096) }), 64);

export const grpcRoute = route(s.list(s.object({ ...ruleFields(s.union(commonFilters)), matches: grpcMatches }), 16));
