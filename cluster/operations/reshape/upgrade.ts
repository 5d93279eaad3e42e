import type { Lease } from "../../../api/gen/types.ts";
import { maintenanceLease } from "../../../api/maintenance.ts";
import { leases } from "../../../api/resources.ts";
import { formatMicroTime } from "../../../api/time.ts";
import { failedError, findOnPath, identifyProcess, killProcessOnly, terminateProcesses } from "../../system/mod.ts";
import {
  fetchDependencies,
  launchPortForwarder,
  launchSupervisor,
  recordedProcesses,
  requestFaultChange,
  requireRunning,
  restartComponent,
  stopRecordedProcesses,
  withNodeLeasesRenewed,
} from "../control/mod.ts";
import type { FaultTable } from "../../host/faults/mod.ts";
import { type ComponentStatus, writeHandover } from "../../host/supervisor/mod.ts";
import {
  clusterPaths,
  dataDirectory,
  installProgram,
  requireWritable,
  withUnfinishedRecord,
} from "../../directory/mod.ts";
import { lockRestarts } from "../machines/mod.ts";
import { rollAddOns } from "./add_ons.ts";
import { waitForCatchUp } from "./members.ts";
import type { ReconfigureContext } from "./reshaping.ts";
import { definitionOf, isRootless, isWorkerOnly } from "../../model/mod.ts";

const exitTimeoutMs = 5_000;

const holderIdentity = "upgrade";

/**
 * Upgrades a running cluster to this program, one process at a time (ADR 46). Pods keep running. It stops at the first
 * process that fails to come back, so that the others of its kind keep serving.
 * @param options.all also restarts the balancer and port forwarder, which drops all client connections
 */
export async function upgrade(reshaping: ReconfigureContext, { all }: { readonly all: boolean }): Promise<void> {
  const { spec: { name }, platform, directory } = reshaping;
  await prepare(reshaping);
  await using _lock = await lockRestarts(reshaping, reshaping.waitMs);
  const command = { verb: "upgrade", repetition: `upgrade${all ? " --all" : ""} --name ${name}`, isMandatory: true };
  await withUnfinishedRecord({ directory, disk: platform.disk }, command, () => replaceProcesses(reshaping, all));
}

async function replaceProcesses(reshaping: ReconfigureContext, all: boolean): Promise<void> {
  const { spec, platform, report } = reshaping;
  const components = await replaceSupervisor(reshaping);
  report("supervisor");
  await replaceComponents(reshaping, components, all);
  if (!isWorkerOnly(spec)) await rollAddOns(reshaping);
  if (all && isRootless(spec)) {
    await stopRecordedProcesses(spec.name, [clusterPaths.forwarderRespawnPid, clusterPaths.forwarderPid]);
    await launchPortForwarder(spec, platform);
    report("gate");
  }
}

/** The rolling part of an upgrade. @param components as the previous supervisor reported them */
export async function replaceComponents(
  reshaping: ReconfigureContext,
  components: readonly ComponentStatus[],
  all: boolean,
): Promise<void> {
  const { client, platform, waitMs, report } = reshaping;
  await using _maintenance = await announceMaintenance(reshaping);
  for (const component of inUpgradeOrder(components)) {
    const definition = definitionOf(component);
    if (definition.upgrade === "on request" && !all) continue;
    const affectedNodes = definition.renewsNodeLease && component.node !== null ? [component.node] : [];
    await withNodeLeasesRenewed(
      affectedNodes,
      { ...platform, client },
      () => restartComponent(reshaping, component.name, waitMs),
    );
    if (definition.isRaftMember) await waitForCatchUp(reshaping, component, waitMs);
    report(component.name);
  }
}

/**
 * Sorts components for an upgrade. Broken ones come first: restarting them loses nothing, and a healthy one may be the
 * last of its kind. Servers precede their clients, as Kubernetes's skew policy requires, and each kind's leader is
 * last, so that there is only one election.
 */
export function inUpgradeOrder<T extends Pick<ComponentStatus, "kind" | "role" | "ready">>(
  components: readonly T[],
): T[] {
  const rank = ({ kind }: T) =>
    definitionOf({ kind }).upgrade === "first" ? -1 : components.findIndex((each) => each.kind === kind);
  const leaderRank = ({ role }: T) => Number(role === "leader");
  return components.toSorted((a, b) =>
    Number(a.ready) - Number(b.ready) || rank(a) - rank(b) || leaderRank(a) - leaderRank(b)
  );
}

/**
 * A new supervisor knows no faults, so nothing would remove their nftables rules or resume their stopped containers.
 * Only a paused component is harmless, because `heal` finds it without the table.
 */
export function blocksUpgrade({ faults }: Pick<FaultTable, "faults">): boolean {
  return faults.some(({ verb, outages = [] }) =>
    verb !== "pause" || outages.some(({ scope }) => scope !== "component")
  );
}

/** Runs the checks and downloads that can fail without affecting the cluster. */
async function prepare({ spec, platform }: ReconfigureContext): Promise<void> {
  const { name } = spec;
  if (blocksUpgrade((await requestFaultChange(name, null, platform)).table)) {
    throw failedError(`Parts of cluster "${name}" have injected faults, so restarting components is unsafe`, {
      hint: `deno task cluster chaos heal --name ${name}`,
    });
  }
  if (isRootless(spec) && await findOnPath("nsenter") === null) {
    throw failedError("nsenter is not installed, and is needed to enter the rootless cluster's namespaces", {
      hint: "install util-linux, or stop and start the cluster",
    });
  }
  await requireWritable(dataDirectory(name));
  await fetchDependencies(await installProgram(name));
}

async function replaceSupervisor(
  { spec, platform, directory }: ReconfigureContext,
): Promise<readonly ComponentStatus[]> {
  const { components, supervisorPid } = await requireRunning(spec.name, platform);
  const inherited = await writeHandover(directory, components);
  const old = identifyProcess(supervisorPid);
  // Use SIGKILL, because a graceful shutdown would stop all components.
  if (old !== null) await killProcessOnly(old, exitTimeoutMs);
  // The old supervisor may have started a process after the handover was written.
  const orphans = (await recordedProcesses(directory)).filter(({ pid }) =>
    inherited.every(({ process }) => process.pid !== pid)
  );
  await terminateProcesses(orphans, exitTimeoutMs);
  await launchSupervisor(spec, platform, {
    beside: (inherited.find(({ status }) => status.ready) ?? inherited[0])?.process,
  });
  return components;
}

/**
 * Tells a federation's hub not to fail over until the result is disposed, because restarting the only apiserver can
 * exceed the hub's timeout. Errors are ignored, since the upgrade may be what repairs the API.
 */
async function announceMaintenance(
  { spec, client, platform, waitMs }: ReconfigureContext,
): Promise<AsyncDisposable> {
  const { namespace, name } = maintenanceLease;
  const lease: Lease = {
    metadata: { namespace, name },
    spec: {
      holderIdentity,
      leaseDurationSeconds: Math.ceil(waitMs / 1000),
      renewTime: formatMicroTime(platform.clock.now()),
    },
  };
  // Leave an administrator's own Lease alone, but take over one left by a killed upgrade.
  const ownsLease = !isWorkerOnly(spec) && await client.create(leases, lease)
    .catch(() => client.get<Lease>(leases, name, namespace))
    .then((stored) => stored.spec?.holderIdentity === holderIdentity, () => false);
  return {
    async [Symbol.asyncDispose]() {
      if (ownsLease) await client.delete(leases, name, namespace).catch(() => {});
    },
  };
}
