import { ApiError } from "../../../api/status.ts";
import type { AccessAttributes } from "../../../client/mod.ts";
import { ElasticsearchError } from "../core/errors.ts";
import { logsApi, permissionsGroup } from "../names.ts";
import type { ReadableNamespaces } from "./reader.ts";
import type { Permission } from "./route.ts";

/** Checks the caller's permission with the API server. @throws ApiError if it is denied */
type RequireAccess = (attributes: AccessAttributes, what: string) => Promise<void>;

const attributesByRight = {
  greet: { verb: "get", group: logsApi.group, resource: logsApi.resource },
  write: { verb: "create", group: permissionsGroup, resource: "lines" },
  manage: { verb: "update", group: permissionsGroup, resource: "indices" },
};

/**
 * Authorizes a request. A user who may read a namespace's logs with kubectl may also read its stored lines.
 * @param namespaces returns the namespaces that have stored lines
 * @return the namespaces that the request may read
 * @throws ElasticsearchError, ApiError
 */
export async function authorize(
  right: Permission,
  demand: RequireAccess,
  namespaces: () => Iterable<string>,
): Promise<ReadableNamespaces> {
  if (right !== "read" && right !== "inspect") {
    const { verb, group, resource } = attributesByRight[right];
    await demand({ resourceAttributes: attributesByRight[right] }, `${verb} ${resource}.${group}`);
    return [];
  }
  async function mayRead(namespace: string): Promise<boolean> {
    try {
      const resourceAttributes = { verb: "get", resource: "pods", subresource: "log", namespace };
      await demand({ resourceAttributes }, "get pods/log in all namespaces");
      return true;
    } catch (error) {
      if (error instanceof ApiError && error.code === 403 && right === "read") return false;
      throw error;
    }
  }
  if (await mayRead("")) return "all";
  const readableNamespaces: string[] = [];
  for (const namespace of namespaces()) if (await mayRead(namespace)) readableNamespaces.push(namespace);
  if (readableNamespaces.length > 0) return readableNamespaces;
  throw new ElasticsearchError(
    403,
    "security_exception",
    "forbidden: you cannot get pods/log in any namespace that has logs",
  );
}
