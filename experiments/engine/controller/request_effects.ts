/** Tells a controller's work from its leader election and its other bookkeeping. */
import { bookkeeping } from "../../objects/bookkeeping.ts";
import type { AnsweredRequest } from "./exchange_reader.ts";

export type RequestEffect =
  | { readonly kind: "none" | "write" }
  /** `lease` is `namespace/name`. */
  | { readonly kind: "renewal"; readonly lease: string };

const resourcePath = /^\/(?:api|apis\/([^/]+))\/[^/]+\/(?:namespaces\/([^/]+)\/)?([^/]+)(?:\/([^/]+))?/;

export function effectOf({ method, path, status }: Omit<AnsweredRequest, "sentAtMs">): RequestEffect {
  const [pathname = "", query] = path.split("?");
  const [, group = "", namespace, resource, name] = resourcePath.exec(pathname) ?? [];
  const isWrite = ["POST", "PUT", "PATCH", "DELETE"].includes(method) && !new URLSearchParams(query).has("dryRun");
  if (!isWrite || status >= 300 || resource === undefined) return { kind: "none" };
  if (!bookkeeping.test(`${group}/${resource}`)) return { kind: "write" };
  return resource === "leases" && name !== undefined
    ? { kind: "renewal", lease: `${namespace}/${name}` }
    : { kind: "none" };
}
