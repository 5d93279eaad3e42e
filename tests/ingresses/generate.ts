/** Generates sets of Ingresses, and requests for them. Each set has hosts of its own, so many share one proxy. */
import type { HTTPIngressPath, Ingress, IngressBackend, IngressRule, IngressTLS } from "../../api/gen/types.ts";
import { type Choose, chooser } from "../kit/random.ts";

export const setsPerConfiguration = 20;
const requestsPerSet = 32;
export const annotationPrefix = "nginx.ingress.kubernetes.io/";
export const className = "judged";
export const namespace = "default";

/** Each of these Services speaks the protocol of its name, and has a port for each path of two sets. */
export const protocols = ["http", "https", "grpc", "grpcs"] as const;
const portsPerSet = 20;
export const servicePorts = Array.from({ length: 2 * portsPerSet }, (_, index) => index);

export function servicePortOf(service: string, index: number) {
  const targetPort = 7000 + 100 * Math.max(0, protocols.findIndex((it) => it === service)) + index;
  return { name: `p${index}`, port: 80 + index, targetPort };
}

export interface Question {
  readonly scheme: "http" | "https";
  /** The Host header. */
  readonly authority: string;
  readonly target: string;
  readonly bodyBytes: number;
}

export interface IngressSet {
  readonly seed: number;
  /** The oldest comes first. */
  readonly ingresses: readonly Ingress[];
  /** The host that each TLS Secret's certificate is valid for, by the Secret's name. */
  readonly secrets: Readonly<Record<string, string>>;
  readonly questions: readonly Question[];
}

const literals = [
  ...["/", "/", "/", "/api", "/api", "/api/", "/api/v1", "/api/orders", "/admin", "/admin/", "/admin/users"],
  ...["/app", "/static/", "/login", "/v1.0", "/Docs", "/.well-known/acme-challenge/token"],
];

/** Each expression comes with a rewrite target that suits its groups, and with a path that it matches. */
const expressions = [
  ["/(.*)", "/$1", "/index.html"],
  ["/?(.*)", "/$1", "/"],
  ["/()(.*)", "/$2", "/x"],
  ["/.*", "/", "/x"],
  ["/*", "/", "/x"],
  ["/api(/|$)(.*)", "/$2", "/api/orders"],
  ["/admin(/|$)(.*)", "/internal/$2", "/admin/users"],
  ["/api/?(.*)", "/$1", "/api/v1"],
  ["/app(.*)", "/ui$1", "/app/x"],
  ["/api/v[0-9]+/(.+)", "/$1", "/api/v1/orders"],
  ["/api/(users|orders)/(\\d+)$", "/$1/by-id/$2", "/api/orders/12"],
  ["/(login|logout)", "/session/$1", "/login"],
  ["/static/.*\\.(css|js)$", "/bundle.$1", "/static/a/b.js"],
  ["/([^/]+)/users(/.*)?", "/$1$2", "/admin/users/7"],
  ["/[a-z]{3}/x", "/three", "/app/x"],
] as const;

const restrictions: readonly Record<string, string>[] = [
  { "whitelist-source-range": "198.51.100.0/24" },
  { "allowlist-source-range": "198.51.100.0/24,203.0.113.0/24" },
  { "denylist-source-range": "0.0.0.0/0" },
  { "auth-type": "basic", "auth-secret": "passwords" },
];

/** Returns the sets that share a proxy. In every second configuration, the first set has no hosts. */
export function generateConfiguration(number: number): IngressSet[] {
  return Array.from({ length: setsPerConfiguration }, (_, index) => {
    return generateSet((number - 1) * setsPerConfiguration + index + 1, index === 0 && number % 2 === 0);
  });
}

interface SetState {
  readonly pick: Choose;
  readonly seed: number;
  readonly isHostless: boolean;
  /** The paths of each host so far. */
  readonly paths: Map<string, HTTPIngressPath[]>;
  /** The paths that requests are derived from. */
  readonly examples: string[];
  nextPort: number;
  hasAppRoot: boolean;
}

function generateSet(seed: number, isHostless: boolean): IngressSet {
  const pick = chooser(seed);
  const nextPort = isHostless ? portsPerSet : 0;
  const state: SetState = { pick, seed, isHostless, paths: new Map(), examples: ["/"], nextPort, hasAppRoot: false };
  // The order of the names must not be that of the ages.
  const names = pick(["a", "b", "c", "d"], ["d", "c", "b", "a"], ["b", "d", "a", "c"]).slice(0, pick(1, 2, 3, 3, 4, 4));
  const ingresses = names.map((name) => generateIngress(`${name}${seed}`, state));
  const drawn = Array.from({ length: requestsPerSet }, () => generateQuestion(state));
  const withLineBreaks = ["%0D", "%0A"].map((escape) => {
    const example = pick(...state.examples);
    const target = pick(example + escape, example.replace(/[^/]*$/, (last) => escape + last));
    return { ...generateQuestion(state), target };
  });
  // The add-on's answer to such a request is checked against its answer to the resolved one.
  const resolved = drawn.filter(({ target }) => target.includes("//..")).map(withResolvedDots);
  const secrets = { [`a${seed}`]: `a.s${seed}.test`, [`any${seed}`]: `*.s${seed}.test` };
  return { seed, ingresses, secrets, questions: [...drawn, ...withLineBreaks, ...resolved] };
}

export function withResolvedDots(question: Question): Question {
  const { pathname, search } = new URL(`http://host${question.target}`);
  return { ...question, target: pathname + search };
}

function oneIn(count: number, pick: Choose): boolean {
  return pick(true, ...Array<boolean>(count - 1).fill(false));
}

function generateIngress(name: string, state: SetState): Ingress {
  const { pick, seed, isHostless } = state;
  const isCanary = oneIn(40, pick);
  const mode = pick("plain", "plain", "plain", "plain", "use-regex", "groups", "fixed");
  const [expression, target, example] = pick<typeof expressions[number]>(...expressions);
  const annotations = generateAnnotations(state);
  if (mode === "use-regex" || (mode === "groups" && pick(true, false))) {
    annotations["use-regex"] = pick("true", "true", "True", "1");
  }
  if (mode === "groups") annotations["rewrite-target"] = target;
  if (mode === "fixed") annotations["rewrite-target"] = pick("/", "/", "/api", "/index.html");
  if (isCanary) Object.assign(annotations, { "canary": pick("true", "1"), "canary-weight": "0" });

  function backend(): IngressBackend {
    const protocol = annotations["backend-protocol"]?.toLowerCase() ?? "http";
    const service = isCanary ? "canary" : oneIn(14, pick) ? pick("missing", "empty") : protocol;
    const { name, port, targetPort } = servicePortOf(service, state.nextPort++);
    const reference = oneIn(12, pick) ? { number: pick(targetPort, targetPort, 9) } : pick({ name }, { number: port });
    return { service: { name: service, port: reference } };
  }

  function pathsFor(host: string, count: number): HTTPIngressPath[] {
    return Array.from({ length: count }).flatMap((_, index) => {
      let path = pick(...literals);
      let pathType = pick("Prefix", "Prefix", "Prefix", "ImplementationSpecific", "Exact");
      if (mode === "groups" && index === 0) {
        path = expression;
        state.examples.push(example);
      } else if (mode === "use-regex" ? pick(true, false) : oneIn(30, pick)) {
        const other = pick<typeof expressions[number]>(...expressions);
        path = other[0];
        state.examples.push(other[2]);
      } else state.examples.push(path);
      if (!literals.includes(path)) pathType = "ImplementationSpecific";
      const entry = { path, pathType, backend: backend() };
      const others = state.paths.getOrInsert(host, []);
      if (breaksNginx(entry, others)) return [];
      others.push(entry);
      return [entry];
    });
  }

  const domain = `s${seed}.test`;
  const first = `a.${domain}`;
  const hosts = isHostless
    ? pick([""], [""], [""], [])
    : pick([first], [first], [first], [first], [first], [first, `b.${domain}`], [`*.${domain}`], [`b.${domain}`]);
  const rules = hosts.flatMap((host): IngressRule | [] => {
    const paths = oneIn(25, pick) ? [] : pathsFor(host, hosts.length > 1 ? 2 : pick(1, 1, 2, 3, 4));
    // ingress-nginx panics on a canary's rule without paths.
    if (isCanary && paths.length === 0) return [];
    return { ...host === "" ? {} : { host }, ...paths.length === 0 ? {} : { http: { paths } } };
  });
  const tls = isHostless || !oneIn(3, pick) ? undefined : pick<IngressTLS>(
    { hosts, secretName: `a${seed}` },
    { hosts, secretName: `any${seed}` },
    { hosts: [first], secretName: `a${seed}` },
    { hosts: [`*.${domain}`], secretName: `any${seed}` },
    { hosts, secretName: "missing" },
    pick({ hosts }, { secretName: `any${seed}` }, { hosts: [first], secretName: `any${seed}` }),
  );
  const hasDefault = rules.length === 0 || (!isCanary && oneIn(6, pick));
  return {
    apiVersion: "networking.k8s.io/v1",
    kind: "Ingress",
    metadata: {
      name,
      namespace,
      annotations: Object.fromEntries(Object.entries(annotations).map(([key, it]) => [annotationPrefix + key, it])),
    },
    spec: {
      ingressClassName: className,
      rules,
      ...tls === undefined ? {} : { tls: [tls] },
      ...hasDefault ? { defaultBackend: backend() } : {},
    },
  };
}

/** Returns whether ingress-nginx would write one location twice, so that nginx refuses the whole configuration. */
function breaksNginx(entry: HTTPIngressPath, others: readonly HTTPIngressPath[]): boolean {
  const isExact = ({ pathType }: HTTPIngressPath) => pathType === "Exact";
  const namesakes = others.filter(({ path }) => path === entry.path);
  const ownType = namesakes.filter((it) => isExact(it) === isExact(entry));
  if (ownType.length > 0 && (ownType.length < namesakes.length || (entry.path === "/" && isExact(entry)))) return true;
  return !isExact(entry) &&
    others.some((it) => !isExact(it) && (it.path === `${entry.path}/` || `${it.path}/` === entry.path));
}

function generateAnnotations(state: SetState): Record<string, string> {
  const { pick } = state;
  const annotations: Record<string, string> = oneIn(6, pick) ? { ...pick(...restrictions) } : {};
  function maybe(count: number, name: string, ...values: string[]): void {
    if (oneIn(count, pick)) annotations[name] = pick(...values);
  }
  // cert-manager gives this range to the Ingresses of its challenges.
  if (Object.keys(annotations).length === 0) maybe(20, "whitelist-source-range", "0.0.0.0/0,::/0");
  maybe(70, "auth-tls-secret", `${namespace}/missing`);
  maybe(5, "ssl-redirect", "false", "false", "true", "False", "0");
  maybe(10, "force-ssl-redirect", "true", "true", "false", "1");
  maybe(20, "permanent-redirect", "https://new.example/", "https://new.example/a?b=c");
  maybe(20, "temporal-redirect", "http://later.example/soon");
  if (!state.hasAppRoot) maybe(10, "app-root", "/app", "/app/index.html");
  state.hasAppRoot ||= "app-root" in annotations;
  maybe(8, "backend-protocol", "HTTP", "HTTPS", "https", "GRPC", "GRPCS");
  maybe(10, "upstream-vhost", "internal.example", "internal.example:8080");
  maybe(6, "proxy-body-size", "1k", "1K", "1500", "0", "8m");
  maybe(10, "proxy-read-timeout", "3600");
  maybe(10, "proxy-send-timeout", "600");
  maybe(10, "proxy-buffering", "off");
  return annotations;
}

function generateQuestion({ pick, seed, isHostless, examples }: SetState): Question {
  const label = pick("a", "a", "a", "a", "a", "a", "a", "b", "b", "c", pick("A", "x.c"));
  const host = isHostless ? "unknown.test" : `${label}.s${seed}.test`;
  const scheme = pick("http", "https");
  const example = oneIn(6, pick) ? pick(...literals) : pick(...examples);
  const bare = example.replace(/\/$/, "");
  const path = pick(example, example, example, bare || "/", `${bare}/`, `${bare}/x`, `${bare}/x/7`, `${example}x`);
  const lastSlash = (replacement: string) => path.replace(/(?<=.)\/(?=[^/]*$)/, replacement);
  const spelling = !oneIn(3, pick) ? path : pick(
    path.toUpperCase(),
    `/${path}`,
    lastSlash("//"),
    lastSlash("/./"),
    lastSlash("%2F"),
    `/x/..${path}`,
    `/app/%2e%2e${path}`,
    path.replace(/[a-z]/, (letter) => `%${letter.charCodeAt(0).toString(16)}`),
    `${path}${pick("%20y", "/caf%C3%A9", "%3Fy", "%25", "+y", ";y=1")}`,
    pick(`${path}/..`, `/app/..%2F${path.slice(1)}`, lastSlash("%2F.%2F")),
  );
  return {
    scheme,
    authority: oneIn(12, pick) ? `${host}:${scheme === "http" ? 80 : 443}` : host,
    target: spelling + pick("", "", "", "", "?q=1", "?next=/a%2Fb&x=a+b"),
    bodyBytes: oneIn(8, pick) ? pick(1024, 1025, 2000) : 0,
  };
}
