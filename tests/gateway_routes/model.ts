/** A plain model of the Gateway API's matches and their precedence. A port of RE2 evaluates the expressions. */
import { RE2JS } from "re2js";
import type { RouteMatch, ValueMatch } from "../../addons/ingress/core/gateway/objects.ts";
import { clientAddress, host, type Request, type Routes } from "./planned.ts";

const compiled = new Map<string, RE2JS>();

/** @throws if RE2 refuses the expression */
export function matchesWhole(expression: string, text: string): boolean {
  return compiled.getOrInsertComputed(expression, () => RE2JS.compile(expression)).matches(text);
}

function matchesValue({ type, value }: Pick<ValueMatch, "type" | "value">, text: string | undefined): boolean {
  return text !== undefined && (type === "RegularExpression" ? matchesWhole(value, text) : value === text);
}

function matchesPath({ path, method }: RouteMatch, request: Request): boolean {
  if (typeof method === "object") {
    const [, ...parts] = request.path.split("/");
    return [method.service, method.method].every((value, at) =>
      value === undefined || matchesValue({ type: method.type, value }, parts[at])
    );
  }
  if (path === undefined) return true;
  const merged = request.path.replace(/\/+/g, "/");
  if (path.type !== "PathPrefix") return matchesValue(path, merged);
  return `${merged}/`.startsWith(path.value.replace(/\/?$/, "/"));
}

function matches(match: RouteMatch, request: Request): boolean {
  const headers: Readonly<Record<string, string>> = {
    ...request.headers,
    "host": host,
    "x-forwarded-for": clientAddress,
    "x-forwarded-host": host,
    "x-forwarded-proto": "http",
    "x-real-ip": clientAddress,
  };
  return matchesPath(match, request) && (typeof match.method !== "string" || match.method === request.method) &&
    (match.headers ?? []).every((each) => matchesValue(each, headers[each.name.toLowerCase()])) &&
    (match.queryParams ?? []).every((each) =>
      matchesValue(each, request.query.find(([name]) => name === each.name)?.[1])
    );
}

/** Returns the criteria of precedence, the most important first. Larger numbers win. */
function criteria({ path, method, headers = [], queryParams = [] }: RouteMatch): number[] {
  if (typeof method === "object") {
    const service = method.service?.length ?? 0;
    const name = method.method?.length ?? 0;
    // A service and a method together are an exact path, which the manual ranks above every expression.
    return [Number(method.type === "Exact" && service * name > 0), service, name, headers.length];
  }
  const kind = ["PathPrefix", "RegularExpression", "Exact"].indexOf(path?.type ?? "PathPrefix");
  const length = (kind === 0 ? path?.value.replace(/\/$/, "") : path?.value)?.length ?? 0;
  return [kind, length, Number(method !== undefined), headers.length, queryParams.length];
}

/** Returns the indexes `ROUTE-RULE` of the rule that must serve a request, or 404. */
export function expectedRule(routes: Routes, request: Request): string {
  const candidates = routes.flatMap((rules, age) =>
    rules.flatMap((rule, at) =>
      rule.filter((match) => matches(match, request)).map((match) => ({ name: `${age}-${at}`, rank: criteria(match) }))
    )
  );
  // The sort is stable, so ties go to the oldest route, and then to its first rule.
  candidates.sort((a, b) => b.rank.map((each, at) => each - (a.rank[at] ?? 0)).find((it) => it !== 0) ?? 0);
  return candidates[0]?.name ?? "404";
}
