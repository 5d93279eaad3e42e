/** Resolves kubectl-style resource names, and queries all member clusters concurrently. */
import type { APIGroupList, APIResourceList } from "../../api/gen/types.ts";
import { parseSelector, SelectorError } from "../../api/labels.ts";
import { errorFromBody } from "../../api/status.ts";
import { errorMessage } from "../../base/errors.ts";
import type { Transport } from "../../client/mod.ts";
import { scaledTimeout, usageError } from "../../cluster/system/mod.ts";
import {
  connect,
  listMembers,
  nameOf,
  readCredentials,
  requireMember,
  withHubClient,
} from "../../cluster/operations/federation/mod.ts";
import type { ClusterSpec } from "../../cluster/model/mod.ts";
import { raceTimeout } from "../../platform/async/mod.ts";
import type { Platform } from "../../platform/mod.ts";
import { printFailure } from "../output.ts";

export interface Resource {
  readonly apiVersion: string;
  readonly kind: string;
  readonly plural: string;
  readonly namespaced: boolean;
}

/** A member that does not respond to its first request within this time is skipped. */
const firstResponseMs = 3_000;

/** @throws ApiError */
export async function getJson<T>(transport: Transport, path: string, accept = "application/json"): Promise<T> {
  const response = await transport(path, { method: "GET", headers: { accept, "user-agent": "sauropod-cluster" } });
  if (response.ok) return await response.json();
  throw errorFromBody(response.status, await response.json().catch(() => null));
}

/** Splits a reference such as `deployment/web` into resource and name. @throws CliError */
export function splitReference(text: string): [resource: string, name: string | undefined] {
  const [resource = "", name, ...surplus] = text.split("/");
  if (surplus.length === 0 && ![resource, name].some((word) => /^\.{0,2}$/.test(word ?? "-"))) return [resource, name];
  throw usageError(`Invalid object "${text}": use KIND/NAME, such as deployment/web`);
}

/** @throws CliError if the label selector is invalid */
export function checkSelector(selector: string | undefined): void {
  try {
    parseSelector(selector ?? "");
  } catch (cause) {
    if (!(cause instanceof SelectorError)) throw cause;
    throw usageError(`Invalid --selector: ${cause.message}`, { cause });
  }
}

/** Looks up a resource by plural, short name or kind, with an optional group: `deploy`, `deployments.apps`. */
export async function findResource(transport: Transport, word: string): Promise<Resource | null> {
  const [, name = "", group] = /^([^.]*)(?:\.(.*))?$/s.exec(word.toLowerCase()) ?? [];
  async function findIn(apiVersion: string): Promise<Resource | null> {
    const { resources } = await getJson<APIResourceList>(transport, rootOf(apiVersion));
    const found = resources.find((each) =>
      !each.name.includes("/") && [each.name, each.kind.toLowerCase(), ...each.shortNames ?? []].includes(name)
    );
    return found ? { apiVersion, kind: found.kind, plural: found.name, namespaced: found.namespaced } : null;
  }
  const core = group === undefined ? await findIn("v1") : null;
  if (core !== null) return core;
  const { groups } = await getJson<APIGroupList>(transport, "/apis");
  const versions = groups.filter((each) => group === undefined || each.name === group)
    .flatMap(({ preferredVersion, versions }) => [preferredVersion ?? [], versions].flat());
  // An extension apiserver that is down must not hide the other groups.
  const found = await Promise.all(
    [...new Set(versions.map((each) => each.groupVersion))].map((each) => findIn(each).catch(() => null)),
  );
  return found.find((each) => each !== null) ?? null;
}

function rootOf(apiVersion: string): string {
  return `/${apiVersion.includes("/") ? "apis" : "api"}/${apiVersion}`;
}

/** Returns the API path of a collection or object. Without a namespace, it covers all namespaces. */
export function pathOf({ apiVersion, plural, namespaced }: Resource, namespace?: string, name?: string): string {
  const parts = [...namespaced && namespace ? ["namespaces", namespace] : [], plural, ...name ? [name] : []];
  return `${rootOf(apiVersion)}/${parts.map(encodeURIComponent).join("/")}`;
}

export function withQuery(path: string, query: Record<string, string | number | boolean | undefined>): string {
  const pairs = Object.entries(query).flatMap(([key, value]) => value === undefined ? [] : [[key, String(value)]]);
  return `${path}?${new URLSearchParams(pairs)}`;
}

export interface MemberResult<T> {
  readonly member: string;
  readonly transport: Transport;
  readonly value: T;
}

export interface MemberResults<T> extends Disposable {
  /** The results, sorted by member name. */
  readonly answers: readonly MemberResult<T>[];
  /** False if a member failed. Its error has been printed to stderr. */
  readonly isComplete: boolean;
}

/** Queries all members concurrently, or only the given one. Connections stay open until the result is disposed. */
export function queryMembers<T>(
  { hub, member: only }: { readonly hub: ClusterSpec; readonly member: string | undefined },
  platform: Platform,
  ask: (transport: Transport) => Promise<T>,
): Promise<MemberResults<T>> {
  return withHubClient(hub, platform, async (client) => {
    const all = await listMembers(client);
    const connections = new DisposableStack();
    const results = await Promise.all((only === undefined ? all : [requireMember(all, only)]).map(async (cluster) => {
      const member = nameOf(cluster);
      try {
        const { transport } = connections.use(connect(await readCredentials(client, cluster), platform));
        const waitMs = scaledTimeout(firstResponseMs);
        await raceTimeout(platform.timers, waitMs, getJson(transport, "/version"), () => {
          throw new Error(`no response within ${waitMs / 1000} s`);
        });
        return { member, transport, value: await ask(transport) };
      } catch (error) {
        printFailure(`${member} is left out: ${errorMessage(error)}`);
        return null;
      }
    }));
    const answers = results.filter((each) => each !== null);
    return { answers, isComplete: answers.length === results.length, [Symbol.dispose]: () => connections.dispose() };
  });
}
