import { ingressIdleTimeoutMs } from "../limits.ts";
import { authorityPattern } from "./message.ts";
import { percentEncodePath } from "./paths.ts";
import type { Filter } from "./rule.ts";

const prefix = "nginx.ingress.kubernetes.io/";

/** Matches access control annotations. Ignoring one could expose a backend that its author meant to protect. */
const accessControlAnnotations =
  /^(auth-|(white|allow|deny)list-source-range$|enable-modsecurity$|proxy-ssl-|ssl-passthrough$)|-snippet$/;

/** Parses ingress-nginx annotations. @param warn called for each one that is unsupported or invalid */
export function readAnnotations(
  all: Readonly<Record<string, string>>,
  warn: (reason: string, message: string) => void,
) {
  const unhandledKeys = new Set(Object.keys(all).filter((key) => key.startsWith(prefix)));
  function read(name: string, form: RegExp, wanted: string): string | undefined {
    const value = all[prefix + name];
    unhandledKeys.delete(prefix + name);
    if (value === undefined || form.test(value)) return value;
    warn("InvalidAnnotation", `${prefix}${name} is ignored: ${JSON.stringify(value.slice(0, 100))} is not ${wanted}`);
    return undefined;
  }
  const flag = (name: string) => read(name, /^(true|false)$/i, "true or false")?.toLowerCase();

  const filters: Filter[] = [];
  for (const [name, status] of [["temporal-redirect", 302], ["permanent-redirect", 301]] as const) {
    const location = read(name, /^https?:\/\/[^$\s]+$/, "a URL without variables");
    if (location !== undefined) filters.push({ type: "redirect", status, location: percentEncodePath(location) });
  }
  const rewrite = read("rewrite-target", /^(?=[/$])(?:[^$#\s]|\$[1-9])+$/, "a path with $1 to $9");
  if (rewrite !== undefined) {
    filters.push({ type: "rewrite", path: { type: "template", value: percentEncodePath(rewrite) } });
  }
  const host = read("upstream-vhost", authorityPattern, "a host name");
  if (host) filters.push({ type: "rewrite", host });
  const protocol = read("backend-protocol", /^(HTTP|GRPC)S?$/i, "HTTP, HTTPS, GRPC or GRPCS")?.toUpperCase() ?? "HTTP";
  const size = read("proxy-body-size", /^\d{1,12}[kmg]?$/i, "a size such as 8m") ?? "0";
  const seconds = ["read", "send"].flatMap((way) =>
    read(`proxy-${way}-timeout`, /^[1-9]\d{0,8}$/, "a number of seconds") ?? []
  );
  const settings = {
    filters,
    usesPatterns: flag("use-regex") === "true" || rewrite !== undefined,
    redirectsToTls: flag("ssl-redirect") !== "false",
    forcesTls: flag("force-ssl-redirect") === "true",
    isCanary: flag("canary") === "true",
    appRoot: read("app-root", /^\/(?!\/)\S+$/, "a path below /"),
    isHttp2: protocol.startsWith("GRPC"),
    isTls: protocol.endsWith("S"),
    bodyBytesMax: parseInt(size) * 1024 ** ("kmg".indexOf(size.slice(-1).toLowerCase()) + 1) || Infinity,
    silenceMs: seconds.length === 0 ? ingressIdleTimeoutMs : Math.max(...seconds.map(Number)) * 1000,
  };
  if (settings.isCanary) {
    warn(
      "UnsupportedAnnotation",
      `${prefix}canary is not supported, so this Ingress is ignored: an HTTPRoute has weights`,
    );
    return settings;
  }
  for (const key of unhandledKeys) {
    const isAccessControl = accessControlAnnotations.test(key.slice(prefix.length)) && all[key] !== "false";
    if (isAccessControl) filters.push({ type: "invalid" });
    const outcome = isAccessControl ? "may restrict access, so this Ingress answers 503" : "is ignored";
    warn("UnsupportedAnnotation", `${key} is not supported and ${outcome}`);
  }
  return settings;
}
