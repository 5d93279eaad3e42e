import { ingressIdleTimeoutMs } from "../limits.ts";
import { authorityPattern } from "./message.ts";
import { percentEncodePath } from "./paths.ts";
import type { Filter } from "./rule.ts";

export const annotationPrefix = "nginx.ingress.kubernetes.io/";

/** Matches access control annotations. Ignoring one could expose a backend that its author meant to protect. */
const accessControlAnnotations =
  /^(auth-|(white|allow|deny)list-source-range$|enable-modsecurity$|proxy-ssl-|ssl-passthrough$)|-snippet$/;

/** Matches the annotations of other ingress controllers, such as Traefik's, which k3d's tutorials use. */
const foreignAnnotations = /^(?:(?:[\w-]+\.)*ingress\.kubernetes\.io|nginx\.org|haproxy\.org|konghq\.com)\//;

/** These are the spellings that ingress-nginx takes for a boolean, and the two words in any case. */
const truePattern = /^(?:true|t|1)$/i;
const falsePattern = /^(?:false|f|0)$/i;

interface ValueForm {
  readonly pattern: RegExp;
  readonly description: string;
}

const flagForm = { pattern: /^(?:true|false|[tf01])$/i, description: "true or false" };
const urlForm = { pattern: /^https?:\/\/[^$\s]+$/, description: "a URL without variables" };
const secondsForm = { pattern: /^[1-9]\d{0,8}$/, description: "a number of seconds" };

/** The annotations that the add-on reads, without their prefix. */
export const annotationForms = {
  "app-root": { pattern: /^\/(?!\/)\S+$/, description: "a path below /" },
  "backend-protocol": { pattern: /^(HTTP|GRPC)S?$/i, description: "HTTP, HTTPS, GRPC or GRPCS" },
  "canary": flagForm,
  "force-ssl-redirect": flagForm,
  "permanent-redirect": urlForm,
  "proxy-body-size": { pattern: /^\d{1,12}[kmg]?$/i, description: "a size such as 8m" },
  "proxy-read-timeout": secondsForm,
  "proxy-send-timeout": secondsForm,
  "rewrite-target": { pattern: /^(?=[/$])(?:[^$#\s]|\$[1-9])+$/, description: "a path with $1 to $9" },
  "ssl-redirect": flagForm,
  "temporal-redirect": urlForm,
  "upstream-vhost": { pattern: authorityPattern, description: "a host name" },
  "use-regex": flagForm,
} as const satisfies Record<string, ValueForm>;

export interface IngressSettings {
  /** The redirect that answers every request, if any. */
  readonly redirect: Filter | undefined;
  readonly rewriteTarget: string | undefined;
  readonly upstreamHost: string | undefined;
  readonly usesRegex: boolean;
  readonly httpsRedirect: "never" | "hostsWithTls" | "always";
  /** An unsupported annotation may restrict access to the Ingress's own paths, or to all paths of its hosts. */
  readonly restricts: "nothing" | "paths" | "hosts";
  readonly isCanary: boolean;
  readonly appRoot: string | undefined;
  readonly isHttp2: boolean;
  readonly isTls: boolean;
  readonly bodyBytesMax: number;
  readonly silenceMs: number;
}

type Annotations = Readonly<Record<string, string>>;
type Warn = (reason: string, message: string) => void;

/** Parses ingress-nginx annotations. @param warn called for each one that is unsupported or invalid */
export function readAnnotations(all: Annotations, warn: Warn): IngressSettings {
  function read(name: keyof typeof annotationForms): string | undefined {
    const key = annotationPrefix + name;
    const value = all[key]?.trim();
    const { pattern, description } = annotationForms[name];
    if (value === undefined || pattern.test(value)) return value;
    warn("InvalidAnnotation", `${key} is ignored: ${JSON.stringify(value.slice(0, 100))} is not ${description}`);
    return undefined;
  }
  const isTrue = (name: keyof typeof annotationForms) => truePattern.test(read(name) ?? "");

  const redirects = ([["temporal-redirect", 302], ["permanent-redirect", 301]] as const).flatMap(([name, status]) => {
    const location = read(name);
    return location === undefined ? [] : [{ type: "redirect", status, location: percentEncodePath(location) } as const];
  });
  const protocol = read("backend-protocol")?.toUpperCase() ?? "HTTP";
  const size = read("proxy-body-size") ?? "0";
  const seconds = [read("proxy-read-timeout"), read("proxy-send-timeout")].flatMap((it) => it ?? []);
  const unforcedRedirect = falsePattern.test(read("ssl-redirect") ?? "") ? "never" : "hostsWithTls";
  const isCanary = isTrue("canary");
  if (isCanary) {
    const message = `${annotationPrefix}canary is not supported, so this Ingress is ignored: an HTTPRoute has weights`;
    warn("UnsupportedAnnotation", message);
  }
  return {
    redirect: redirects[0],
    rewriteTarget: read("rewrite-target"),
    upstreamHost: read("upstream-vhost") || undefined,
    usesRegex: isTrue("use-regex"),
    httpsRedirect: isTrue("force-ssl-redirect") ? "always" : unforcedRedirect,
    restricts: isCanary ? "nothing" : reportUnsupported(all, warn),
    isCanary,
    appRoot: read("app-root"),
    isHttp2: protocol.startsWith("GRPC"),
    isTls: protocol.endsWith("S"),
    bodyBytesMax: parseInt(size) * 1024 ** ("kmg".indexOf(size.slice(-1).toLowerCase()) + 1) || Infinity,
    silenceMs: seconds.length === 0 ? ingressIdleTimeoutMs : Math.max(...seconds.map(Number)) * 1000,
  };
}

/** Warns about each unsupported annotation, and returns the most that one of them may restrict. */
function reportUnsupported(all: Annotations, warn: Warn): IngressSettings["restricts"] {
  let restricts: IngressSettings["restricts"] = "nothing";
  for (const [key, value] of Object.entries(all)) {
    if (!foreignAnnotations.test(key)) continue;
    const name = key.startsWith(annotationPrefix) ? key.slice(annotationPrefix.length) : "";
    if (Object.hasOwn(annotationForms, name) || allowsEveryAddress(name, value)) continue;
    let outcome = "is ignored";
    if (name === "auth-tls-secret" && /^(?:on)?$/.test(all[`${annotationPrefix}auth-tls-verify-client`] ?? "")) {
      // Client certificates are demanded by a host, whichever Ingress has the path.
      restricts = "hosts";
      outcome = "restricts access to this Ingress's hosts, so all their paths answer 503";
    } else if (accessControlAnnotations.test(name) && !falsePattern.test(value)) {
      if (restricts === "nothing") restricts = "paths";
      outcome = "may restrict access, so this Ingress answers 503";
    }
    warn("UnsupportedAnnotation", `${key} is not supported and ${outcome}`);
  }
  return restricts;
}

/** Recognizes the source range that cert-manager gives to the Ingresses of its challenges. */
function allowsEveryAddress(name: string, value: string): boolean {
  const ranges = value.split(",").map((range) => range.trim());
  return /^(?:white|allow)list-source-range$/.test(name) && ranges.includes("0.0.0.0/0") && ranges.includes("::/0");
}
