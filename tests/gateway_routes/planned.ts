/** Asks the add-on's routing core which rule of a Gateway's routes serves a request. */
import { planGateways } from "../../addons/ingress/core/gateway/gateways.ts";
import { group, type Route, type RouteMatch } from "../../addons/ingress/core/gateway/objects.ts";
import type { HeaderField } from "../../addons/ingress/core/message.ts";
import { controllerName, emptyPlan, type Plan } from "../../addons/ingress/core/plan.ts";
import { routeRequest } from "../../addons/ingress/core/site.ts";
import { testLookup } from "../../addons/ingress/testing.ts";
import { formatTime } from "../../api/time.ts";
import { toLatin1, utf8 } from "../../base/bytes.ts";

export const clientAddress = "192.0.2.1";
export const host = "a.test";

export type RouteKind = "HTTPRoute" | "GRPCRoute";

/** The routes from the oldest to the newest, each with its rules, and each rule with its matches. */
export type Routes = readonly (readonly RouteMatch[][])[];

export interface Request {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly query: readonly (readonly [name: string, value: string])[];
}

function plannedGateway(kind: RouteKind, routes: Routes): Plan {
  const named = (name: string, age = 0) => ({
    metadata: { name, namespace: "default", uid: name, generation: 1, creationTimestamp: formatTime(age * 1000) },
  });
  const objects = routes.map((rules, age): Route => ({
    // The names descend, so that an order by name differs from the order by age.
    ...named(`route-${routes.length - age}`, age),
    spec: {
      parentRefs: [{ group, kind: "Gateway", name: "gateway" }],
      rules: rules.map((matches, at) => ({
        matches,
        backendRefs: [{ group: "", kind: "Service", name: `${age}-${at}`, port: 80, weight: 1 }],
      })),
    },
  }));
  const listeners = [{ name: "http", port: 80, protocol: "HTTP", allowedRoutes: { namespaces: { from: "Same" } } }];
  const input = {
    classes: [{ ...named("class"), spec: { controllerName } }],
    gateways: [{ ...named("gateway"), spec: { gatewayClassName: "class", listeners } }],
    httpRoutes: kind === "HTTPRoute" ? objects : [],
    grpcRoutes: kind === "GRPCRoute" ? objects : [],
  };
  const plan = emptyPlan();
  planGateways({ ...input, services: [] }, testLookup, plan);
  const next = emptyPlan();
  planGateways({ ...input, services: [...plan.services.values()] }, testLookup, next);
  return next;
}

export interface PlannedRoutes {
  /** Whether the status of some route reports a rule that is left out. */
  readonly hasDroppedRule: boolean;
  readonly hasWarning: boolean;
  /** Returns the indexes `ROUTE-RULE` of the rule that serves a request, or the status of the response. */
  serve(request: Request): string;
}

export function planRoutes(kind: RouteKind, routes: Routes): PlannedRoutes {
  const { sites, statuses, warnings } = plannedGateway(kind, routes);
  const [site] = sites.values();
  if (site === undefined) throw new Error("The Gateway serves no port");
  return {
    hasDroppedRule: statuses.values().some((status) => JSON.stringify(status(undefined, 0)).includes("Dropped Rule")),
    hasWarning: warnings.some(({ reason }) => reason === "UnsupportedValue"),
    serve({ method, path, headers, query }) {
      const pairs = query.map((pair) => pair.map(encodeURIComponent).join("="));
      const target = pairs.length === 0 ? path : `${path}?${pairs.join("&")}`;
      const fields = Object.entries(headers).map(([name, value]): HeaderField => [name, toLatin1(utf8(value))]);
      const head = { method, authority: host, target, fields, length: null, upgrade: "" };
      const decision = routeRequest(site, head, { address: clientAddress, serverName: "" }, () => 0);
      return "status" in decision ? String(decision.status) : decision.target.service.replace("default/", "");
    },
  };
}
