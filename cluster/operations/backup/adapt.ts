/** Checks that a backup can run on this machine and adapts its spec, without changing anything on disk. */
import { omitUndefined } from "../../../base/objects.ts";
import { chooseRuntime } from "../../host/runtime/mod.ts";
import { storeIdOf } from "../../host/store_client/mod.ts";
import { failedError, hostPlatform } from "../../system/mod.ts";
import { cliPlatform } from "../../host/access/mod.ts";
import { checkListenAddress, findCriAddress } from "../lifecycle/mod.ts";
import { requireOthersStopped } from "../machines/mod.ts";
import {
  clusterCidr,
  type ClusterSpec,
  hasPodNetwork,
  isRootless,
  recoveredRoster,
  runtimeOf,
  serviceCidr,
  withMachine,
} from "../../model/mod.ts";
import {
  cidrsOverlap,
  findInterfaceByAddress,
  readRoutedCidrs,
  reserveSlice,
  virtualIpClaimProblem,
  whyNotHoldable,
} from "../../host/network/mod.ts";
import { clusterNames, readSpec } from "../../directory/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { backupDirectory, scheduledBackups } from "../control/mod.ts";

export interface RestoreDestination {
  readonly name: string;
  readonly present: ClusterSpec | null;
  readonly listen: string | undefined;
  readonly report: (line: string) => void;
}

/** @throws CliError */
export async function adaptSpecForRestore(
  saved: ClusterSpec,
  destination: RestoreDestination,
  { clock, random }: Platform,
): Promise<ClusterSpec> {
  const { name, present } = destination;
  const listen = listenAddressFor(saved, destination);
  const isolated = omitUndefined({ ...saved, ...await isolationFor(saved) });
  const spec = omitUndefined({
    ...isolated,
    name,
    // A new store ID locks out any member of the old store that is still running.
    storeId: random.uuid(),
    listen,
    // The restore decides this machine's address, and removes all other machines.
    addressChanges: undefined,
    virtualIp: await virtualIpFor(isolated, listen, destination),
    ...await survivingSettings(saved, destination),
  });
  await requireFreeAddresses(spec, present);
  // The restored store replaces every machine's, so the other machines must be stopped.
  for (const each of [present, listen === undefined ? null : saved]) {
    if (each !== null) await requireOthersStopped(each, cliPlatform(), present?.listen);
  }
  return asOnlyMachine(spec, storeIdOf(saved), clock.now());
}

/** Returns the settings that a restore does not copy unchanged from the backup (docs/backup-and-upgrade.md). */
async function survivingSettings(saved: ClusterSpec, { name, present, report }: RestoreDestination) {
  const isSameCluster = present?.clusterId === saved.clusterId;
  return {
    // `kindName` sets the context's name, and must not let `kind delete cluster` delete an unrelated cluster.
    kindName: present !== null ? present.kindName : name === saved.name ? saved.kindName : undefined,
    // A copy of a hub must not manage the original's members.
    federation: isSameCluster ? present.federation : name === saved.name ? await resumedRole(saved, report) : undefined,
    // Keep the port, so that existing kubeconfigs stay valid.
    port: isSameCluster ? present.port : saved.port,
    backupSchedule: present !== null ? present.backupSchedule : await resumedSchedule({ ...saved, name }, report),
  };
}

/** Restores the backup schedule, raising `keep` so that an outdated value does not prune existing backups. */
async function resumedSchedule(
  spec: ClusterSpec,
  report: RestoreDestination["report"],
): Promise<ClusterSpec["backupSchedule"]> {
  const { length } = await scheduledBackups(spec, hostPlatform.disk);
  if (!spec.backupSchedule) {
    if (length > 0) report("The backup is from a time without a backup schedule: backup schedule sets one again");
    return spec.backupSchedule;
  }
  const keep = Math.max(spec.backupSchedule.keep, length);
  report(`The backup's schedule applies again, and keeps ${keep} backups in ${backupDirectory(spec)}`);
  return { ...spec.backupSchedule, keep };
}

function listenAddressFor(saved: ClusterSpec, { listen, present, report }: RestoreDestination): string | undefined {
  if (listen !== undefined) {
    checkListenAddress(listen, present === null ? saved.port : undefined);
    return listen;
  }
  const candidateAddresses = [saved.listen, present?.clusterId === saved.clusterId ? present.listen : undefined];
  const listenAddress = candidateAddresses.find((address) =>
    address !== undefined && findInterfaceByAddress(address) !== undefined
  );
  if (saved.listen !== undefined && listenAddress === undefined) {
    report(
      `This machine does not have the address ${saved.listen}: other machines can join only after a restore with --listen`,
    );
  }
  return listenAddress;
}

/** Keeps the virtual IP only if it is usable, because a copy must not take it from the original cluster. */
async function virtualIpFor(spec: ClusterSpec, listen: string | undefined, { present, report }: RestoreDestination) {
  const { virtualIp, port } = spec;
  if (virtualIp === undefined || listen === undefined) return undefined;
  const reason = isRootless(spec)
    ? "only root can hold it"
    : present?.virtualIp === virtualIp
    ? whyNotHoldable(virtualIp, listen)
    : await virtualIpClaimProblem(virtualIp, listen, port);
  if (reason === null) return virtualIp;
  report(`The restored cluster does without its virtual IP ${virtualIp}: ${reason}`);
  return undefined;
}

/** Removes the other control-plane machines from the roster, as `recover` does. */
function asOnlyMachine(spec: ClusterSpec, formerStoreId: string, now: number): ClusterSpec {
  const { roster, machineId = "", listen = "127.0.0.1", port } = spec;
  if (roster === undefined) return spec;
  const moved = withMachine(roster, machineId, { address: listen, apiPort: port });
  const { isRemoved: _, ...kept } = spec;
  const formerStoreIds = [...spec.formerStoreIds ?? [], formerStoreId];
  return { ...kept, formerStoreIds, roster: recoveredRoster(moved, machineId, now) };
}

/** Re-detects the isolation settings, because root may restore a rootless backup and vice versa. */
async function isolationFor(saved: ClusterSpec) {
  if (!hasPodNetwork(saved)) return {};
  const { obstacles, isRootless, hasNftables } = await chooseRuntime(saved.runtime);
  const { usesCriSocket } = runtimeOf(saved);
  if (isRootless && (usesCriSocket || saved.cni !== undefined)) {
    throw failedError("The backup's cluster uses a CRI runtime or CNI plug-ins, which need root");
  }
  if (obstacles.length > 0) {
    throw failedError("The backup's cluster runs containers, which cannot run here", { hint: obstacles.join(". ") });
  }
  if (usesCriSocket) await findCriAddress(saved.criAddress, hostPlatform.disk);
  return { enclosed: isRootless || undefined, proxyMode: hasNftables ? saved.proxyMode : undefined };
}

/** Checks that the backup's address ranges are free. They are fixed, as objects and certificates contain them. */
async function requireFreeAddresses(spec: ClusterSpec, present: ClusterSpec | null): Promise<void> {
  const conflictError = (range: string, user: string, hint: string) =>
    failedError(`The backup's cluster has the addresses ${range}, which ${user} uses`, { hint });
  const block = `127.${spec.slice}.0.0/16`;
  for (const other of await clusterNames()) {
    if (other === spec.name || (await readSpec(other))?.slice !== spec.slice) continue;
    throw conflictError(block, `cluster "${other}"`, `remove that one, or restore over it: --name ${other} --replace`);
  }
  if (present?.slice !== spec.slice) {
    using reservation = reserveSlice(spec.slice);
    if (reservation === null) throw conflictError(block, "a cluster of another home or user", "stop that one first");
  }
  if (!hasPodNetwork(spec) || isRootless(spec)) return;
  const rangesOf = (each: ClusterSpec) => [clusterCidr(each), serviceCidr(each)];
  const currentRanges = present === null || !hasPodNetwork(present) ? [] : rangesOf(present);
  // A broader route, such as a VPN's, is no conflict, because the cluster's more specific route wins.
  const routed = (await readRoutedCidrs())
    .filter((route) => Number(route.split("/")[1]) >= 16 && !currentRanges.some((range) => cidrsOverlap(range, route)));
  const range = rangesOf(spec).find((each) => routed.some((route) => cidrsOverlap(route, each)));
  if (range !== undefined) throw conflictError(range, "this machine", "ip route show table all says for what");
}

/** Keeps a member's role only if its hub still lists it, because `federation down` deletes members. */
async function resumedRole(
  { federation }: ClusterSpec,
  report: RestoreDestination["report"],
): Promise<ClusterSpec["federation"]> {
  if (federation?.role !== "member") return federation;
  const hub = (await readSpec(federation.hub).catch(() => null))?.federation;
  if (hub?.role === "hub" && hub.members.includes(federation.name)) return federation;
  report(
    `No hub "${federation.hub}" lists this cluster, so it stands alone. To keep it a member, restore its hub first`,
  );
  return undefined;
}
