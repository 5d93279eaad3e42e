import type { HTTPIngressPath, Ingress, IngressBackend, IngressClass } from "../../../api/gen/types.ts";
import { equalJson } from "../../../api/json_value.ts";
import { ingresses } from "../../../api/resources.ts";
import { formatTime } from "../../../api/time.ts";
import { podPorts } from "../limits.ts";
import { readAnnotations } from "./annotations.ts";
import { pathMatch, percentEncodePath } from "./paths.ts";
import {
  buildRuleTables,
  compileRegex,
  controllerName,
  findServicePort,
  isolateErrors,
  type ObjectLookup,
  objectReferenceOf,
  oldestFirst,
  type Plan,
  speaksHttp2,
} from "./plan.ts";
import { type Action, type Filter, type PathMatch, type Rule, type Source, UnsupportedError } from "./rule.ts";
import { type Certificate, certificateCoversHost } from "./site.ts";

export interface IngressObjects {
  readonly classes: readonly Readonly<IngressClass>[];
  readonly ingresses: readonly Readonly<Ingress>[];
  /** The Secret with the certificate for hosts that have none of their own. */
  readonly defaultCertificate: string;
}

export const defaultClassAnnotation = "ingressclass.kubernetes.io/is-default-class";

/** The rules and certificates of the Ingresses read so far, by host. */
interface HostConfig {
  readonly plain: Map<string, Rule[]>;
  readonly secure: Map<string, Rule[]>;
  readonly certificates: Map<string, Certificate[]>;
}

interface IngressContext {
  readonly source: Source;
  readonly lookup: ObjectLookup;
  readonly warn: (reason: string, message: string) => void;
}

const httpsRedirect: Filter = { type: "redirect", status: 308, scheme: "https" };

/** Adds the HTTP and HTTPS sites that all Ingresses of our classes share. An invalid Ingress never affects another. */
export function planIngresses(objects: IngressObjects, lookup: ObjectLookup, plan: Plan): void {
  const classes = new Map(objects.classes.map((each) => [each.metadata?.name, each]));
  // The newest of several default classes wins, as in upstream's admission plug-in.
  const defaultClass = oldestFirst(objects.classes).findLast((it) =>
    it.metadata?.annotations?.[defaultClassAnnotation] === "true"
  );
  const addresses = lookup.own?.status?.loadBalancer?.ingress?.map(({ ip, hostname }) => ip ? { ip } : { hostname });
  const ingressStatus = { loadBalancer: addresses?.length ? { ingress: addresses } : {} };
  const hostConfig: HostConfig = { plain: new Map(), secure: new Map(), certificates: new Map() };
  for (const ingress of oldestFirst(objects.ingresses)) {
    const source = objectReferenceOf(ingresses, ingress);
    const warn = (reason: string, message: string) => void plan.warnings.push({ about: source, reason, message });
    const className = ingress.metadata?.annotations?.["kubernetes.io/ingress.class"] ?? ingress.spec?.ingressClassName;
    const ingressClass = className === undefined ? defaultClass : classes.get(className);
    if (ingressClass?.spec?.controller === controllerName) {
      plan.statuses.set(source.uid, () => ingressStatus);
      isolateErrors(plan, source, () => {
        addRules(ingress, { source, lookup, warn }, hostConfig);
        addCertificates(ingress, { source, lookup, warn }, hostConfig);
      });
      continue;
    }
    plan.statuses.set(source.uid, (status) => equalJson(status, ingressStatus) ? { loadBalancer: {} } : status);
    if (ingressClass !== undefined) continue;
    const what = className === undefined ? "no IngressClass is the default" : `IngressClass "${className}" not found`;
    warn("IngressClassNotFound", `${what}; there are: ${[...classes.keys()].sort().join(", ") || "none"}`);
  }
  const { plain, secure, certificates } = hostConfig;
  const fallback = lookup.certificate(objects.defaultCertificate);
  if (typeof fallback !== "string") certificates.getOrInsert("", [fallback]);
  for (const [at, port, rules] of [[podPorts.http, 80, plain], [podPorts.https, 443, secure]] as const) {
    const listeners = new Map([["", buildRuleTables(rules, plan)]]);
    plan.sites.set(at, { port, isTls: rules === secure, wildcards: "oneLabel", listeners, certificates });
  }
}

function addRules(
  { metadata, spec }: Readonly<Ingress>,
  { source, lookup, warn }: IngressContext,
  gathered: HostConfig,
): void {
  const settings = readAnnotations(metadata?.annotations ?? {}, warn);
  if (settings.isCanary) return;
  const { filters, silenceMs, bodyBytesMax, isTls, appRoot } = settings;
  const common = { filters, backends: [], invalidStatus: 503, timeoutMs: Infinity, silenceMs, bodyBytesMax };
  const tlsHosts = new Set(spec?.tls?.flatMap(({ hosts }) => hosts ?? []));

  function actionOf(backend: IngressBackend): Action {
    const service = `${source.namespace}/${backend.service?.name}`;
    const port = backend.service === undefined
      ? `a backend of kind ${backend.resource?.kind} is not supported`
      : findServicePort(lookup, service, backend.service.port?.name || backend.service.port?.number);
    if (typeof port === "string") {
      warn("BackendNotFound", port);
      return common;
    }
    const target = { service, portName: port.name ?? "", isHttp2: settings.isHttp2 || speaksHttp2(port), isTls };
    return { ...common, backends: [{ weight: 1, target, filters: [] }] };
  }

  function add(host: string, path: PathMatch, action: Action): void {
    const rule = { source, match: { path, headers: [], query: [] }, action };
    const hasTls = tlsHosts.has(host) || tlsHosts.has(host.replace(/^[^.]+/, "*"));
    const redirects = settings.forcesTls || (settings.redirectsToTls && hasTls);
    gathered.secure.getOrInsert(host, []).push(rule);
    gathered.plain.getOrInsert(host, []).push(
      redirects ? { ...rule, action: { ...common, filters: [httpsRedirect] } } : rule,
    );
  }

  const defaultAction = spec?.defaultBackend && actionOf(spec.defaultBackend);
  for (const { host = "", http } of spec?.rules?.length ? spec.rules : [{}]) {
    if (appRoot !== undefined) {
      const redirect: Filter = { type: "redirect", status: 302, location: percentEncodePath(appRoot) };
      add(host, pathMatch("exact", "/"), { ...common, filters: [redirect] });
    }
    if (defaultAction) add(host, { type: "rest", value: "" }, defaultAction);
    for (const path of http?.paths ?? []) {
      try {
        add(host, matchOf(path, settings.usesPatterns, lookup), actionOf(path.backend));
      } catch (error) {
        if (!(error instanceof UnsupportedError)) throw error;
        warn("UnsupportedValue", `path "${path.path}" is left out: ${error.message}`);
      }
    }
  }
}

function matchOf({ path = "", pathType }: HTTPIngressPath, usesPatterns: boolean, lookup: ObjectLookup): PathMatch {
  if (pathType === "Exact") return pathMatch("exact", path);
  // Keep a literal path as a prefix match. As a regex, "/" would outrank the longer prefixes of other Ingresses.
  if (!usesPatterns || !/[()[\]*+?|$\\{]/.test(path)) return pathMatch("prefix", path);
  return { type: "pattern", value: path, pattern: compileRegex(lookup, path, "start") };
}

function addCertificates(
  { spec }: Readonly<Ingress>,
  { source, lookup, warn }: IngressContext,
  gathered: HostConfig,
): void {
  for (const { hosts, secretName } of spec?.tls ?? []) {
    if (!secretName) continue;
    const key = `${source.namespace}/${secretName}`;
    const certificate = lookup.certificate(key);
    if (typeof certificate === "string") {
      warn("InvalidCertificateRef", `${certificate}; the default certificate is used`);
      continue;
    }
    const certificateLabel = `the certificate of Secret "${key}"`;
    if (certificate.notAfter < lookup.nowMs) {
      warn("CertificateExpired", `${certificateLabel} ended ${formatTime(certificate.notAfter)}`);
    }
    for (const host of hosts?.length ? hosts : spec?.rules?.flatMap(({ host }) => host ?? []) ?? []) {
      if (!certificateCoversHost(certificate, host)) {
        const names = certificate.names.join(", ") || "no host";
        warn(
          "InvalidCertificateRef",
          `${certificateLabel} is valid for ${names}, not ${host}; the default certificate is used`,
        );
      } else if (gathered.certificates.getOrInsert(host, [certificate])[0]?.cert !== certificate.cert) {
        warn("Conflicted", `host "${host}" already has another certificate, which takes precedence`);
      }
    }
  }
}
