/** Admission of the requests whose object is not stored. */
import type { Json } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { apiVersionOf } from "../../api/resources.ts";
import type { GroupVersionKind } from "../../api/schema.ts";
import { fromUtf8 } from "../../base/bytes.ts";
import type { WriteContext } from "../registry/context.ts";
import { parseBooleanParameter } from "../query.ts";
import type { ResourceRequest } from "../request_info.ts";
import type { AdmissionChain } from "./admit.ts";

/**
 * Admits a POST of a Binding, an Eviction or a TokenRequest.
 * @param object the decoded body, which gets its type and namespace, and which admission may change
 * @param check runs between the mutating and the validating phase, and its result is returned
 */
export async function admitPosted<T>(
  { unstored }: AdmissionChain,
  { info, namespace, subresource, name: nameInUrl }: ResourceRequest,
  context: WriteContext,
  kind: GroupVersionKind,
  object: KubeObject,
  check: () => T | Promise<T>,
): Promise<T> {
  const name = nameInUrl || (object.metadata?.name ?? "");
  object.kind = kind.kind;
  object.apiVersion = apiVersionOf(kind);
  object.metadata = { ...object.metadata, namespace };
  const attributes = { operation: "CREATE", info, kind, namespace, name, subresource, object, old: null } as const;
  await unstored.admit(attributes, context);
  const result = await check();
  await unstored.review(attributes, context);
  return result;
}

/** Admits an exec, attach, port-forward or proxy request. A change to its options has no effect. */
export async function admitConnect(
  { unstored }: AdmissionChain,
  request: ResourceRequest,
  context: WriteContext,
): Promise<void> {
  const { info, namespace, name, subresource } = request;
  const [action, options] = connectOptions(request);
  const kind = { group: "", version: "v1", kind: `${info.kind}${action}Options` };
  // As in upstream, the options object has no metadata.
  const object = { kind: kind.kind, apiVersion: "v1", ...options };
  const attributes = { operation: "CONNECT", info, kind, namespace, name, subresource, object, old: null } as const;
  await unstored.admit(attributes, context);
  await unstored.review(attributes, context);
}

function connectOptions({ subresource, query, tail }: ResourceRequest): [action: string, options: Json] {
  if (subresource === "proxy") return ["Proxy", tail === "" ? {} : { path: decodePath(tail) }];
  if (subresource === "portforward") {
    const ports = query.getAll("ports").flatMap((each) => each.split(",")).map(Number);
    return ["PortForward", ports.length === 0 ? {} : { ports }];
  }
  const flags = ["stdin", "stdout", "stderr", "tty"].filter((flag) => parseBooleanParameter(query.get(flag)));
  const command = query.getAll("command");
  const container = query.get("container") ?? "";
  return [subresource === "exec" ? "Exec" : "Attach", {
    ...Object.fromEntries(flags.map((flag) => [flag, true])),
    ...(container === "" ? {} : { container }),
    ...(command.length === 0 ? {} : { command }),
  }];
}

/** Decodes every valid escape, so that neither an escape nor a malformed one beside it hides a path from a policy. */
function decodePath(path: string): string {
  return path.replace(/(?:%[\da-f]{2})+/gi, (escapes) => fromUtf8(Uint8Array.fromHex(escapes.replaceAll("%", ""))));
}
