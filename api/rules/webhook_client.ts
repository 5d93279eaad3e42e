/** Validates the client configuration of admission and conversion webhooks. */
import { type FieldError, invalid, required } from "../field_errors.ts";
import type { AdmissionregistrationV1WebhookClientConfig as WebhookClientConfig } from "../gen/types.ts";
import { quote } from "../go_text.ts";
import { dns1035LabelProblems, dns1123SubdomainProblems, portNumberProblems } from "../names.ts";
import { duplicateDetector, each, validateEach } from "./common.ts";

export function validateClientConfig({ url, service }: WebhookClientConfig, path: string): FieldError[] {
  if (url !== undefined && service === undefined) return validateUrl(url, `${path}.url`);
  if (url !== undefined || service === undefined) return [required(path, "exactly one of url or service is required")];
  const { port = 443 } = service;
  return [
    // Upstream reports each of these two fields under the other's name.
    ...service.name ? [] : [required(`${path}.service.namespace`)],
    ...service.namespace ? [] : [required(`${path}.service.name`)],
    ...each(portNumberProblems(port).map((problem) => `port is not valid: ${problem}`), `${path}.service.port`, port),
    ...each(pathProblems(service.path ?? ""), `${path}.service.path`, service.path),
  ];
}

function pathProblems(path: string): string[] {
  if (path === "" || path === "/") return [];
  if (path === "//") return ["segment[0] may not be empty"];
  return [
    ...path.startsWith("/") ? [] : ["must start with a '/'"],
    ...path.slice(1).replace(/\/$/, "").split("/").flatMap((segment, i) =>
      segment === ""
        ? [`segment[${i}] may not be empty`]
        : dns1123SubdomainProblems(segment).map((text) => `segment[${i}]: ${text}`)
    ),
  ];
}

/** RFC 3986, appendix B. */
const urlParts = /^(?:([a-zA-Z][\w+.-]*):)?(?:\/\/(?:([^/?#]*)@)?([^/?#]*))?[^?#]*(?:\?([^#]*))?(?:#(.*))?$/s;

/** Validates a webhook URL: it must be https, without credentials, query or fragment. */
function validateUrl(url: string, path: string): FieldError[] {
  const [, scheme = "", user, host = "", query = "", fragment = ""] = urlParts.exec(url) ?? [];
  const form = "; desired format: https://host[/path]";
  if (/\p{Cc}/u.test(url) || /[ <>]|:(?!\d*$)[^:\]]*$/.test(host)) {
    return [required(path, `url must be a valid URL${form}`)];
  }
  const badEscape = /^https:[^?#]*?(%(?![\da-f]{2})[^?#]{0,2})/i.exec(url)?.[1];
  if (badEscape !== undefined) {
    const why = `parse ${quote(url)}: invalid URL escape ${quote(badEscape)}`;
    return [required(path, `url must be a valid URL: ${why}${form}`)];
  }
  const errors: FieldError[] = [];
  if (scheme.toLowerCase() !== "https") {
    errors.push(invalid(path, scheme, `'https' is the only allowed URL scheme${form}`));
  }
  if (host === "") errors.push(invalid(path, host, `host must be specified${form}`));
  if (user !== undefined) errors.push(invalid(path, user, "user information is not permitted in the URL"));
  if (fragment !== "") errors.push(invalid(path, fragment, "fragments are not permitted in the URL"));
  if (query !== "") errors.push(invalid(path, query, "query parameters are not permitted in the URL"));
  return errors;
}

export function validateReviewVersions(versions: readonly string[], path: string): FieldError[] {
  if (versions.length === 0) return [required(path, "must specify one of v1, v1beta1")];
  const isRepeat = duplicateDetector();
  const errors = validateEach(
    versions,
    path,
    (version, at) => each(isRepeat(version) ? ["duplicate version"] : dns1035LabelProblems(version), at, version),
  );
  if (versions.includes("v1") || versions.includes("v1beta1")) return errors;
  return [...errors, invalid(path, versions, "must include at least one of v1, v1beta1")];
}
