/** Helpers that resolve references between objects. */
import type { KubeObject } from "../api/meta.ts";
import { namespaces, type ResourceInfo } from "../api/resources.ts";
import { errorFromBody } from "../api/status.ts";
import { type Informer, isNotFound, type RestClient } from "../client/mod.ts";

export type GroupKind = Pick<ResourceInfo, "group" | "kind">;

/** Returns whether a reference is to this group and kind. The version is ignored: all versions share their objects. */
export function refersToKind(
  info: GroupKind,
  reference: { readonly apiVersion?: string; readonly kind: string },
): boolean {
  return info.kind === reference.kind && info.group === apiGroupOf(reference.apiVersion ?? "");
}

/** Returns the group of an apiVersion: `apps` for `apps/v1`, and "" for the core group. */
export function apiGroupOf(apiVersion: string): string {
  const slash = apiVersion.indexOf("/");
  return slash < 0 ? "" : apiVersion.slice(0, slash);
}

/** Reads an object from the API, bypassing the possibly stale cache. Returns undefined if it does not exist. */
export async function getLiveObject<T extends KubeObject>(
  client: RestClient,
  info: ResourceInfo,
  name: string,
  namespace?: string,
): Promise<T | undefined> {
  try {
    return await client.get<T>(info, name, namespace);
  } catch (error) {
    if (isNotFound(error)) return undefined;
    throw error;
  }
}

/** Fetches JSON from an API path. @throws ApiError */
export async function readJson(client: RestClient, path: string): Promise<unknown> {
  const response = await client.raw(path);
  if (response.ok) return await response.json();
  throw errorFromBody(response.status, await response.json().catch(() => ""));
}

/** Waits until the informers have seen all writes so far. @throws if one lags too long; the caller should retry */
export async function waitForInformers(
  client: RestClient,
  informers: readonly Pick<Informer<KubeObject>, "reaches">[],
): Promise<void> {
  if (informers.length === 0) return;
  // All kinds share one revision counter, so any list returns the latest.
  const { metadata } = await client.list(namespaces, { limit: 1 });
  const reached = await Promise.all(informers.map((informer) => informer.reaches(metadata.resourceVersion ?? "")));
  if (reached.includes(false)) throw new Error("Cannot decide yet: an informer lags behind");
}

/** A watched resource. The garbage collector and the namespace controller iterate over all of them. */
export interface WatchedResource {
  readonly info: ResourceInfo;
  readonly informer: Informer<KubeObject>;
}
