import assert from "node:assert/strict";
import type { ResourceInfo } from "../../api/resources.ts";
import type { Api, Kubectl, Loose } from "./api.ts";
import { eventually } from "./eventually.ts";
import { good, infoOf, merge, pathIn, update } from "./lifecycle.ts";

/** The tools that a check may use besides the API. */
export interface Environment {
  readonly kubectl: Kubectl;
  /** Takes away the store's history up to now, as time does by itself. */
  compact(): Promise<void>;
  /** Returns a WebSocket's messages once it has closed. Only the cluster with real containers offers this. */
  readWebSocket?(path: string, protocol: string): Promise<Uint8Array[]>;
  /** An image that only the cluster's registry has, with `/data/file`. Only the cluster with real containers has one. */
  readonly registryImage?: string;
  /** Gets a line when a check ends. */
  progress?(line: string): void;
}

/** Throws where the cluster does not do what the behaviour asks. `namespace` is the check's own. */
export type Check = (api: Api, namespace: string, around: Environment) => Promise<void>;

export const core = (namespace: string) => `/api/v1/namespaces/${namespace}`;

export async function create(api: Api, namespace: string, info: ResourceInfo, object: Loose): Promise<Loose> {
  return good(await api.call("POST", pathIn(info, namespace), object), 201, `create ${info.kind}`);
}

/** A pod that nothing schedules. */
export function pod(name: string, spec: Loose = {}): Loose {
  const containers = [{ name: "c", image: "registry.k8s.io/pause:3.10" }];
  // No scheduler answers to this name: the pod stays as it is.
  return { metadata: { name }, spec: { containers, schedulerName: "none", ...spec } };
}

export async function items(api: Api, namespace: string, resource: string, query = ""): Promise<Loose[]> {
  return good(await api.call("GET", pathIn(infoOf(resource), namespace) + query), 200, `list ${resource}`).items;
}

export async function read(api: Api, path: string): Promise<Loose> {
  return good(await api.call("GET", path), 200, `get ${path}`);
}

export async function patch(api: Api, path: string, body: Loose): Promise<Loose> {
  return good(await api.call("PATCH", path, body, merge), 200, `patch ${path}`);
}

/** Waits until the object satisfies `holds`, and returns it. A failure shows its last status. */
export async function waitFor(api: Api, path: string, holds: (object: Loose) => unknown): Promise<Loose> {
  let object: Loose;
  await eventually(`${path}: ${holds}`, async () => {
    const response = await api.call("GET", path);
    // An object that a controller creates may not exist yet.
    return response.code !== 404 && Boolean(holds(object = good(response, 200, `get ${path}`)));
  }).catch((error) => assert.fail(`${error}\n${JSON.stringify(object?.status)}`));
  return object;
}

export function conditionOf(object: Loose, type: string): Loose {
  return object.status?.conditions?.find((each: Loose) => each.type === type);
}

export { eventually, update };

export async function gone(api: Api, path: string): Promise<void> {
  await eventually(`${path} goes`, async () => (await api.call("GET", path)).code === 404);
}

export async function count(api: Api, namespace: string, resource: string, wanted: number): Promise<void> {
  await eventually(
    `${wanted} ${resource}`,
    async () => (await items(api, namespace, resource)).length === wanted,
  );
}
