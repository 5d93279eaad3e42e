import assert from "node:assert/strict";
import type { RouteMatch, ValueMatch } from "../../addons/ingress/core/gateway/objects.ts";
import { type Prng, prng } from "../../base/prng.ts";
import { pick } from "../kit/random.ts";
import { seedsOfVariable } from "../kit/seeds.ts";
import { arbitraryExpression, several, shortText, supportedExpression } from "./expressions.ts";
import { expectedRule, matchesWhole } from "./model.ts";
import { clientAddress, host, planRoutes, type Request, type RouteKind, type Routes } from "./planned.ts";

const seeds = seedsOfVariable("ROUTE_SEEDS", 400);

/** Compares the add-on with the model, and returns how many of the requests have found a rule. */
function compare(kind: RouteKind, routes: Routes, requests: readonly Request[], mayRefuse = false): number {
  const { hasDroppedRule, hasWarning, serve } = planRoutes(kind, routes);
  if (hasDroppedRule && mayRefuse) return 0;
  assert.ok(!hasDroppedRule, `a rule is refused in ${JSON.stringify(routes)}`);
  assert.equal(hasWarning, routes.flat(2).some(({ path }) => path?.value.includes("//")), JSON.stringify(routes));
  return requests.filter((request) => {
    const expected = expectedRule(routes, request);
    assert.equal(serve(request), expected, `${JSON.stringify(request)} with ${JSON.stringify(routes)}`);
    return expected !== "404";
  }).length;
}

/** Tries an expression on a query parameter, because only that can hold every character. */
function compareExpression(value: string, random: Prng, mayRefuse: boolean): number {
  const texts = several(random, 60, 60, () => shortText(random));
  const requests = texts.map((text): Request => ({ method: "GET", path: "/", headers: {}, query: [["q", text]] }));
  const match = { queryParams: [{ type: "RegularExpression", name: "q", value }] };
  return compare("HTTPRoute", [[[match]]], requests, mayRefuse);
}

function isValidInRe2(expression: string): boolean {
  try {
    matchesWhole(expression, "");
    return true;
  } catch {
    return false;
  }
}

Deno.test("a generated expression in the supported syntax matches what it matches in RE2", () => {
  const matched = seeds.map(prng).map((random) => compareExpression(supportedExpression(random), random, false));
  assert.ok(matched.filter((count) => count > 0).length > seeds.length / 3);
});

Deno.test("any other expression of RE2 is refused, or matches what it matches there", () => {
  const matched = seeds.map(prng).flatMap((random) =>
    several(random, 4, 4, () => arbitraryExpression(random)).filter(isValidInRe2)
      // As the manual says, `[^]` before another class has its meaning in JavaScript.
      .filter((expression) => !/\[\^\](?:\\.|[^\]])*\[/.test(expression))
      .map((expression) => compareExpression(expression, random, true))
  );
  assert.ok(matched.filter((count) => count > 0).length > seeds.length / 8);
});

const headerValues: Readonly<Record<string, readonly string[]>> = {
  "version": ["1", "v1", "V1", "é"],
  "x-forwarded-proto": ["http", "https"],
  "x-forwarded-host": [host, "b.test"],
  "x-forwarded-for": [clientAddress, "10.0.0.1"],
  "x-real-ip": [clientAddress, "10.0.0.1"],
};
const queryValues: Readonly<Record<string, readonly string[]>> = { "q": ["1", "a b", "é"], "Q": ["1", "2"] };
const paths = ["/", "/a", "/a/", "/a/b", "/ab", "/A", "/b/a"];
/** The API refuses doubled slashes in a literal path. */
const anyPaths = [...paths, "/a//b"];
const services = ["a.B", "a.b", "axB", "c.D"];
const calls = ["Get", "get", "List"];

/** Returns an expression that matches `text`, and in most forms others too. */
function expressionFor(random: Prng, text: string): string {
  const other = pick(random, [...services, ...calls, "/a.*"]);
  return pick(random, [
    text,
    `^${text}$`,
    `(?i)${text}`,
    `${text}.*`,
    ".+",
    `${other}|${text}`,
    `^${text}$|^${other}$`,
  ]);
}

function drawValueMatches(random: Prng, values: Readonly<Record<string, readonly string[]>>): ValueMatch[] {
  return Object.entries(values).filter(() => random.int(6) === 0).map(([name, options]) => {
    const value = pick(random, options);
    return random.int(2) === 0
      ? { type: "Exact", name, value }
      : { type: "RegularExpression", name, value: expressionFor(random, value) };
  });
}

function drawMatch(random: Prng, kind: RouteKind): RouteMatch {
  const headers = drawValueMatches(random, headerValues)
    .map((each) => random.int(2) === 0 ? each : { ...each, name: each.name.toUpperCase() });
  const type = pick(random, [
    "Exact",
    "RegularExpression",
    ...kind === "HTTPRoute" ? ["PathPrefix", "PathPrefix"] : [],
  ]);
  const valueOf = (options: readonly string[]) =>
    type === "RegularExpression" ? expressionFor(random, pick(random, options)) : pick(random, options);
  if (kind === "GRPCRoute") {
    const service = valueOf(services);
    const method = valueOf(calls);
    return {
      headers,
      ...pick(random, [
        {},
        ...[{ service }, { method }, { service, method }].map((parts) => ({ method: { type, ...parts } })),
      ]),
    };
  }
  return {
    path: { type, value: valueOf(type === "RegularExpression" ? anyPaths : paths) },
    ...random.int(4) === 0 && { method: pick(random, ["GET", "POST"]) },
    headers,
    queryParams: drawValueMatches(random, queryValues),
  };
}

function drawRequest(random: Prng, kind: RouteKind): Request {
  const drawn = (values: Readonly<Record<string, readonly string[]>>) =>
    Object.entries(values).filter(() => random.int(3) > 0).map(([name, options]) =>
      [name, pick(random, options)] as const
    );
  const headers = Object.fromEntries(drawn(headerValues));
  return kind === "GRPCRoute"
    ? { method: "POST", path: `/${pick(random, services)}/${pick(random, calls)}`, headers, query: [] }
    : {
      method: pick(random, ["GET", "POST"]),
      path: pick(random, anyPaths),
      headers,
      query: [...drawn(queryValues), ...drawn(queryValues)],
    };
}

for (const kind of ["HTTPRoute", "GRPCRoute"] as const) {
  Deno.test(`generated ${kind}s serve each request by the rule that the specification ranks first`, () => {
    const served = seeds.map(prng).map((random) => {
      const rule = () => several(random, 1, 2, () => drawMatch(random, kind));
      const routes = several(random, 1, 3, () => several(random, 1, 3, rule));
      return compare(kind, routes, several(random, 20, 20, () => drawRequest(random, kind)));
    });
    assert.ok(served.filter((count) => count > 0).length > seeds.length / 2);
  });
}
