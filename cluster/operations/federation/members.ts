/** Reads the hub's member list, and connects the CLI to the members. */
import type { Secret } from "../../../api/gen/types.ts";
import { secrets } from "../../../api/resources.ts";
import { errorMessage } from "../../../base/errors.ts";
import {
  ApiError,
  createRestClient,
  createTransport,
  nullIfNotFound,
  type RestClient,
  type Transport,
  TransportError,
  type TransportOptions,
} from "../../../client/mod.ts";
import { type Cluster, clusters, credentialsOf, type MemberCredentials } from "../../../federation/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { adminClient } from "../../host/access/mod.ts";
import { failedError, notReadyError, scaledTimeout } from "../../system/mod.ts";
import { queryStatus } from "../control/mod.ts";
import type { ClusterSpec } from "../../model/mod.ts";
import { dataDirectory, federationCommand, listUnfinished } from "../../directory/mod.ts";

const responseMs = 10_000;
const compareNatural = new Intl.Collator("en", { numeric: true }).compare;

export interface Connection extends Disposable {
  readonly transport: Transport;
  readonly client: RestClient;
}

export function connect(options: TransportOptions, platform: Platform): Connection {
  const transport = createTransport({ requestTimeoutMs: scaledTimeout(responseMs), ...options }, platform);
  const client = createRestClient(transport, { encoding: "json", userAgent: "sauropod-cluster" });
  return { transport, client, [Symbol.dispose]: transport.close };
}

/** Runs `use` as the hub's administrator. @throws CliError if the hub is not running or a request fails */
export async function withHubClient<T>(
  hub: ClusterSpec,
  platform: Platform,
  use: (client: RestClient) => Promise<T>,
): Promise<T> {
  if (await queryStatus(hub.name, platform) === null) {
    const unfinished = await listUnfinished(dataDirectory(hub.name), platform.disk);
    const isGoing = unfinished.some(({ verb }) => verb === "federation down");
    throw notReadyError(`The hub "${hub.name}" does not run`, {
      hint: isGoing
        ? `its removal has not finished: ${federationCommand(hub.name, "down")} finishes it`
        : `${federationCommand(hub.name, "up")} starts it`,
    });
  }
  return await use(adminClient(hub, platform)).catch(rethrowAsCliError(`The hub "${hub.name}"`));
}

/** Returns a handler that converts API and transport errors to CliErrors. @param subject starts the message */
export function rethrowAsCliError(subject: string): (cause: unknown) => never {
  return (cause) => {
    if (cause instanceof ApiError) throw failedError(`${subject} refused: ${cause.message}`, { cause });
    if (!(cause instanceof TransportError)) throw cause;
    throw notReadyError(`${subject} does not answer: ${errorMessage(cause)}`, { cause });
  };
}

export function isAuthError(error: unknown): boolean {
  return error instanceof ApiError && (error.code === 401 || error.code === 403);
}

export function nameOf({ metadata }: Cluster): string {
  return metadata?.name ?? "";
}

export function readyCondition({ status }: Cluster): { status: string; message?: string } | undefined {
  return status?.conditions?.find(({ type }) => type === "Ready");
}

/** Lists the members by name. The list is empty if a newly started hub does not serve the kind yet. */
export async function listMembers(hub: RestClient): Promise<Cluster[]> {
  const list = await hub.list<Cluster>(clusters).catch(nullIfNotFound);
  return list?.items.sort((a, b) => compareNatural(nameOf(a), nameOf(b))) ?? [];
}

/** @throws CliError */
export function requireMember(members: readonly Cluster[], name: string): Cluster {
  const found = members.find((each) => nameOf(each) === name);
  if (found !== undefined) return found;
  const hint = members.length === 0 ? "it has no members" : `its members are ${members.map(nameOf).join(", ")}`;
  throw notReadyError(`The federation has no member "${name}"`, { hint });
}

/** @throws CliError when the member's Secret is missing */
export async function readCredentials(hub: RestClient, member: Cluster): Promise<MemberCredentials> {
  const { name, namespace } = member.spec.secretRef;
  const secret = await hub.get<Secret>(secrets, name, namespace).catch(nullIfNotFound);
  if (secret === null) throw failedError(`The hub has no Secret ${namespace}/${name} with the member's credentials`);
  return credentialsOf(member, secret);
}
