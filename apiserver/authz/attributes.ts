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
  const fields = equalities(info.query.get("fieldSelector") ?? "");
  // Only a list or a watch is narrowed to the name: a create with such a selector may have any.
  const selected = verb === "list" || verb === "watch" ? fields["metadata.name"] ?? "" : "";
  return { kind: "resource", verb, group, resource, subresource, namespace, name: target.name || selected, fields };
}

/** Builds the attributes of a request for `verb` on one object, or on its subresource. */
export function attributesOn(
  verb: string,
  { group, resource }: { readonly group: string; readonly resource: string },
  namespace: string,
  name: string,
  subresource = "",
): Attributes {
  return { kind: "resource", verb, group, resource, subresource, namespace, name, fields: {} };
}

/** `a=b,c==d,e!=f` -> {a: b, c: d}. Malformed selectors are refused later; here they grant nothing. */
export function equalities(selector: string): Record<string, string> {
  const found: Record<string, string> = Object.create(null);
  try {
    for (const { field, operator, value } of parseFieldSelector(selector)) if (operator === "=") found[field] = value;
  } catch (error) {
    if (!(error instanceof SelectorError)) throw error;
  }
  return found;
}

/** Upstream's sentence after "is forbidden: ". */
export function deniedText(user: string, it: Attributes): string {
  if (it.kind === "path") return `User "${user}" cannot ${it.verb} path "${it.path}"`;
  const resource = it.subresource === "" ? it.resource : `${it.resource}/${it.subresource}`;
  const where = it.namespace === "" ? "at the cluster scope" : `in the namespace "${it.namespace}"`;
  return `User "${user}" cannot ${it.verb} resource "${resource}" in API group "${it.group}" ${where}`;
}

/** An authorizer's result. Authorizers here only grant, so `allowed: false` means "no opinion". */
export interface Decision {
  readonly allowed: boolean;
  /** In upstream's words, or "". After a refusal it is appended to the message of the 403. */
  readonly reason: string;
}
