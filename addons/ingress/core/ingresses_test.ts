import assert from "node:assert/strict";
import fc from "fast-check";
import { podPorts } from "../limits.ts";
import { ingress, outcome, planOf } from "../testing.ts";
import { endpointsOf, isSimulatedAddress } from "./endpoints.ts";
import { normalizePath } from "./paths.ts";
import type { Plan } from "./plan.ts";
import { certificateFor } from "./site.ts";

function expect(plan: Plan, wanted: Record<string, string>): void {
  const found = Object.keys(wanted).map((url) => [url, outcome(plan.sites.get(podPorts.http), url)]);
  assert.deepEqual(Object.fromEntries(found), wanted);
}

function warned({ warnings }: Plan): string[] {
  return [...new Set(warnings.map(({ about, reason }) => `${about.name} ${reason}`))].sort();
}

Deno.test("planIngresses() routes by exact host first, then by single-label wildcard, then by rules without a host", () => {
  const defaultBackend = { service: { name: "rest", port: { number: 80 } } };
  const plan = planOf([
    ingress("one", { host: "a.test", path: "/one/" }),
    ingress("some", { host: "*.test" }),
    ingress("all", { path: "/all", spec: { defaultBackend } }),
  ]);
  expect(plan, {
    "A.Test.:80/one?x": "one /one?x",
    "a.test/oneself": "some /oneself",
    "b.a.test/all": "all /all",
    "test/one": "rest /one",
  });
});

Deno.test("RuleTable agrees with a linear search of all rules: exact match, then longest prefix, then oldest", () => {
  const segments = fc.array(fc.constantFrom("a", "b", "ab"), { maxLength: 3 });
  const rules = fc.array(fc.record({ parts: segments, isExact: fc.boolean() }), { maxLength: 9 });
  fc.assert(
    fc.property(rules, segments, (all, asked) => {
      const plan = planOf(
        all.map(({ parts, isExact }, at) => ingress(`s${at}`, { path: `${isExact ? "=" : ""}/${parts.join("/")}` })),
      );
      const [best] = all.filter(({ parts, isExact }) =>
        parts.every((it, at) => it === asked[at]) && (!isExact || parts.length === asked.length)
      )
        .sort((a, b) => b.parts.length - a.parts.length || Number(b.isExact) - Number(a.isExact));
      const path = `/${asked.join("/")}`;
      expect(plan, { [path]: best === undefined ? "404" : `s${all.indexOf(best)} ${path}` });
    }),
    { seed: 1, numRuns: 500 },
  );
});

Deno.test("normalizePath() resolves dots as a URL does", () => {
  fc.assert(
    fc.property(fc.array(fc.constantFrom("a", ".", "..", "%2e", ".%2E", "...", "%20")), (segments) => {
      const path = `/${segments.join("/")}`;
      assert.equal(normalizePath(path), new URL(`http://test${path}`).pathname);
    }),
    { seed: 1, numRuns: 500 },
  );
});

Deno.test("Ingress routing answers 400 or 404 to encoded dot segments that would escape a path prefix", () => {
  const files = ingress("files", { path: "/files(.*)", annotations: { "rewrite-target": "/public/$1" } });
  expect(planOf([ingress("open", { path: "/open" }), files]), {
    "/open/%2e%2e/closed": "404",
    "/open/..%2fclosed": "400",
    "/open/..;/closed": "400",
    "/open/%%32e%%32e/closed": "400",
    "/files../closed": "400",
    "/%6fpen/a%2Fb": "open /open/a%2Fb",
    "//open/http://x": "open //open/http://x",
  });
});

Deno.test("planIngresses() applies the rewrite-target, app-root, permanent-redirect and ssl-redirect annotations", () => {
  const plan = planOf([
    ingress("api", { path: "/api(/|$)(.*)", annotations: { "rewrite-target": "/$2", "app-root": "/api" } }),
    ingress("old", { path: "/old", annotations: { "permanent-redirect": "https://new.test/ä" } }),
    ingress("tls", { host: "a.test", spec: { tls: [{ hosts: ["a.test"] }] } }),
    ingress("both", {
      host: "b.test",
      annotations: { "ssl-redirect": "false" },
      spec: { tls: [{ hosts: ["b.test"] }] },
    }),
  ]);
  expect(plan, {
    "/api/v1?x=1": "api /v1?x=1",
    "/apiary": "404",
    "/": "302 /api",
    "/old/x": "301 https://new.test/%C3%A4",
    "a.test/x?y": "308 https://a.test/x?y",
    "b.test/": "both /",
  });
  assert.equal(outcome(plan.sites.get(podPorts.https), "a.test/x"), "tls /x");
  assert.deepEqual(warned(plan), []);
});

Deno.test("planIngresses() warns about each invalid Ingress, returns 503 where it cannot enforce auth, and serves the others", () => {
  const plan = planOf([
    ingress("a"),
    ingress("b"),
    ingress("class", { path: "/class", spec: { ingressClassName: "nginx" } }),
    ingress("guard", { path: "/guard", annotations: { "auth-type": "basic" } }),
    ingress("line", { path: "/line", annotations: { "upstream-vhost": "a\r\nb: c" } }),
    ingress("missing", { path: "/missing" }),
    ingress("pattern", { path: "/a)|(b", annotations: { "use-regex": "true" } }),
    ingress("port", { path: "/port", port: 81 }),
  ]);
  expect(plan, {
    "/": "a /",
    "/class": "a /class",
    "/guard": "503",
    "/line": "line /line",
    "/missing": "503",
    "/port": "503",
  });
  assert.deepEqual(warned(plan), [
    "b Conflicted",
    "class IngressClassNotFound",
    "guard UnsupportedAnnotation",
    "line InvalidAnnotation",
    "missing BackendNotFound",
    "pattern UnsupportedValue",
    "port BackendNotFound",
  ]);
});

Deno.test("planIngresses() uses a TLS certificate only for hosts that it covers, and warns when it has expired", () => {
  const plan = planOf([ingress("a", { spec: { tls: [{ hosts: ["a.test", "b.a.test"], secretName: "own" }] } })], {
    certificate: (key) => ({ cert: key, key, names: ["*.test"], notAfter: -1 }),
  });
  const site = plan.sites.get(podPorts.https) ?? assert.fail();
  assert.equal(certificateFor(site, "a.test")?.cert, "default/own");
  assert.equal(certificateFor(site, "b.a.test")?.cert, "kube-system/default");
  assert.deepEqual(warned(plan), ["a CertificateExpired", "a InvalidCertificateRef"]);
});

Deno.test("endpointsOf() uses terminating pods only when none is ready, and never simulated ones", () => {
  const of = (...endpoints: { addresses: string[] }[]) =>
    endpointsOf([{ addressType: "IPv4", ports: [{ port: 1 }], endpoints }], "", (it) => !isSimulatedAddress(it));
  const ending = { addresses: ["10.0.0.1"], conditions: { ready: false, serving: true, terminating: true } };
  assert.deepEqual(of(ending, { addresses: ["10.0.0.2"] }), ["10.0.0.2:1"]);
  assert.deepEqual(of(ending, { addresses: ["100.64.0.2"] }, { addresses: ["100.127.0.2"] }), ["10.0.0.1:1"]);
});

const restricted = { "whitelist-source-range": "192.0.2.0/24" };
const catchAll = ingress("all", { path: "/(.*)", annotations: { "rewrite-target": "/$1" } });

Deno.test("the longest path of a host wins, whether it is a prefix or a regular expression", () => {
  const annotations = { "use-regex": "true" };
  const plan = planOf([
    catchAll,
    ingress("orders", { path: "/api/orders" }),
    ingress("numbered", { path: "/api/orders/[0-9]+", annotations }),
    ingress("literal", { path: "/docs/", annotations }),
    ingress("root", { path: "/" }),
    ingress("odata", { path: "/$metadata" }),
  ]);
  expect(plan, {
    "/api/orders/x": "orders /api/orders/x",
    "/api/orders/1": "numbered /api/orders/1",
    "/api/ordersx": "all /api/ordersx",
    "/docs": "literal /docs",
    "/$metadata": "odata /$metadata",
    "/": "all /",
  });
});

Deno.test("a catch-all never serves a restricted path, however the request or the path is spelled", () => {
  const plan = planOf([
    catchAll,
    ingress("admin", { path: "/admin/users", annotations: restricted }),
    ingress("exact", { path: "=/metrics", annotations: restricted }),
    ingress("folder", { path: "=/folder/", annotations: restricted }),
    ingress("letters", { path: "/id/[a-f]+$", annotations: { ...restricted, "use-regex": "true" } }),
    ingress("invalid", { path: "/secret/s?(?<!", annotations: { ...restricted, "use-regex": "true" } }),
  ]);
  const closed = ["/admin/users", "/ADMIN/users", "/admin%2Fusers", "/admin%2F.%2Fusers", "/admin/users.json"];
  expect(plan, Object.fromEntries([...closed, "/metrics/", "/id/AB", "/secret/x"].map((path) => [path, "503"])));
  expect(plan, { "/admin": "all /admin", "/folder": "all /folder", "/id/g": "all /id/g", "/a%2Fb": "all /a%2Fb" });
  const either = ingress("either", { path: "/secret|/(?<!", annotations: restricted });
  expect(planOf([catchAll, either]), { "/other": "503" });
});

Deno.test("a catch-all serves no request that PCRE would give to a restricted expression", () => {
  const everything = ingress("all", { annotations: { "use-regex": "true" } });
  const cases = [
    ["/[0-9a-f]{32}/admin", `/${"a".repeat(32)}/admin`],
    ["/admin|/secret", "/x/secret"],
    ["/admin/[^][/]+", "/admin/users"],
    ["/admin/[^]/[:space:]]+", "/admin/users"],
    ["/[[:<:]]admin", "/admin"],
    ["/a\\x9", "/a%09"],
    ["/a\\v", "/a%0C"],
  ] as const;
  for (const [path, request] of cases) {
    expect(planOf([everything, ingress("guard", { path, annotations: restricted })]), { [request]: "503" });
  }
});

Deno.test("an expression whose doubled slash cannot match gets a warning", () => {
  const paths = {
    plain: "/p/https?://.*",
    escaped: "/a:\\/\\/b",
    counted: "/a/{2}",
    optional: "/a//?",
    any: "/a:/+b",
    class: "/a/[^//]+",
  };
  const annotations = { "use-regex": "true" };
  const plan = planOf(Object.entries(paths).map(([name, path]) => ingress(name, { path, annotations })));
  assert.deepEqual(warned(plan), ["counted", "escaped", "plain"].map((name) => `${name} UnsupportedValue`));
  expect(plan, { "/a://b": "any /a://b" });
});

Deno.test("a literal path with a doubled slash matches only if it is restricted", () => {
  const plan = planOf([ingress("all"), ingress("guard", { path: "/a//b", annotations: restricted })]);
  expect(plan, { "/a//b": "503", "/a/b/c": "503", "/a": "all /a" });
  expect(planOf([catchAll, ingress("guard", { path: "/abc//d", annotations: restricted })]), { "/ABC/d.json": "503" });
  const open = planOf([ingress("open", { path: "/a//b" }), ingress("shut", { path: "/a", annotations: restricted })]);
  expect(open, { "/a/b": "503" });
  assert.deepEqual(warned(open), ["open UnsupportedValue", "shut UnsupportedAnnotation"]);
});

Deno.test("an Ingress that demands client certificates closes every path of its host", () => {
  const guard = ingress("guard", { host: "a.test", path: "/guard", annotations: { "auth-tls-secret": "default/ca" } });
  const plan = planOf([ingress("a", { host: "a.test" }), guard, ingress("other")]);
  expect(plan, { "a.test/": "503", "b.test/": "other /" });
});

Deno.test("every Ingress of a host with TLS redirects to HTTPS, except for ACME challenges", () => {
  const challenge = "/.well-known/acme-challenge/token";
  const plan = planOf([
    ingress("web", { host: "a.test", path: "/web", spec: { tls: [{ hosts: ["a.test"] }] } }),
    ingress("login", { host: "a.test", path: "/login" }),
    ingress("any", { path: "/any" }),
    ingress("solver", { host: "a.test", path: challenge, annotations: { "whitelist-source-range": "0.0.0.0/0,::/0" } }),
  ]);
  expect(plan, {
    "a.test/login": "308 https://a.test/login",
    "a.test/any": "308 https://a.test/any",
    "b.test/any": "any /any",
    [`a.test${challenge}`]: `solver ${challenge}`,
  });
  assert.deepEqual(warned(plan), []);
});

Deno.test("a rewrite leaves a path alone that equals its target, and keeps escapes where it can", () => {
  const plan = planOf([
    ingress("root", { annotations: { "rewrite-target": "/" } }),
    ingress("api", { path: "/api/(.*)", annotations: { "rewrite-target": "/$1" } }),
    ingress("cafe", { path: "/café%20bar/(.*)", annotations: { "rewrite-target": "/$1" } }),
  ]);
  expect(plan, {
    "/style.css": "root /style.css",
    "/api/a%2Fb": "api /a%2Fb",
    "/api%2Fa%3Fb%25": "api /a%3Fb%25",
    "/caf%C3%A9%20bar/a%20b%25": "cafe /a%20b%25",
  });
});

Deno.test("an escaped line break in a request does not evade a restricted expression", () => {
  const annotations = { ...restricted, "use-regex": "true" };
  const plan = planOf([ingress("open"), ingress("admin", { path: "/api/.+/admin[.]php$", annotations })]);
  const closed = ["/api/x%0D/admin.php", "/api/x%0A/admin.php", "/api/x/admin.php%0A"];
  expect(plan, {
    ...Object.fromEntries(closed.map((path) => [path, "503"])),
    "/api/x/adminxphp": "open /api/x/adminxphp",
  });
});

Deno.test("an Ingress without a rule for a host does not redirect it by listing it under tls", () => {
  const other = ingress("other", { host: "b.test", spec: { tls: [{ hosts: ["a.test"] }] } });
  expect(planOf([ingress("a", { host: "a.test" }), other]), { "a.test/": "a /" });
});
