import type { ConfigMap } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { configMaps } from "../../../api/resources.ts";
import { omitUndefined } from "../../../base/objects.ts";
import { ApiError } from "../../../client/mod.ts";
import type { RestClient } from "../../../client/types.ts";
import { callHttps } from "../../../platform/deno/mod.ts";
import { writeText } from "../../../platform/files.ts";
import type { Platform } from "../../../platform/mod.ts";
import { chooseRuntime, type RuntimeChoice } from "../../host/runtime/mod.ts";
import { unsealEncryptionConfig, writeEncryptionConfig } from "./key_distribution.ts";
import { failedError, notReadyError, sourceAddressFor, usageError } from "../../system/mod.ts";
import { clusterPaths, type HostResourceClaims, writeCreationProgress, writeSpec } from "../../directory/mod.ts";
import {
  cidrsOverlap,
  claimGivenSlice,
  isFree,
  pickPort,
  readUsedCidrs,
  whyNotHoldable,
} from "../../host/network/mod.ts";
import { clusterCidr, type ClusterSpec } from "../../model/mod.ts";
import type { MachineControl } from "./control.ts";
import {
  addToRoster,
  issueAdminCertificate,
  type JoinCandidate,
  runJoinPreflightChecks,
  withdrawFromRoster,
} from "./control_plane_join.ts";
import { discoverCa, type JoinTarget, requireClockSkewWithin, unknownTokenError } from "./discovery.ts";
import { fetchRosterFrom, prepareNewStoreMembers, withRoster } from "./follower.ts";
import { directClient, type PublishedRoster } from "./roster_object.ts";
import { fetchKeys, installKeys } from "./shared_keys.ts";
import { awaitFormerMachine, awaitPodCidr, makeNode, requireFreeName, setVxlan, workerNumberOf } from "./node.ts";
import { tokenText } from "./token.ts";
import { joinConfigMap, joinedMachineSpec, parseJoinData, type SharedSpec } from "./join_objects.ts";
import { describeMtuLimit, findMtuLimit } from "./path_mtu.ts";

export interface JoinRequest extends JoinTarget {
  readonly name: string;
  readonly nodeName: string;
  /** If set, the machine joins as a control plane. */
  readonly certificateKey?: string | undefined;
  /** Uses VXLAN from the start, without trying direct routes. */
  readonly vxlan?: boolean;
}

/** The allowed clock skew between control planes, which accept each other's certificates, tokens and deadlines. */
const controlPlaneSkewMs = 60_000;
/** Certificates of earlier versions are backdated by this much. */
const workerSkewMs = 300_000;

/**
 * Prepares this machine as a worker: requests its certificates and pod CIDR, and writes its cluster directory. With a
 * certificate key, it also fetches the cluster's keys and enters the roster. @throws {CliError}
 */
export async function provisionJoiningMachine(
  request: JoinRequest,
  claims: HostResourceClaims,
  waitMs: number,
  control: MachineControl,
): Promise<ClusterSpec> {
  const { platform } = control;
  const { name, nodeName, server, token, certificateKey, vxlan = false } = request;
  checkNodeName(nodeName);
  const { hasNftables } = await requireIsolation();
  await requirePathMtu(server, platform);
  const discovered = await discoverCa(request, { ...platform, callHttps });
  const { ca } = discovered;
  if (certificateKey !== undefined) requireClockSkewWithin(controlPlaneSkewMs, discovered);
  using tokenClient = directClient([server], { tls: { ca }, token: tokenText(token) }, platform);
  const shared = await readSharedSpec(tokenClient, request).catch((error) => {
    requireClockSkewWithin(workerSkewMs, discovered);
    throw error;
  });
  requireFixedAddress(server, shared);
  const keys = certificateKey === undefined ? null : await fetchKeys(tokenClient, token, certificateKey);
  // Older clusters do not allow the token to read the roster.
  const fetchRoster = () =>
    fetchRosterFrom(server, tokenClient).catch((error) =>
      error instanceof ApiError && error.code === 403 ? null : Promise.reject(error)
    );
  let published = await awaitFormerMachine(tokenClient, { name: nodeName, waitMs }, fetchRoster, platform);
  const address = await sourceAddressFor(server);
  const candidate = { name: nodeName, address };
  if (keys === null) requireNoControlPlane(published, nodeName);
  else if (published === null) throw notReadyError(`The machine at ${server} is not in its cluster's list of machines`);
  else await runJoinPreflightChecks(published.roster, candidate, platform);
  if (keys !== null) requireHoldable(published?.settings.virtualIp, server, address);
  await requireFreeName(tokenClient, nodeName);

  const directory = await claims.directory();
  const clusterRanges = [clusterCidr(shared), ...shared.serviceCidr === undefined ? [] : [shared.serviceCidr]];
  const conflictingRange =
    (await readUsedCidrs()).find((used) => clusterRanges.some((each) => cidrsOverlap(each, used))) ??
      null;
  claims.hold(await claimGivenSlice(name, shared.slice, () => conflictingRange, clusterRanges.join(" and ")));
  await platform.disk.mkdir(`${directory}/${clusterPaths.pki}`);
  await using onFailure = new AsyncDisposableStack();
  // A control plane prefers the cluster's API port, so that one DNS name or virtual IP can point to any machine.
  const port = (keys === null ? null : freePortOf(server, address)) ?? pickPort(undefined, claims);
  let controlPlane: Partial<ClusterSpec> = {};
  if (keys !== null) {
    await installKeys(platform.disk, directory, keys);
    const admin = directClient([server], { tls: { ca, ...await issueAdminCertificate(keys) } }, platform);
    const machineId = platform.random.uuid().slice(0, 13);
    onFailure.defer(() => withdrawFromRoster(admin, machineId).then(() => {}, () => {}));
    published = await addToRoster(
      admin,
      { ...candidate, id: machineId, apiPort: port },
      { ...discovered, waitMs },
      platform,
    );
    // The key may have been rotated since the token was created.
    const rotated = await unsealEncryptionConfig(platform.disk, directory, published.settings);
    if (rotated !== null) await writeEncryptionConfig(platform.disk, directory, rotated);
    const { schedulerProfiles } = keys;
    controlPlane = omitUndefined({ machineId, controlPlanes: 1, listen: address, schedulerProfiles });
  }
  await writeCreationProgress(name, { step: "prepare", joining: { node: nodeName, server, address } }, platform.disk);
  // The roster has the deadline of a control plane's join.
  const timeoutMs = keys === null ? 2 * waitMs : undefined;
  const registered = await registerNode(
    { ...candidate, server, ca, directory, vxlan, timeoutMs },
    tokenClient,
    platform,
  );
  const localSpec = {
    ...joinedMachineSpec(shared, { name, port, joined: { node: nodeName, ...registered, server, address } }),
    ...controlPlane,
    ...hasNftables && { proxyMode: "nft" as const },
  };
  const spec = published === null ? localSpec : withRoster(localSpec, published);
  await prepareNewStoreMembers(control, [], spec);
  await writeSpec(directory, spec, platform.disk);
  onFailure.move(); // From here on, removing the directory also deregisters the machine.
  return spec;
}

/** Runs before the first request, which would hang without naming the cause. */
async function requirePathMtu(server: string, platform: Platform): Promise<void> {
  const mtu = await findMtuLimit({ target: `tcp:${server}` }, platform);
  if (mtu === null) return;
  const { cause, cure } = describeMtuLimit(server, mtu);
  throw notReadyError(cause, { hint: cure });
}

/** Creates the Node, and gets its certificates. */
async function registerNode(
  { name: node, address, server, ca, directory, vxlan, timeoutMs }:
    & JoinCandidate
    & Record<"server" | "ca" | "directory", string>
    & { readonly vxlan: boolean; readonly timeoutMs: number | undefined },
  tokenClient: RestClient,
  platform: Platform,
): Promise<{ readonly number: number; readonly joinedAtMs: number }> {
  const write = (file: string, text: string) =>
    writeText(platform.disk, `${directory}/${clusterPaths.pki}/${file}`, text);
  // Imported lazily, because no other command requests certificates.
  const { requestCertificate } = await import("./certificates.ts");
  const own = await requestCertificate(tokenClient, { node, purpose: "client" }, platform);
  // The machine's proxy uses the node's identity.
  for (const file of [node, "proxy"]) {
    await write(`${file}.crt`, own.cert);
    await write(`${file}.key`, own.key);
  }
  await write("ca.crt", ca);
  using client = directClient([server], { tls: { ca, ...own } }, platform);
  const joinedAtMs = await makeNode(client, { name: node, address, timeoutMs }, platform);
  await setVxlan(client, node, vxlan);
  const podCidr = await awaitPodCidr(client, node, platform);
  const addresses = [podCidr.replace(/0\/24$/, "1")];
  const serving = await requestCertificate(client, { node, purpose: "server", addresses }, platform);
  await write(`${node}-serving.crt`, serving.cert);
  await write(`${node}-serving.key`, serving.key);
  return { number: workerNumberOf(podCidr), joinedAtMs };
}

function freePortOf(server: string, address: string): number | null {
  const port = Number(server.split(":")[1]);
  return isFree(address, port) && isFree("127.0.0.1", port) ? port : null;
}

/** Rejects joining by the virtual IP: pod routes would follow it, and only listed addresses may serve a roster. */
function requireFixedAddress(server: string, { virtualIp }: SharedSpec): void {
  if (server.split(":")[0] !== virtualIp) return;
  throw usageError(`${virtualIp} is the cluster's virtual IP, and a machine joins at another machine's own address`, {
    hint: "deno task cluster token create, on a control-plane machine, prints the whole command",
  });
}

/** Checks that this machine can hold the virtual IP, because any control plane may have to. */
function requireHoldable(virtualIp: string | undefined, server: string, address: string): void {
  if (virtualIp === undefined) return;
  const reason = whyNotHoldable(virtualIp, address) ??
    (freePortOf(server, address) === null ? `the port of ${server} is in use here` : null);
  if (reason === null) return;
  throw failedError(`This machine cannot hold the cluster's virtual IP ${virtualIp}: ${reason}`, {
    hint: "it can join as a worker, without --control-plane",
  });
}

/** Rejects the name of a control-plane machine, even one that is down and whose Node is not Ready. */
function requireNoControlPlane(published: PublishedRoster | null, name: string): void {
  if (!published?.roster.machines.some((each) => each.name === name && !each.isFirst)) return;
  throw failedError(`The cluster has a control-plane machine ${name} already`, {
    hint: "choose another name with --node-name",
  });
}

function checkNodeName(name: string): void {
  if (/^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$/.test(name)) return;
  throw usageError(`Invalid node name "${name}": use lower-case letters, digits, dashes and dots`, {
    hint: "choose one with --node-name",
  });
}

async function requireIsolation(): Promise<RuntimeChoice> {
  const choice = await chooseRuntime("container");
  const { obstacles, isRootless } = choice;
  if (obstacles.length > 0) throw failedError(`Containers cannot be isolated here. ${obstacles.join(". ")}`);
  if (isRootless) {
    throw failedError("Only root can set up a pod network that other machines can reach", { hint: "use sudo" });
  }
  return choice;
}

async function readSharedSpec(tokenClient: RestClient, { server, token }: JoinRequest): Promise<SharedSpec> {
  try {
    const { data } = await tokenClient.get<ConfigMap & KubeObject>(
      configMaps,
      joinConfigMap.name,
      joinConfigMap.namespace,
    );
    return parseJoinData(data);
  } catch (cause) {
    if (cause instanceof ApiError && cause.code === 401) throw unknownTokenError(token);
    const hint = "there, deno task cluster token create prepares it";
    throw failedError(`The cluster at ${server} does not say how to join it`, { hint, cause });
  }
}
