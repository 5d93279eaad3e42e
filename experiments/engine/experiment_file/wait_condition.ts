/** The conditions of `kubectl wait --for`, as far as they describe an object that exists. */
import { type JsonPath, tryJsonPath } from "../../../apiserver/crd/json_path.ts";
import { ValueError } from "../../../base/values/mod.ts";

export type WaitCondition =
  | { readonly kind: "condition"; readonly type: string; readonly status: string }
  /** Without `value`, any will do. */
  | { readonly kind: "jsonpath"; readonly text: string; readonly path: JsonPath; readonly value: string | undefined };

/** The quotes that a shell would remove may stay. @throws ValueError */
export function parseWaitCondition(given: string): WaitCondition {
  const [, type, status = "True"] = /^condition=([^=\s]+)(?:=(\S+))?$/.exec(given.trim()) ?? [];
  if (type !== undefined) return { kind: "condition", type, status };
  const [, rest] = /^jsonpath=(.+)$/.exec(given.trim()) ?? [];
  // The operators of a filter have no lone equals sign.
  const [expression, value, ...surplus] = rest?.split(/(?<![=!<>])=(?!=)/).map(unquoted) ?? [];
  const text = expression?.replace(/^\{(.*)\}$/, "$1").replace(/^\$?\.?/, ".") ?? ".";
  const path = text === "." || /[{}]/.test(text) ? undefined : tryJsonPath(text);
  if (path !== undefined && value !== "" && surplus.length === 0) return { kind: "jsonpath", text, path, value };
  throw new ValueError('Not a condition such as condition=Ready or "jsonpath={.status.phase}=Running".');
}

function unquoted(text: string): string {
  return text.replace(/^(['"])(.*)\1$/, "$2");
}
