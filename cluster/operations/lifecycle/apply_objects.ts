import { stringifyWithBigints } from "../../../api/go_text.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { utf8 } from "../../../base/bytes.ts";
import type { Transport } from "../../../client/types.ts";
import type { Timers } from "../../../platform/mod.ts";
import { failedError } from "../../system/portable.ts";
import type { ManifestObject } from "../../model/mod.ts";

/** How long to retry an object whose dependency was just created, such as a CRD or a namespace's ServiceAccount. */
const retryTimeoutMs = 10_000;
const pauseMs = 100;
const userAgent = "sauropod-cluster";
/** A later apply removes the fields that it leaves out only if it names the same manager. */
export const applyManager = "cluster-up";

/** Applies the objects in order, as `kubectl apply --server-side` does. @throws CliError if one is rejected */
export async function applyObjects(
  objects: readonly ManifestObject[],
  transport: Transport,
  { timers }: { readonly timers: Timers },
): Promise<void> {
  for (const { object, file, line } of objects) {
    let failure = await applyObject(object, transport);
    for (let waitedMs = 0; failure !== null && failure.isEarly && waitedMs < retryTimeoutMs; waitedMs += pauseMs) {
      await timers.sleep(pauseMs);
      failure = await applyObject(object, transport);
    }
    if (failure === null) continue;
    const name = `${object.kind} ${object.metadata?.name ?? ""}`.trim();
    throw failedError(
      `Cannot apply ${name} of ${file}${line === undefined ? "" : `, line ${line}`}: ${failure.message}`,
      {
        hint: `the cluster is running; fix the file, then run: kubectl apply -f ${file}`,
      },
    );
  }
}

export interface ApplyFailure {
  readonly message: string;
  /** Whether the failure is transient, because a dependency does not exist yet. */
  readonly isEarly: boolean;
  /** Whether the API has said that the object, or its kind, does not exist. */
  readonly isNotFound?: boolean;
}

export function applyObject(object: KubeObject, transport: Transport): Promise<ApplyFailure | null> {
  return send("PATCH", object, transport);
}

export function deleteObject(object: KubeObject, transport: Transport): Promise<ApplyFailure | null> {
  return send("DELETE", object, transport);
}

/** Whether the API says that there is no such object. @throws CliError for any other failure */
export async function isAbsent(object: KubeObject, transport: Transport): Promise<boolean> {
  const failure = await send("GET", object, transport);
  if (failure === null || failure.isNotFound) return failure !== null;
  throw failedError(`Cannot read ${object.kind} ${object.metadata?.name}: ${failure.message}`);
}

async function send(
  method: "GET" | "PATCH" | "DELETE",
  object: KubeObject,
  transport: Transport,
): Promise<ApplyFailure | null> {
  const { apiVersion = "", kind = "", metadata = {} } = object;
  const base = apiVersion.includes("/") ? `/apis/${apiVersion}` : `/api/${apiVersion}`;
  const headers = { accept: "application/json", "user-agent": userAgent };
  const list = await transport(base, { method: "GET", headers });
  // A group that is not served yet returns a 404 without a JSON body.
  const { resources = [] }: { resources?: readonly ServedResource[] } = await list.json().catch(() => ({}));
  const servedResource = resources.find((each) => each.kind === kind && !each.name.includes("/"));
  if (!list.ok && list.status !== 404) return { message: `${base} has status ${list.status}`, isEarly: true };
  if (servedResource === undefined) {
    return { message: `there is no kind ${kind} in ${apiVersion}`, isEarly: true, isNotFound: true };
  }
  const { name = "", namespace = "default" } = metadata;
  const namespacePath = servedResource.namespaced ? `/namespaces/${encodeURIComponent(namespace)}` : "";
  const path = `${base}${namespacePath}/${servedResource.name}/${encodeURIComponent(name)}`;
  const response = method !== "PATCH"
    ? await transport(method === "GET" ? path : `${path}?propagationPolicy=Background`, { method, headers })
    : await transport(`${path}?fieldManager=${applyManager}&force=true`, {
      method,
      headers: { ...headers, "content-type": "application/apply-patch+yaml" },
      body: utf8(stringifyWithBigints(object)),
    });
  const { message = `status ${response.status}` }: { message?: string } = await response.json().catch(() => ({}));
  if (response.ok || method === "DELETE" && response.status === 404) return null;
  const isNotFound = response.status === 404;
  return { message, isEarly: isNotFound || /service ?account/i.test(message), isNotFound };
}

/** An entry of an APIResourceList. */
interface ServedResource {
  readonly name: string;
  readonly kind: string;
  readonly namespaced: boolean;
}
