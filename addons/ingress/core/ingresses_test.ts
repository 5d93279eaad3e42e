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
