import type { ConfigMap } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { configMaps } from "../../../api/resources.ts";
import { createRestClient, createTransport, isConflict, nullIfNotFound } from "../../../client/mod.ts";
import type { RestClient } from "../../../client/types.ts";
import type { Platform, TlsIdentity } from "../../../platform/mod.ts";
import { failedError, notReadyError } from "../../system/portable.ts";
import {
  type ClusterSpec,
  isNewer,
  type MachineRoster,
  rosterFormat,
  type SharedClusterSettings,
  sharedSettingsOf,
} from "../../model/mod.ts";

/** The ConfigMap that holds the roster and the cluster's settings. Nodes and joining machines may read it. */
export const rosterConfigMap = { namespace: "kube-system", name: "sauropod-machines" } as const;

export interface PublishedRoster {
  readonly roster: MachineRoster;
  readonly settings: SharedClusterSettings;
}

export interface StoredRoster extends PublishedRoster {
  readonly resourceVersion: string;
}

type RosterObject = ConfigMap & KubeObject;

const conflictsMax = 20;

/** A client that reaches machines at their own addresses, without this machine's balancer. @param servers `ADDRESS:PORT` */
export function directClient(
  servers: readonly string[],
  options: { readonly tls: Partial<TlsIdentity>; readonly token?: string; readonly requestTimeoutMs?: number },
  platform: Platform,
): RestClient & Disposable {
  const endpoints = servers.map((server) => `https://${server}`);
  const transport = createTransport({ endpoints, ...options }, platform);
  const client = createRestClient(transport, { encoding: "json", userAgent: "sauropod-machines" });
  return Object.assign(client, { [Symbol.dispose]: transport.close });
}

/** Reads the published roster, or null if there is none. @throws CliError if its format is unsupported */
export async function readRoster(client: RestClient): Promise<StoredRoster | null> {
  const object = await client.get<RosterObject>(configMaps, rosterConfigMap.name, rosterConfigMap.namespace)
    .catch(nullIfNotFound);
  if (object === null) return null;
  const roster: MachineRoster | null = JSON.parse(object.data?.["roster"] ?? "null");
  const settings: SharedClusterSettings = JSON.parse(object.data?.["settings"] ?? "{}");
  if (roster?.format !== rosterFormat) {
    throw failedError("The cluster's list of machines was written by another version of Sauropod", {
      hint: "use the same version on all machines",
    });
  }
  // Reject a roster without ready machines, which every machine would interpret as its own removal.
  if (!Array.isArray(roster.machines) || !roster.machines.some(({ state }) => state === "ready")) {
    throw failedError("The cluster's list of machines is damaged", {
      hint: `kubectl -n ${rosterConfigMap.namespace} delete configmap ${rosterConfigMap.name} has it published again`,
    });
  }
  return { roster, settings, resourceVersion: object.metadata?.resourceVersion ?? "" };
}

/** @throws ApiError Conflict if it has changed since `before` was read */
export async function writeRoster(client: RestClient, before: StoredRoster, change: Partial<PublishedRoster>) {
  const { roster, settings } = { ...before, ...change };
  const written = { roster: { ...roster, serial: roster.serial + 1 }, settings };
  await client.update(configMaps, objectOf(written, before.resourceVersion));
  return written;
}

/** Updates the roster by compare-and-swap. @param change called again on a conflict, returns null for no change */
export async function changeRoster(
  client: RestClient,
  change: (published: PublishedRoster) => Partial<PublishedRoster> | null,
): Promise<PublishedRoster> {
  for (let conflicts = 0;; conflicts++) {
    const before = await readRoster(client);
    if (before === null) throw notReadyError("The cluster has not published its list of machines yet");
    const changed = change(before);
    try {
      return changed === null ? before : await writeRoster(client, before, changed);
    } catch (error) {
      if (!isConflict(error) || conflicts >= conflictsMax) throw error;
    }
  }
}

/** Returns the API's roster, first publishing the local one if the API's is missing or older, as after `recover`. */
export async function ensureRosterPublished(client: RestClient, spec: ClusterSpec): Promise<StoredRoster> {
  const stored = await readRoster(client);
  const { roster } = spec;
  if (stored?.settings.clusterId === spec.clusterId && !(roster && isNewer(roster, stored.roster))) return stored;
  if (roster === undefined) throw notReadyError("The cluster has no list of machines");
  const own = { roster, settings: sharedSettingsOf(spec) };
  const { metadata } = stored === null
    ? await client.create(configMaps, objectOf(own))
    : await client.update(configMaps, objectOf(own, stored.resourceVersion));
  return { ...own, resourceVersion: metadata?.resourceVersion ?? "" };
}

function objectOf({ roster, settings }: PublishedRoster, resourceVersion?: string): RosterObject {
  return {
    metadata: { ...rosterConfigMap, ...(resourceVersion === undefined ? {} : { resourceVersion }) },
    data: { roster: JSON.stringify(roster), settings: JSON.stringify(settings) },
  };
}
