import type { Ingress } from "../../api/gen/types.ts";
import type { GatewayLookup } from "./core/gateway/grants.ts";
import { planIngresses } from "./core/ingresses.ts";
import type { HeaderField } from "./core/message.ts";
import { controllerName, emptyPlan, type Plan } from "./core/plan.ts";
import { routeRequest, type Site } from "./core/site.ts";

/** A lookup in which no Secret exists, and every Service not named `missing` exists with port 80. */
export const testLookup: GatewayLookup = {
  service: (key) => key.endsWith("/missing") ? undefined : { spec: { ports: [{ port: 80 }] } },
  certificate: (key) => `Secret "${key}" not found`,
  namespaceLabels: (name) => ({ name }),
  grantsIn: () => [],
  compile: (expression) => new RegExp(expression),
  own: { metadata: { name: "ingress", namespace: "kube-system" } },
  nowMs: 0,
};

export interface IngressOptions {
  readonly host?: string;
  /** The path. A leading `=` makes it an exact match. */
  readonly path?: string;
  /** The backend Service. Defaults to the Ingress's name. */
  readonly service?: string;
  readonly port?: number;
  /** ingress-nginx annotations, without their prefix. */
  readonly annotations?: Readonly<Record<string, string>>;
  readonly spec?: Ingress["spec"];
}

export function ingress(name: string, wishes: IngressOptions = {}): Ingress {
  const { host = "", path = "/", service = name, port = 80 } = wishes;
  const annotations = Object.entries(wishes.annotations ?? {}).map((
    [key, it],
  ) => [`nginx.ingress.kubernetes.io/${key}`, it]);
  const backend = { service: { name: service, port: { number: port } } };
  const paths = [{ path: path.replace(/^=/, ""), pathType: path.startsWith("=") ? "Exact" : "Prefix", backend }];
  return {
    apiVersion: "networking.k8s.io/v1",
    kind: "Ingress",
    metadata: { name, namespace: "default", annotations: Object.fromEntries(annotations) },
    spec: { ingressClassName: "sauropod", rules: [{ host, http: { paths } }], ...wishes.spec },
  };
}

export function planOf(ingresses: readonly Ingress[], lookup: Partial<GatewayLookup> = {}): Plan {
  const plan = emptyPlan();
  const classes = [{ metadata: { name: "sauropod" }, spec: { controller: controllerName } }];
  planIngresses({ classes, ingresses, defaultCertificate: "kube-system/default" }, { ...testLookup, ...lookup }, plan);
  return plan;
}

/** Describes how `host/path` is routed: `service /path`, or the proxy's own status and Location. */
export function outcome(
  site: Site | undefined,
  url: string,
  more: { fields?: HeaderField[]; random?: number } = {},
): string {
  if (site === undefined) return "not served";
  const [authority = ""] = url.split("/");
  const { fields = [], random = 0 } = more;
  const head = { method: "GET", authority, target: url.slice(authority.length), fields, length: null, upgrade: "" };
  const decision = routeRequest(site, head, { address: "192.0.2.1", serverName: authority }, () => random);
  if ("status" in decision) return `${decision.status} ${decision.fields?.[0]?.[1] ?? ""}`.trim();
  return `${decision.target.service.split("/")[1]} ${decision.head.target}`;
}
