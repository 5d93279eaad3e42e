import type { KubeObject } from "../api/meta.ts";
import { withoutGoNulls } from "../api/nulls.ts";
import { pathOf, type ResourceInfo } from "../api/resources.ts";
import { errorFromBody } from "../api/status.ts";
import { utf8 } from "../base/bytes.ts";
import { tryParseJson } from "../base/json.ts";
import type { Transport } from "../client/mod.ts";
import { encodeJsonBody } from "../client/wire.ts";
import { managerName } from "./core/names.ts";

/** Resolves with the stored object. @param force takes over other managers' fields @throws ApiError */
export async function serverSideApply<T extends KubeObject>(
  transport: Transport,
  info: ResourceInfo,
  object: Readonly<T>,
  force = true,
): Promise<T> {
  const { namespace, name } = object.metadata ?? {};
  const response = await transport(`${pathOf(info, namespace, name)}?fieldManager=${managerName}&force=${force}`, {
    method: "PATCH",
    headers: {
      accept: "application/json;drop=metadata.managedFields",
      "content-type": "application/apply-patch+yaml",
      "user-agent": managerName,
    },
    body: utf8(encodeJsonBody(object)),
  });
  const body = tryParseJson(await response.text());
  if (!response.ok || body === undefined) throw errorFromBody(response.status, body);
  return withoutGoNulls(body) as T;
}
