import { parseFieldSelector } from "../../api/fields.ts";
import { SelectorError } from "../../api/labels.ts";
import type { RequestInfo } from "../request_info.ts";

/** The attributes of a request that an authorization decision may depend on. */
export type Attributes =
  | {
    readonly kind: "resource";
    readonly verb: string;
    readonly group: string;
    readonly resource: string;
    readonly subresource: string;
    readonly namespace: string;
    readonly name: string;
    /** Equality requirements of the field selector, for list and watch. */
    readonly fields: Readonly<Record<string, string>>;
  }
  | { readonly kind: "path"; readonly verb: string; readonly path: string };

export function attributesOf(info: RequestInfo): Attributes {
  const target = info.kind === "unserved"
    ? info.target
    : info.kind === "resource"
    ? { ...info, group: info.info.group, resource: info.info.resource }
    : info;
  if (target === undefined || !("verb" in target)) {
    return { kind: "path", verb: info.method.toLowerCase(), path: info.path };
  }
  const { verb, group, resource, subresource, namespace } = target;
  const fields = fieldSelectorEqualities(info.query.get("fieldSelector") ?? "");
  // Only list and watch take the name from the selector. Other verbs, such as create, are not limited by it.
  const selected = verb === "list" || verb === "watch" ? fields["metadata.name"] ?? "" : "";
  return { kind: "resource", verb, group, resource, subresource, namespace, name: target.name || selected, fields };
}

export function resourceAttributes(
  verb: string,
  { group, resource }: { readonly group: string; readonly resource: string },
  namespace: string,
  name: string,
  subresource = "",
): Attributes {
  return { kind: "resource", verb, group, resource, subresource, namespace, name, fields: {} };
}

/** Returns a field selector's equality terms: `a=b,c==d,e!=f` gives {a: b, c: d}. A malformed one gives {}. */
export function fieldSelectorEqualities(selector: string): Record<string, string> {
  const found: Record<string, string> = Object.create(null);
  try {
    for (const { field, operator, value } of parseFieldSelector(selector)) if (operator === "=") found[field] = value;
  } catch (error) {
    if (!(error instanceof SelectorError)) throw error;
  }
  return found;
}

/** Formats the part of upstream's 403 message that follows "is forbidden: ". */
export function deniedText(user: string, it: Attributes): string {
  if (it.kind === "path") return `User "${user}" cannot ${it.verb} path "${it.path}"`;
  const resource = it.subresource === "" ? it.resource : `${it.resource}/${it.subresource}`;
  const where = it.namespace === "" ? "at the cluster scope" : `in the namespace "${it.namespace}"`;
  return `User "${user}" cannot ${it.verb} resource "${resource}" in API group "${it.group}" ${where}`;
}

/** An authorizer's result. Authorizers here only grant, so `allowed: false` means "no opinion". */
export interface Decision {
  readonly allowed: boolean;
  /** The reason in upstream's wording, or "". For a denial, it is appended to the 403 message. */
  readonly reason: string;
}
