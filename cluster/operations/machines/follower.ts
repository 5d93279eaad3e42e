/** Keeps this machine's copy of the roster and of the cluster's settings current. */
import { errorMessage } from "../../../base/errors.ts";
import type { RestClient } from "../../../client/types.ts";
import { Mutex } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { allowEmptyStart } from "../../../store/mod.ts";
import { adminClient, adminTls } from "../../host/access/mod.ts";
import { watermarkPath } from "../../host/store_client/mod.ts";
import type { MachineControl } from "./control.ts";
import {
  apiAddressOf,
  type ClusterSpec,
  isNewer,
  isWorkerOnly,
  otherMachines,
  ownMachine,
  type SharedClusterSettings,
  storeMemberName,
  storeMembers,
  withAddressChanges,
  withMachine,
  withSharedSettings,
} from "../../model/mod.ts";
import { isTakenOver } from "./node.ts";
import { hasUnpublishedAddress, publishAddress } from "./readdress.ts";
import { changeRoster, directClient, type PublishedRoster, readRoster } from "./roster_object.ts";

const controlPlanePeriodMs = 1_000;
const workerPeriodMs = 2_000;
const responseMs = 2_000;

/** Returns the spec with the published roster and settings applied, or unchanged if they are not newer. */
export function withRoster(spec: ClusterSpec, { roster, settings }: PublishedRoster): ClusterSpec {
  if (spec.isRemoved || settings.clusterId !== spec.clusterId || !isNewer(roster, spec.roster)) return spec;
  const state = ownMachine({ ...spec, roster })?.state;
  const isRemovedMachine = state === undefined || (state === "leaving" && roster.epoch !== spec.roster?.epoch);
  // A removed machine keeps its last roster and its store id: its data can still be recovered.
  if (spec.machineId !== undefined && isRemovedMachine) return { ...spec, isRemoved: true };
  return { ...withSharedSettings(spec, settings), version: 2, ...withAddressChanges(roster, spec) };
}

/** Issues certificates for the local members that `after` adds, and allows them to start without a log. */
export async function prepareNewStoreMembers(control: MachineControl, known: readonly number[], after: ClusterSpec) {
  const added = storeMembers(after).filter((number) => !known.includes(number));
  if (added.length > 0) await control.issueCertificates(after);
  for (const number of added) {
    await allowEmptyStart(control.platform.disk, watermarkPath(control.directory, after, storeMemberName(number)));
  }
}

/** Writes the published roster and settings into the spec. @returns whether the spec changed */
export async function adoptRoster(control: MachineControl, published: PublishedRoster): Promise<boolean> {
  const before = await control.readSpec();
  const after = withRoster(before, published);
  if (after === before) return false;
  await prepareNewStoreMembers(control, storeMembers(before), after);
  await control.changeSpec((spec) => withRoster(spec, published));
  return true;
}

/** Changes settings of a running cluster, on all its machines if it has a roster. */
export async function changeSettings(
  control: MachineControl,
  change: (settings: SharedClusterSettings) => Partial<SharedClusterSettings>,
): Promise<void> {
  const spec = await control.readSpec();
  if (spec.roster === undefined) return void await control.changeSpec((now) => ({ ...now, ...change(now) }));
  const client = adminClient(spec, control.platform);
  await adoptRoster(
    control,
    await changeRoster(client, ({ settings }) => ({ settings: { ...settings, ...change(settings) } })),
  );
}

/** Returns the `ADDRESS:PORT` of each known control-plane machine, from which the roster can be read. */
export function controlPlaneAddresses({ roster, joined }: ClusterSpec): string[] {
  return roster?.machines.map(apiAddressOf) ?? (joined === undefined ? [] : [joined.server]);
}

/** Returns the server's roster, or null if it does not list that server, as with a store restored elsewhere. */
export async function fetchRosterFrom(server: string, client: RestClient): Promise<PublishedRoster | null> {
  const published = await readRoster(client);
  return published?.roster.machines.some((each) => apiAddressOf(each) === server) ? published : null;
}

function clientOf(server: string, spec: ClusterSpec, platform: Platform): RestClient & Disposable {
  return directClient([server], { tls: adminTls(spec), requestTimeoutMs: responseMs }, platform);
}

/** Asks each of the other machines once. @returns the rosters of those that responded */
export async function fetchOtherRosters(spec: ClusterSpec, platform: Platform): Promise<PublishedRoster[]> {
  const responses = await Promise.all(
    otherMachines(spec).map(apiAddressOf).map(async (server) => {
      using client = clientOf(server, spec, platform);
      return await fetchRosterFrom(server, client).catch(() => null);
    }),
  );
  return responses.filter((published) => published !== null);
}

/** Adopts the newest roster of the other machines. @returns whether any responded */
export async function refreshRoster(control: MachineControl): Promise<boolean> {
  const rosters = await fetchOtherRosters(await control.readSpec(), control.platform);
  for (const published of rosters) await adoptRoster(control, published);
  return rosters.length > 0;
}

/** Returns whether this is a worker whose Node another machine has taken over. The roster does not list workers. */
async function isReplaced(spec: ClusterSpec, client: RestClient): Promise<boolean> {
  return spec.joined !== undefined && isWorkerOnly(spec) && await isTakenOver(client, spec.joined);
}

/** Asks each control-plane machine once. @returns whether this worker was replaced, or null if none responded */
export async function askIfReplaced(spec: ClusterSpec, platform: Platform): Promise<boolean | null> {
  const answers = await Promise.all(
    controlPlaneAddresses(spec).map(async (server) => {
      using client = clientOf(server, spec, platform);
      return await isReplaced(spec, client).catch(() => null);
    }),
  );
  return answers.includes(true) || (answers.includes(false) ? false : null);
}

export async function markRemoved(control: MachineControl): Promise<void> {
  await control.changeSpec((spec) => ({ ...spec, isRemoved: true }));
}

/** Polls every control plane, because after `recover` abandoned machines may have a quorum and serve an old roster. */
export async function followRoster(control: MachineControl, stopped: AbortSignal): Promise<void> {
  const { platform } = control;
  const clients = new Map<string, RestClient & Disposable>();
  const pollingServers = new Set<string>();
  const changeMutex = new Mutex();
  // A previous process may have exited between writing the spec and reloading the supervisor.
  let isReloadDue = true;

  async function follow(server: string, client: RestClient, spec: ClusterSpec): Promise<void> {
    if (await isReplaced(spec, client).catch(() => false)) {
      platform.log.warn("another machine has taken over this machine's Node", { node: spec.joined?.node });
      return await changeMutex.run(async () => {
        await markRemoved(control);
        await control.reload();
      });
    }
    const published = await fetchRosterFrom(server, client).catch(() => null);
    if (published === null) return;
    await changeMutex.run(async () => {
      if (await adoptRoster(control, published)) isReloadDue = true;
      if (!isReloadDue) return;
      await control.reload();
      await replaceOldBalancer(control);
      await publishVersion(control, client);
      isReloadDue = false;
    });
  }

  let followKeys: ((client: RestClient) => Promise<void>) | undefined;
  let publishing: Promise<void> | null = null;

  /** Publishes this machine's new address and adopts new encryption keys, if either is pending. */
  async function publishOwnState(spec: ClusterSpec): Promise<void> {
    const needsKeys = spec.machineId !== undefined &&
      ownMachine(spec)?.keyGeneration !== spec.encryptionKeys?.generation;
    if (!needsKeys && !hasUnpublishedAddress(spec)) return;
    using client = directClient(
      controlPlaneAddresses(spec),
      { tls: adminTls(spec), requestTimeoutMs: responseMs },
      platform,
    );
    if (await isReplaced(spec, client)) return;
    await publishAddress(control, client);
    // Imported lazily, because few clusters ever rotate a key.
    if (needsKeys) await (followKeys ??= (await import("./key_distribution.ts")).createKeyUpdater(control))(client);
  }

  while (!stopped.aborted) {
    const spec = await control.readSpec();
    const servers = controlPlaneAddresses(spec);
    publishing ??= publishOwnState(spec)
      .catch((error) => platform.log.warn("cannot publish this machine's state", { error: errorMessage(error) }))
      .finally(() => publishing = null);
    for (const [server, client] of clients) {
      if (!servers.includes(server) && clients.delete(server)) client[Symbol.dispose]();
    }
    for (const server of servers.filter((each) => !pollingServers.has(each))) {
      const client = clients.get(server) ?? clientOf(server, spec, platform);
      clients.set(server, client);
      pollingServers.add(server);
      follow(server, client, spec)
        .catch((error) => platform.log.warn("cannot follow the roster", { error: errorMessage(error) }))
        .finally(() => pollingServers.delete(server));
    }
    await platform.timers.sleep(isWorkerOnly(spec) ? workerPeriodMs : controlPlanePeriodMs, stopped).catch(() => {});
  }
}

/** Restarts a worker's pre-upgrade balancer, whose version may support only the first machine. */
async function replaceOldBalancer(control: MachineControl): Promise<void> {
  if (!isWorkerOnly(await control.readSpec())) return;
  const balancer = (await control.status()).components.find(({ kind }) => kind === "balancer");
  if (balancer?.inherited) await control.replace(balancer.name);
}

/** Publishes the supervisor's version. This process runs from the sources, which may be newer than what runs. */
async function publishVersion(control: MachineControl, client: RestClient): Promise<void> {
  const own = ownMachine(await control.readSpec());
  const version = (await control.status()).versions?.sauropod;
  if (own === undefined || version === undefined || own.version === version) return;
  await changeRoster(client, ({ roster }) => ({ roster: withMachine(roster, own.id, { version }) }));
}
