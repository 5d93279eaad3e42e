import assert from "node:assert/strict";
import { getPath, items } from "../../../../api/json_value.ts";
import { outcome, testLookup } from "../../testing.ts";
import { headerValue } from "../message.ts";
import { controllerName, emptyPlan, type Plan } from "../plan.ts";
import { routeRequest } from "../site.ts";
import { planGateways } from "./gateways.ts";
import { group, type Listener, type ReferenceGrant, type Route, type RouteRule, type ValueMatch } from "./objects.ts";
import { GatewayServices } from "./services.ts";

const parent = { group, kind: "Gateway", name: "gateway" };
const named = (name: string) => ({ metadata: { name, namespace: "default", uid: name, generation: 1 } });
const service = (name: string, more = {}) => ({ group: "", kind: "Service", name, port: 80, weight: 1, ...more });

function listener(name: string, more: Partial<Listener> = {}): Listener {
  return { name, port: 80, protocol: "HTTP", allowedRoutes: { namespaces: { from: "Same" } }, ...more };
}

/** `/NAME` to the Service of that name. */
function route(name: string, rule: RouteRule = {}, spec: Route["spec"] = {}): Route {
  const rules = [{
    matches: [{ path: { type: "PathPrefix", value: `/${name}` } }],
    backendRefs: [service(name)],
    ...rule,
  }];
  return { ...named(name), spec: { parentRefs: [parent], rules, ...spec } };
}

/** The second plan: the Services of the first have been made, and given an address. */
function planned(listeners: Listener[], httpRoutes: Route[], grants: ReferenceGrant[] = [], grpcRoutes: Route[] = []) {
  const classes = [{ ...named("class"), spec: { controllerName } }];
  const gateways = [{ ...named("gateway"), spec: { gatewayClassName: "class", listeners } }];
  function after(before: Plan): Plan {
    const status = { loadBalancer: { ingress: [{ ip: "192.0.2.1" }] } };
    const services = [...before.services.values()].map((each) => ({ ...each, status }));
    const plan = emptyPlan();
    planGateways(
      { classes, gateways, httpRoutes, grpcRoutes, services },
      { ...testLookup, grantsIn: () => grants },
      plan,
    );
    return plan;
  }
  const plan = after(after(emptyPlan()));
  const status = (name: string, before?: unknown, nowMs = 0) => plan.statuses.get(name)?.(before, nowMs);
  const reasonsOf = (holder: unknown) =>
    items(getPath(holder, "conditions")).map((it) => getPath(it, "reason")).join(" ");
  return {
    site: plan.sites.values().find(({ port }) => port === 80),
    status,
    reasons: (name: string, list?: string) =>
      (list ? items(getPath(status(name), list)) : [status(name)]).map(reasonsOf),
  };
}

Deno.test("planGateways() reports each invalid route with the Gateway API's reasons, and serves the valid ones", () => {
  const twoLines = {
    type: "RequestHeaderModifier",
    requestHeaderModifier: { set: [{ name: "a", value: "b\r\nc: d" }] },
  };
  const cases: [Route, string, string][] = [
    [route("good"), "Accepted ResolvedRefs", "good /good"],
    [route("missing"), "Accepted BackendNotFound", "500"],
    [route("kind", { backendRefs: [service("a", { kind: "Bucket" })] }), "Accepted InvalidKind", "500"],
    [route("far", { backendRefs: [service("far", { namespace: "other" })] }), "Accepted RefNotPermitted", "500"],
    [
      route("granted", { backendRefs: [service("open", { namespace: "other" })] }),
      "Accepted ResolvedRefs",
      "open /granted",
    ],
    [route("filter", { filters: [{ type: "ExtensionRef" }] }), "Accepted InvalidKind", "500"],
    [route("line", { filters: [twoLines] }), "UnsupportedValue ResolvedRefs", "404"],
    [route("host", {}, { hostnames: ["a.example"] }), "NoMatchingListenerHostname ResolvedRefs", "404"],
    [route("section", {}, { parentRefs: [{ ...parent, sectionName: "no" }] }), "NoMatchingParent ResolvedRefs", "404"],
    [route("picky", {}, { parentRefs: [{ ...parent, port: 81 }] }), "NotAllowedByListeners ResolvedRefs", "404"],
  ];
  const selector = { matchExpressions: [{ key: "name", operator: "Nonsense" }] };
  const { site, reasons } = planned(
    [
      listener("http", { hostname: "*.test" }),
      listener("picky", { port: 81, allowedRoutes: { namespaces: { from: "Selector", selector } } }),
    ],
    cases.map(([each]) => each),
    [{ spec: { from: [{ group, kind: "HTTPRoute", namespace: "default" }], to: [service("open")] } }],
  );
  for (const [{ metadata: { name = "" } = {} }, ...wanted] of cases) {
    assert.deepEqual([...reasons(name, "parents"), outcome(site, `a.b.test/${name}`)], wanted, name);
  }
});

Deno.test("planGateways() serves a Gateway's valid listeners, and reports a reason for each invalid one", () => {
  const https = { protocol: "HTTPS", tls: { certificateRefs: [{ group: "", kind: "Secret", name: "none" }] } };
  const { reasons, site } = planned([
    listener("good"),
    listener("tcp", { protocol: "TCP" }),
    listener("secret", { ...https, port: 443 }),
    listener("plain", { port: 81 }),
    listener("secure", { ...https, port: 81 }),
  ], [route("a")]);
  assert.deepEqual(reasons("gateway"), ["ListenersNotValid Programmed"]);
  assert.deepEqual(reasons("gateway", "listeners"), [
    "Accepted Programmed ResolvedRefs NoConflicts",
    "UnsupportedProtocol Invalid ResolvedRefs NoConflicts",
    "Accepted Invalid InvalidCertificateRef NoConflicts",
    "ProtocolConflict Invalid ResolvedRefs ProtocolConflict",
    "ProtocolConflict Invalid InvalidCertificateRef ProtocolConflict",
  ]);
  assert.equal(outcome(site, "/a"), "a /a");
});

Deno.test("Gateway routing ranks header matches before query matches, honours weights, and uses only one listener", () => {
  const test = [{ type: "Exact", name: "V", value: "a b" }];
  const path = { replacePrefixMatch: "/" };
  const { site } = planned([listener("all"), listener("own", { hostname: "own.test" })], [
    route("by-query", { matches: [{ queryParams: test }] }),
    route("header", { matches: [{ headers: test }] }),
    route("split", { backendRefs: [service("never", { weight: 0 }), service("most", { weight: 3 }), service("few")] }),
    route("strip", { filters: [{ type: "URLRewrite", urlRewrite: { path } }] }, {
      parentRefs: [{ ...parent, sectionName: "all" }],
    }),
    route("moved", { filters: [{ type: "RequestRedirect", requestRedirect: { statusCode: 301, port: 81, path } }] }),
  ]);
  assert.equal(outcome(site, "/?V=a+b&V=c"), "by-query /?V=a+b&V=c");
  assert.equal(outcome(site, "/?V=a%20b", { fields: [["v", "a b"]] }), "header /?V=a%20b");
  assert.deepEqual([0, 0.74, 0.75].map((random) => outcome(site, "/split", { random })), [
    "most /split",
    "most /split",
    "few /split",
  ]);
  assert.deepEqual(["/strip", "/strip/a", "own.test/strip"].map((url) => outcome(site, url)), [
    "strip /",
    "strip /a",
    "404",
  ]);
  assert.equal(outcome(site, "a.test/moved/x?y"), "301 http://a.test:81/x?y");
});

Deno.test("a correct Gateway API status is not rewritten, and other controllers' entries are kept", () => {
  const { status } = planned([listener("http")], [route("a")]);
  for (const name of ["class", "gateway", "a"]) assert.deepEqual(status(name, status(name), 60_000), status(name));
  const theirs = { controllerName: "example.org/other" };
  const ours = items(getPath(status("a"), "parents"));
  assert.deepEqual(status("a", { parents: [theirs] }), { parents: [theirs, ...ours] });
  assert.deepEqual(status("a", { parents: [...ours, theirs] }), { parents: [...ours, theirs] });
});

Deno.test("no two Gateways get the same targetPort on the shared proxy pods, and an existing clash is repaired", () => {
  const sourceOf = (name: string) => ({ apiVersion: "", kind: "", ...named(name).metadata });
  const spec = { ports: [{ port: 80, targetPort: 11_000 }] };
  const services = new GatewayServices(["0", "1"].map((it) => ({ ...named(`gateway-${it}-${it}`), spec })));
  assert.deepEqual(["0", "1"].map((it) => services.podPort(sourceOf(it), 80)), [11_000, undefined]);
  const wanted = Array.from({ length: 1000 }, (_, at) => services.wanted(sourceOf(`${at}`), [80], undefined, {}));
  assert.equal(new Set(wanted.map((each) => each.spec?.ports?.[0]?.targetPort)).size, 1000);
});

Deno.test("GRPCRoute matches rank by the length of their service, then of their method, then by headers", () => {
  const call = (name: string, method: object, headers: ValueMatch[] = []) =>
    route(name, { matches: [{ method: { type: "Exact", ...method }, headers }] });
  const { site } = planned([listener("http")], [], [], [
    call("method", { method: "Get" }, [{ type: "Exact", name: "v", value: "1" }]),
    call("service", { service: "a.B" }),
    call("both", { type: "RegularExpression", service: "a.B", method: "L.*" }),
  ]);
  const found = ["/a.B/Get", "/a.B/List", "/a.C/Get"].map((url) => outcome(site, url, { fields: [["v", "1"]] }));
  assert.deepEqual(found, ["service /a.B/Get", "both /a.B/List", "method /a.C/Get"]);
});

Deno.test("a route matches the headers Host and Upgrade, and sets only the first of equivalent header names", () => {
  const header = (name: string, value: string) => ({ matches: [{ headers: [{ type: "Exact", name, value }] }] });
  const requestHeaderModifier = { set: [{ name: "A", value: "1" }, { name: "a", value: "2" }] };
  const { site = assert.fail() } = planned([listener("http")], [
    route("host", header("Host", "a.test")),
    route("socket", { ...header("Upgrade", "websocket"), filters: [{ type: "", requestHeaderModifier }] }),
  ]);
  assert.deepEqual(["a.test/", "b.test/"].map((url) => outcome(site, url)), ["host /", "404"]);
  const head = { method: "GET", authority: "b.test", target: "/", fields: [], length: null, upgrade: "websocket" };
  const decision = routeRequest(site, head, { address: "192.0.2.1", serverName: "" }, () => 0);
  assert.equal("head" in decision && headerValue(decision.head.fields, "a"), "1");
});

Deno.test("HTTPS listeners of one port whose host names overlap get the condition OverlappingTLSConfig", () => {
  const hostnames = ["foo.example.com", "foo.example.org", "*.example.com"];
  const { reasons } = planned(hostnames.map((hostname) => listener(hostname, { protocol: "HTTPS", hostname })), []);
  assert.deepEqual(reasons("gateway", "listeners").map((it) => it.endsWith("OverlappingHostnames")), [
    true,
    false,
    true,
  ]);
});

Deno.test("a route matches the controller's forwarding headers, and not those that a client has sent", () => {
  const matches = [{ headers: [{ type: "Exact", name: "X-Forwarded-Proto", value: "https" }] }];
  const plain = [{ headers: [{ type: "Exact", name: "X-Forwarded-Proto", value: "http" }] }];
  const { site } = planned([listener("http")], [route("a", { matches }), route("b", { matches: plain })]);
  assert.equal(outcome(site, "/", { fields: [["x-forwarded-proto", "https"]] }), "b /");
});

Deno.test("the expression of a gRPC service may begin with (?i), which does not apply to the method", () => {
  const method = { type: "RegularExpression", service: "(?i)^a.b$", method: "\\AGet\\z" };
  const { site } = planned([listener("http")], [], [], [route("any", { matches: [{ method }] })]);
  assert.equal(outcome(site, "/A.B/Get"), "any /A.B/Get");
  assert.match(outcome(site, "/A.B/get"), /^404/);
});
