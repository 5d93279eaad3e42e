/**
 * Every annotation and every field that the add-on accepts must change how a request is routed, or be reported. The
 * fields come from the schemas: each is changed in a sample that has it, and the plans before and after are compared.
 */
import assert from "node:assert/strict";
import { getPath, items } from "../../api/json_value.ts";
import { type FieldType, schemaOf } from "../../api/schema.ts";
import { annotationForms, annotationPrefix } from "./core/annotations.ts";
import { type GatewayObjects, planGateways } from "./core/gateway/gateways.ts";
import type { GatewayLookup } from "./core/gateway/grants.ts";
import { group, type ReferenceGrant } from "./core/gateway/objects.ts";
import { type IngressObjects, planIngresses } from "./core/ingresses.ts";
import { controllerName, emptyPlan, type Plan } from "./core/plan.ts";
import { certificateFor, routeRequest } from "./core/site.ts";
import { gatewayDefinitions } from "./definitions/mod.ts";
import { testLookup } from "./testing.ts";

/** The `spec` of one object of each kind, and the Ingress's annotations. */
type Sample = Readonly<Record<string, object>>;

interface Field {
  /** The kind, then the names below `spec`. */
  readonly path: readonly string[];
  readonly values: readonly unknown[];
  /** The validation rules of the objects around the field. */
  readonly rules: string;
}

const named = (name: string, more = {}) => ({ metadata: { name, namespace: "default", uid: name, ...more } });

function planOf(sample: Sample): Plan {
  const objectsOf = (kind: string, name = kind) => sample[kind] ? [{ ...named(name), spec: sample[kind] }] : [];
  const lookup: GatewayLookup = {
    ...testLookup,
    service: () => ({ spec: { ports: [{ name: "web", port: 80 }] } }),
    certificate: (key) => ({ cert: key, key, names: ["a.test"], notAfter: Infinity }),
    grantsIn: () => objectsOf("ReferenceGrant") as ReferenceGrant[],
  };
  function after(before: Plan): Plan {
    const plan = emptyPlan();
    const ingresses = objectsOf("Ingress").map((it) => ({
      ...it,
      ...named("web", { annotations: sample.annotations }),
    }));
    const classes = objectsOf("IngressClass", "class");
    planIngresses({ classes, ingresses, defaultCertificate: "default/default" } as IngressObjects, lookup, plan);
    const status = { loadBalancer: { ingress: [{ ip: "192.0.2.1" }] } };
    const objects = {
      classes: objectsOf("GatewayClass", "class"),
      gateways: objectsOf("Gateway", "gateway"),
      httpRoutes: objectsOf("HTTPRoute"),
      grpcRoutes: objectsOf("GRPCRoute"),
      services: [...before.services.values()].map((each) => ({ ...each, status })),
    };
    planGateways(objects as GatewayObjects, lookup, plan);
    return plan;
  }
  const plan = after(after(emptyPlan()));
  assert.deepEqual(plan.warnings.filter(({ reason }) => reason === "ProcessingFailed"), []);
  return plan;
}

/** Describes what clients and backends see. It leaves out statuses, which repeat some fields without using them. */
function behaviourOf(sample: Sample): string {
  const { sites, services, warnings } = planOf(sample);
  const fields = [["a", "1"], ["old", "1"]] as const;
  const seen = [...sites.values()].flatMap((site) =>
    ["/", "/pkg.Service/Get?q=1", "/pkg.Service/Get/more", "/other"].flatMap((target) =>
      [0.2, 0.49, 0.505].map((random) => {
        const head = { method: "GET", authority: "a.test", target, fields, length: 2000, upgrade: "" };
        const decision = routeRequest(site, head, { address: "192.0.2.9", serverName: "a.test" }, () => random);
        const { timeoutMs, silenceMs } = decision.rule?.action ?? {};
        return [site.port, certificateFor(site, "a.test")?.cert, { ...decision, rule: { timeoutMs, silenceMs } }];
      })
    )
  );
  return JSON.stringify(
    [seen, [...services.values()], warnings],
    (_, value) => value instanceof Set ? [...value] : value,
  );
}

/** Returns a copy in which the field has changed in the first item of each list, or undefined if it is absent. */
function changed(value: unknown, path: readonly string[], change: (old: unknown) => unknown): unknown {
  if (value === undefined) return undefined;
  if (Array.isArray(value)) {
    const first = changed(value[0], path, change);
    return first === undefined ? undefined : value.with(0, first);
  }
  const [name, ...rest] = path;
  if (name === undefined) return change(value);
  const inner = changed(getPath(value, name), rest, change);
  return inner === undefined ? undefined : { ...value as object, [name]: inner };
}

function changesOf({ values }: Field): ((old: unknown) => unknown)[] {
  const other = (old: unknown) => {
    if (typeof old === "number") return old + 1;
    return typeof old === "string" ? old.replace(/\d|$/, (digit) => digit === "" ? "x" : "7") : {};
  };
  return values.length > 0
    ? values.map((value) => () => value)
    : [other, (old) => typeof old === "object" ? { a: "b" } : old];
}

function hasEffect(field: Field, samples: readonly Sample[]): boolean {
  return samples.some((sample) =>
    changesOf(field).some((change) => {
      const other = changed(sample, field.path, change) as Sample | undefined;
      return other !== undefined && behaviourOf(other) !== behaviourOf(sample);
    })
  );
}

/** Returns whether one of the field's parents is reported as a whole: a warning goes when that parent is taken out. */
function isReported({ path }: Field, samples: readonly Sample[]): boolean {
  const end = path.findIndex((name) => ["parameters", "parametersRef", "resource", "extensionRef"].includes(name));
  return end >= 0 && samples.some((sample) => {
    const without = changed(sample, path.slice(0, end + 1), () => null) as Sample | undefined;
    if (without === undefined) return false;
    const messages = (of: Sample) => planOf(of).warnings.map(({ message }) => message);
    const pruned = JSON.parse(JSON.stringify(without, (_, value) => value ?? undefined));
    return messages(sample).some((message) => !messages(pruned).includes(message));
  });
}

function builtInFields(type: FieldType, path: readonly string[]): Field[] {
  if (type.kind === "list") return builtInFields(type.of, path);
  if (type.kind !== "ref") return [{ path, values: path.at(-1) === "pathType" ? ["Exact"] : [], rules: "" }];
  return [...schemaOf(type.type).fields.values()].flatMap((field) => builtInFields(field.type, [...path, field.name]));
}

function customFields(schema: unknown, path: readonly string[], outerRules: string): Field[] {
  const rules = outerRules + JSON.stringify(getPath(schema, "x-kubernetes-validations") ?? "");
  if (getPath(schema, "items")) return customFields(getPath(schema, "items"), path, rules);
  const properties = Object.entries(getPath(schema, "properties") ?? {});
  if (properties.length === 0) return [{ path, values: items(getPath(schema, "enum")), rules }];
  return properties.flatMap(([name, each]) => customFields(each, [...path, name], rules));
}

function idleFields(fields: readonly Field[], samples: readonly Sample[]): string[] {
  assert.ok(fields.length > 10);
  return fields.filter((it) => !isReported(it, samples) && !hasEffect(it, samples)).map(({ path }) => path.join("."));
}

function ingressSample(backend: object, more: object = {}): Sample {
  const paths = [{ path: "/", pathType: "Prefix", backend }];
  return {
    IngressClass: { controller: controllerName },
    Ingress: { ingressClassName: "class", rules: [{ host: "a.test", http: { paths } }], ...more },
  };
}

const byNumber = { service: { name: "web", port: { number: 80 } } };
const tls = [{ hosts: ["a.test"], secretName: "own" }];

Deno.test("every field of Ingress and IngressClass has an effect or is reported", () => {
  const reference = { apiGroup: "example.org", kind: "Bucket", name: "files" };
  const backends = [byNumber, { service: { name: "web", port: { name: "web" } } }, { resource: reference }];
  const samples = [
    ...backends.map((backend) => ingressSample(backend, { tls })),
    ...backends.map((defaultBackend) => ingressSample(byNumber, { defaultBackend, rules: [] })),
    { ...ingressSample(byNumber), IngressClass: { controller: controllerName, parameters: reference } },
  ];
  const fields = ["Ingress", "IngressClass"].flatMap((kind) =>
    builtInFields({ kind: "ref", type: `io.k8s.api.networking.v1.${kind}Spec` }, [kind])
  );
  assert.deepEqual(idleFields(fields, samples), []);
});

Deno.test("every annotation of an Ingress has an effect, and an invalid or unsupported one is reported", () => {
  const values: Record<keyof typeof annotationForms, string> = {
    "app-root": "/app",
    "backend-protocol": "GRPC",
    "canary": "true",
    "force-ssl-redirect": "true",
    "permanent-redirect": "https://b.test",
    "proxy-body-size": "1k",
    "proxy-read-timeout": "5",
    "proxy-send-timeout": "5",
    "rewrite-target": "/$1",
    "ssl-redirect": "false",
    "temporal-redirect": "https://b.test",
    "upstream-vhost": "b.test",
    "use-regex": "true",
  };
  const other = { service: { name: "other", port: { number: 80 } } };
  const rules = [{ host: "a.test", http: { paths: [{ path: "/pkg.Service/(Get)", backend: other }] } }];
  const samples = [ingressSample(byNumber, { tls }), ingressSample(byNumber), ingressSample(byNumber, { rules })];
  const reasonsFor = (key: string, value: string) =>
    planOf({ ...samples[0], annotations: { [key]: value } }).warnings.map(({ reason }) => reason);
  for (const name of Object.keys(annotationForms) as (keyof typeof values)[]) {
    const annotations = { [annotationPrefix + name]: values[name] };
    assert.ok(samples.some((it) => behaviourOf({ ...it, annotations }) !== behaviourOf(it)), name);
    assert.deepEqual(
      reasonsFor(annotationPrefix + name, values[name]),
      name === "canary" ? ["UnsupportedAnnotation"] : [],
    );
    assert.deepEqual(reasonsFor(annotationPrefix + name, "no such value"), ["InvalidAnnotation"], name);
  }
  const unsupported = [
    `${annotationPrefix}enable-cors`,
    "traefik.ingress.kubernetes.io/router.tls",
    "nginx.org/rewrites",
  ];
  for (const key of [...unsupported, "ingress.kubernetes.io/ssl-redirect"]) {
    assert.deepEqual(reasonsFor(key, "true"), ["UnsupportedAnnotation"], key);
  }
  assert.deepEqual(reasonsFor("cert-manager.io/issuer", "own"), []);
});

const service = (name: string) => ({ group: "", kind: "Service", name, namespace: "other", port: 80 });
const extension = { group: "example.org", kind: "Extension", name: "one" };

function gatewaySample(kind: string, rule: object, gateway: object = {}): Sample {
  const selector = {
    matchLabels: { name: "default" },
    matchExpressions: [{ key: "name", operator: "In", values: ["default"] }],
  };
  const listener = {
    name: "web",
    port: 443,
    protocol: "HTTPS",
    hostname: "a.test",
    tls: {
      mode: "Terminate",
      certificateRefs: [{ group: "", kind: "Secret", name: "own", namespace: "default" }],
      options: {},
    },
    allowedRoutes: { kinds: [{ group, kind }], namespaces: { from: "Selector", selector } },
  };
  const parentRef = { group, kind: "Gateway", name: "gateway", namespace: "default", sectionName: "web", port: 443 };
  const backendRefs = [{ ...service("one"), weight: 1 }, { ...service("two"), weight: 1 }];
  return {
    GatewayClass: { controllerName },
    Gateway: { gatewayClassName: "class", listeners: [listener], ...gateway },
    ReferenceGrant: { from: [{ group, kind, namespace: "default" }], to: ["one", "two"].map(service) },
    [kind]: { parentRefs: [parentRef], hostnames: ["a.test"], rules: [{ backendRefs, ...rule }] },
  };
}

function gatewaySamples(): Sample[] {
  const header = [{ name: "b", value: "2" }];
  const modifier = { set: header, add: header, remove: ["old"] };
  const filters = [
    { requestHeaderModifier: modifier },
    { responseHeaderModifier: modifier },
    { requestMirror: { backendRef: service("two"), percent: 50 } },
    { requestMirror: { backendRef: service("two"), fraction: { numerator: 1, denominator: 2 } } },
    { type: "ExtensionRef", extensionRef: extension },
    ...[{ replaceFullPath: "/full" }, { replacePrefixMatch: "/prefix" }].flatMap((path) => [
      { urlRewrite: { hostname: "b.test", path } },
      { requestRedirect: { hostname: "b.test", path, scheme: "http", port: 81, statusCode: 302 } },
    ]),
  ];
  const expression = (name: string) => [{ type: "RegularExpression", name, value: "." }];
  const matches = {
    HTTPRoute: { path: { type: "PathPrefix", value: "/pkg.Service" }, method: "GET", queryParams: expression("q") },
    GRPCRoute: { method: { type: "RegularExpression", service: "pkg.[A-Z]ervice", method: "Get" } },
  };
  const plain = gatewaySample("HTTPRoute", {});
  const [listener] = items(getPath(plain, "Gateway", "listeners"));
  const namespaces = { from: "Selector", selector: { matchLabels: { name: "elsewhere" } } };
  return [
    ...Object.entries(matches).flatMap(([kind, match]) => [
      gatewaySample(kind, { matches: [{ ...match, headers: expression("a") }] }),
      ...filters.map((filter) => gatewaySample(kind, { filters: [filter] })),
      ...filters.map((it) => gatewaySample(kind, { backendRefs: [{ ...service("one"), weight: 1, filters: [it] }] })),
    ]),
    ...["request", "backendRequest"].map((name) => gatewaySample("HTTPRoute", { timeouts: { [name]: "1s" } })),
    gatewaySample("HTTPRoute", {}, { listeners: [{ ...listener as object, allowedRoutes: { namespaces } }] }),
    gatewaySample("HTTPRoute", {}, { addresses: [{ type: "IPAddress", value: "192.0.2.1" }] }),
    gatewaySample("HTTPRoute", {}, { infrastructure: { labels: {}, annotations: {} } }),
    gatewaySample("HTTPRoute", {}, { infrastructure: { parametersRef: extension } }),
    { ...plain, GatewayClass: { controllerName, parametersRef: extension } },
  ];
}

Deno.test("every field of the Gateway API's kinds has an effect, is reported, or is refused by its schema", () => {
  const fields = gatewayDefinitions().flatMap(([, definition]) => {
    const [version] = items(getPath(definition, "spec", "versions"));
    const kind = String(getPath(definition, "spec", "names", "kind"));
    return customFields(getPath(version, "schema", "openAPIV3Schema", "properties", "spec"), [kind], "");
  });
  // The API server refuses a union's `type` unless it names the member that is set, and passthrough for HTTPS.
  const isValidated = ({ path, rules }: Field) =>
    (path.at(-1) === "type" && path.includes("filters") && rules.includes("== (self.type ==")) ||
    (path.at(-1) === "mode" && rules.includes("tls mode must be Terminate"));
  const descriptive = ["GatewayClass.description", "HTTPRoute.rules.name", "GRPCRoute.rules.name"];
  assert.deepEqual(idleFields(fields.filter((it) => !isValidated(it)), gatewaySamples()), descriptive);
});

Deno.test("fields that only the Gateway API's own CRDs have are reported, and client certificates close a listener", () => {
  const samples = [
    gatewaySample("HTTPRoute", { retry: {} }),
    gatewaySample("GRPCRoute", { sessionPersistence: {} }),
    gatewaySample("HTTPRoute", {}, { allowedListeners: { namespaces: { from: "All" } } }),
    gatewaySample("HTTPRoute", {}, { defaultScope: "All" }),
    gatewaySample("HTTPRoute", {}, { tls: { backend: { clientCertificateRef: extension } } }),
  ];
  for (const sample of samples) assert.deepEqual(planOf(sample).warnings.map((it) => it.reason), ["UnsupportedValue"]);
  const servicesWith = (frontend: object) =>
    [...planOf(gatewaySample("HTTPRoute", {}, { tls: { frontend } })).services.keys()].length;
  assert.equal(servicesWith({ default: { validation: {} } }), 0);
  assert.equal(servicesWith({ default: {}, perPort: [{ port: 443, tls: { validation: {} } }] }), 0);
  assert.equal(servicesWith({ default: { validation: {} }, perPort: [{ port: 443, tls: {} }] }), 1);
});
