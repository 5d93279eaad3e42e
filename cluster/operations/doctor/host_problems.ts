/** Detects problems of the host's clock, address, disk, firewall, store and backups, for `status` and `doctor`. */
import { hasCondition } from "../../../api/conditions.ts";
import type { Lease, Node, PersistentVolume } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { leases, nodes, persistentVolumes, selfSubjectReviews } from "../../../api/resources.ts";
import { parseTime } from "../../../api/time.ts";
import { errorMessage } from "../../../base/errors.ts";
import { abortAfter, raceTimeout } from "../../../platform/async/mod.ts";
import type { ClockStep, Platform } from "../../../platform/mod.ts";
import { adminClient } from "../../host/access/mod.ts";
import { clusterPaths, dataDirectory, describeUnfinished, listUnfinished } from "../../directory/mod.ts";
import {
  backupProblem,
  createLiveControl,
  isPortForwarderRunning,
  readRestartMarks,
  runningClustersOf,
  storeAlarmProblems,
  type SupervisorStatus,
} from "../control/mod.ts";
import { isRestoreUnfinished } from "../lifecycle/mod.ts";
import { addressProblem } from "../machines/mod.ts";
import {
  type ClusterSpec,
  definitionOf,
  hasOtherMachines,
  isRootless,
  isWorkerOnly,
  topologyOf,
  workersOf,
} from "../../model/mod.ts";
import { findDamagedPkiFiles, findInvalidCertificate, readRotationStep } from "../../host/pki/mod.ts";
import { findSuspendedBackup, hasAbandonedWriters } from "../../host/supervisor/mod.ts";
import { networkProblems } from "./network_problems.ts";
import { lostVolumesProblem } from "./volume_problems.ts";
import { exists } from "../../system/mod.ts";

export interface HostProblem {
  readonly check:
    | "clock"
    | "address"
    | "disk"
    | "store"
    | "files"
    | "certificates"
    | "backups"
    | "firewall"
    | "machines"
    | "supervisor"
    | "creation"
    | "unfinished";
  readonly cause: string;
  readonly cure: string;
}

/** Kubelets detect a clock jump within 10 s, and then need a moment to reissue every token. */
const stepSettlesMs = 20_000;
/** This exceeds the maximum age of a Ready node's Lease. */
const skewMs = 90_000;
/** Below this much free space, the store may be unable to extend its log. */
const diskFullBytes = 16 * 1024 * 1024;
/** The kubelets report DiskPressure below this much free space by default. */
const diskPressureBytes = 1024 ** 3;
/** Below this many free inodes, components cannot replace files and pods cannot start. */
const diskFullInodes = 16;
/** The kubelets' default threshold, as a share of all inodes. */
const diskPressureInodes = 0.01;
const responseMs = 3_000;

/** @param status null if the cluster is not running @param options.probes whether to list the volumes and send packets between pods */
export async function hostProblems(
  spec: ClusterSpec,
  status: SupervisorStatus | null,
  platform: Platform,
  { probes = false } = {},
): Promise<HostProblem[]> {
  const addressIssue = addressProblem(spec);
  const found: (HostProblem | null)[] = [
    addressIssue && { check: "address", ...addressIssue },
    await diskProblem(spec, status !== null, platform),
  ];
  found.push(await processProblem(spec, status));
  if (status !== null && !status.isStopping) {
    found.push(stepProblem(status.clockStep));
    found.push(await certificateProblem(spec, platform).catch((error) => damagedPkiProblem(spec, error, platform)));
    for (const { cause, cure } of await storeAlarmProblems(spec, platform)) found.push({ check: "store", cause, cure });
    if (hasOtherMachines(spec) || spec.joined !== undefined) {
      const allReady = status.components.every(({ ready }) => ready);
      const problems = await raceTimeout(
        platform.timers,
        responseMs,
        skewProblems(spec, allReady, platform).catch(() => null),
        () => null,
      );
      found.push(...problems ?? [found.every((each) => each === null) ? await serverProblem(spec, platform) : null]);
    }
    // The probe writes files, and would only repeat what a lost address or a stopped component explains.
    const isServing = status.components.every((each) => each.ready || definitionOf(each).isOptional);
    if (probes && isServing && !found.some(Boolean)) found.push(...await networkProblems(spec, platform));
    // A worker's identity may not list PersistentVolumes.
    if (probes && spec.storeOnly !== true && !isWorkerOnly(spec)) found.push(await volumesProblem(spec, platform));
    const problem = isWorkerOnly(spec) ? null : await backupProblem(spec, platform.disk);
    found.push(problem && { check: "backups", ...problem });
  }
  found.push(creationProblem(spec), await rotationProblem(spec, platform), ...await unfinishedProblems(spec, platform));
  return found.filter((each) => each !== null);
}

/** Returns what the components' states do not show: a supervisor that has died, is stopping or is taking over, or a dead forwarder. */
export async function processProblem(spec: ClusterSpec, status: SupervisorStatus | null): Promise<HostProblem | null> {
  if (status === null) return supervisorProblem(spec);
  if (!status.isStopping) return await forwarderProblem(spec) ?? await adoptionProblem(spec, status);
  const cure = `deno task cluster start --name ${spec.name} waits for that, and starts it again`;
  return { check: "unfinished", cause: "The cluster is stopping", cure };
}

export async function unfinishedProblems(spec: ClusterSpec, { disk }: Pick<Platform, "disk">): Promise<HostProblem[]> {
  const { name, upgradingFrom, kubernetesVersion } = spec;
  const commands = await listUnfinished(dataDirectory(name), disk);
  if (hasAbandonedWriters(dataDirectory(name))) commands.push({ verb: "backup save", repetition: null });
  const problems = commands.map((command) => describeUnfinished(name, command));
  if (await isRestoreUnfinished(name, disk)) {
    const { cause, cure } = describeUnfinished(name, { verb: "backup restore", repetition: null });
    const replaced = `${dataDirectory(name)}/${clusterPaths.restore}`;
    problems.push({ cause, cure: `${cure}, and deletes the data that the restore has replaced, in ${replaced}` });
  }
  const backupPid = findSuspendedBackup(dataDirectory(name));
  if (backupPid !== null) {
    problems.push({
      cause: `The command "backup save" is suspended, and the containers that write to volumes are paused meanwhile`,
      cure: `resume it with fg, or end it with kill -KILL ${backupPid}`,
    });
  }
  if (upgradingFrom !== undefined) {
    const command = `deno task cluster upgrade --kubernetes-version ${kubernetesVersion} --name ${name}`;
    problems.push({
      cause:
        `The upgrade to Kubernetes ${kubernetesVersion} has not finished: some components may still run ${upgradingFrom}`,
      cure: `if it was interrupted, ${command} finishes it`,
    });
  }
  return problems.map((problem) => ({ check: "unfinished", ...problem }));
}

/** Reports nothing while the API does not respond, which other checks report. */
async function volumesProblem(spec: ClusterSpec, platform: Platform): Promise<HostProblem | null> {
  const list = async () => (await adminClient(spec, platform).list<PersistentVolume>(persistentVolumes)).items;
  return await lostVolumesProblem(
    spec,
    await raceTimeout(platform.timers, responseMs, list().catch(() => []), () => []),
  );
}

async function rotationProblem({ name }: ClusterSpec, { disk }: Platform): Promise<HostProblem | null> {
  if (!exists(`${dataDirectory(name)}/${clusterPaths.rotation}`)) return null;
  const command = `deno task cluster certificates rotate --name ${name}`;
  try {
    const step = await readRotationStep(dataDirectory(name), disk);
    if (step === null || step === "overlap") return null;
    // A record has the command's own flags, and is reported with the other unfinished commands.
    const records = await listUnfinished(dataDirectory(name), disk);
    if (records.some(({ verb }) => verb === "certificates rotate")) return null;
    const cure = `if that command was interrupted, ${command} finishes it`;
    return { check: "certificates", cause: "The replacement of the cluster's keys has not finished", cure };
  } catch (error) {
    return { check: "certificates", cause: errorMessage(error), cure: `delete it, and run ${command}` };
  }
}

function creationProblem({ name, joined }: ClusterSpec): HostProblem | null {
  if (!exists(`${dataDirectory(name)}/${clusterPaths.creation}`)) return null;
  return {
    check: "creation",
    cause: `${joined === undefined ? "The cluster's creation" : "This machine's join"} has not finished`,
    cure: `if that command was interrupted, deno task cluster start --name ${name} finishes it, ` +
      `and down --name ${name} undoes it`,
  };
}

/** Reports processes without a supervisor. It finds them by their environment, as the pid files may be deleted. */
function supervisorProblem({ name }: ClusterSpec): HostProblem | null {
  if (runningClustersOf(name).own.length === 0) return null;
  return {
    check: "supervisor",
    cause:
      `Processes of the cluster still run, but its supervisor has ended or cannot be reached at ${clusterPaths.control}`,
    cure: `deno task cluster start --name ${name}`,
  };
}

/** The components of a dead supervisor that are of another version do not report to the new one until `start` restarts them. */
async function adoptionProblem({ name }: ClusterSpec, { components }: SupervisorStatus): Promise<HostProblem | null> {
  const silent = components.filter(({ inherited, ready }) => inherited && !ready);
  const marks = silent.length === 0 ? null : await readRestartMarks(createLiveControl(name)).catch(() => null);
  if (!silent.some((each) => marks?.includes(each.name))) return null;
  return { check: "unfinished", ...describeUnfinished(name, { verb: "start", repetition: null }) };
}

/** A rootless cluster's components are ready in their own network, whether or not anything forwards to them. */
async function forwarderProblem(spec: ClusterSpec): Promise<HostProblem | null> {
  if (!isRootless(spec) || await isPortForwarderRunning(spec.name)) return null;
  return {
    check: "address",
    cause: "The process that forwards the API's port and the mapped ports to this rootless cluster has ended",
    cure: `deno task cluster start --name ${spec.name}`,
  };
}

async function diskProblem(spec: ClusterSpec, isRunning: boolean, platform: Platform): Promise<HostProblem | null> {
  const directory = dataDirectory(spec.name);
  const { freeBytes, freeFiles, totalFiles } = await platform.disk.space(directory);
  // A file system that allocates inodes on demand reports a total of 0.
  const hasNoInodes = totalFiles > 0 && freeFiles < diskFullInodes;
  const lacksInodes = hasNoInodes || freeFiles < totalFiles * diskPressureInodes;
  const mayBeShort = isRunning && (freeBytes < diskPressureBytes || lacksInodes || spec.evictionHard !== undefined);
  const isFull = freeBytes < diskFullBytes || hasNoInodes;
  if (!isFull && !(mayBeShort && await hasDiskPressure(spec, platform))) return null;
  const [free, remedy] = lacksInodes && freeBytes >= diskFullBytes
    ? [`${freeFiles} inodes are free`, "delete files there"]
    : [`${Math.floor(freeBytes / 1024 / 1024)} MB are free`, "free some space there"];
  const next = isRunning ? "the cluster then goes on by itself" : `then deno task cluster start --name ${spec.name}`;
  return {
    check: "disk",
    cause: isFull
      ? `The disk of ${directory} is full (${free}), so writes fail`
      : `The disk of ${directory} is nearly full (${free}), so nodes have DiskPressure and take no pods`,
    cure: `${remedy}, for example with deno task cluster image rm; ${next}`,
  };
}

/** All workers of a machine share one disk. */
async function hasDiskPressure(spec: ClusterSpec, platform: Platform): Promise<boolean> {
  const [worker] = workersOf(spec);
  if (worker === undefined) return false;
  const nodeRequest = adminClient(spec, platform).get<Node>(nodes, worker.node)
    .then((node) => hasCondition(node, "DiskPressure"), () => false);
  return await raceTimeout(platform.timers, responseMs, nodeRequest, () => false);
}

function stepProblem(step: ClockStep | null | undefined): HostProblem | null {
  if (!step || step.agoMs >= stepSettlesMs) return null;
  const direction = step.byMs < 0 ? "set back" : "set forward, or the machine was suspended,";
  return {
    check: "clock",
    cause: `The clock was ${direction} by ${durationText(step.byMs)} a moment ago: pods' tokens are being issued again`,
    cure: `wait ${Math.ceil((stepSettlesMs - step.agoMs) / 1000)} s`,
  };
}

async function certificateProblem(spec: ClusterSpec, { clock }: Platform): Promise<HostProblem | null> {
  const file = await findInvalidCertificate(`${dataDirectory(spec.name)}/${clusterPaths.pki}`, clock.now());
  if (file === null) return null;
  const fallbackHint = isWorkerOnly(spec)
    ? "if it is right, leave and join again"
    : "the cluster renews its own within a minute";
  return {
    check: "certificates",
    cause: `${clusterPaths.pki}/${file} is not valid at ${new Date(clock.now()).toISOString()}, this machine's time`,
    cure: `check the clock; ${fallbackHint}`,
  };
}

/** Names the files behind a failure to read the certificates. @throws `error` if none is damaged */
async function damagedPkiProblem({ name }: ClusterSpec, error: unknown, { disk }: Platform): Promise<HostProblem> {
  const damaged = await findDamagedPkiFiles(name, disk);
  if (damaged.length === 0) throw error;
  return {
    check: "certificates",
    cause: `These files are unreadable or damaged: ${damaged.join(", ")}`,
    cure: `check their owner and mode, put copies back, or deno task cluster backup restore --name ${name} FILE`,
  };
}

/** Detects clock skew between machines. @param allReady whether all components run, so an old Lease implies skew */
async function skewProblems(spec: ClusterSpec, allReady: boolean, platform: Platform): Promise<HostProblem[]> {
  const client = adminClient(spec, platform);
  const skewOf = (whose: string, time: string | undefined): HostProblem[] => {
    const aheadMs = (parseTime(time ?? "") ?? NaN) - platform.clock.now();
    if (!(Math.abs(aheadMs) > skewMs)) return [];
    const cause = `The clock of ${whose} is ${durationText(aheadMs)} ${
      aheadMs > 0 ? "ahead of" : "behind"
    } this machine's`;
    return [{ check: "clock", cause, cure: "on the machine whose time is wrong: timedatectl set-ntp true" }];
  };
  if (isWorkerOnly(spec)) {
    const { metadata } = await client.create<KubeObject>(selfSubjectReviews, { metadata: {} });
    return skewOf("the control plane", metadata?.creationTimestamp);
  }
  const [{ items: all }, { items: beats }] = await Promise.all([
    client.list<Node>(nodes),
    client.list<Lease>(leases, { namespace: "kube-node-lease" }),
  ]);
  const ready = new Set(all.filter((node) => allReady && hasCondition(node, "Ready")).map((it) => it.metadata?.name));
  return beats.filter(({ metadata }) => ready.has(metadata?.name) && !/^hollow-\d+$/.test(metadata?.name ?? ""))
    .flatMap(({ metadata, spec }) => skewOf(`node ${metadata?.name}`, spec?.renewTime));
}

/** Explains an unresponsive API by the other control-plane machines that are unreachable, if there are any. */
async function serverProblem(spec: ClusterSpec, { network, timers }: Platform): Promise<HostProblem | null> {
  const others = topologyOf(spec).machines.slice(0, -1);
  const isReached = await Promise.all(others.map(async ({ address, apiPort }) => {
    using expiry = abortAfter(timers, responseMs);
    const connection = await network.streams.dial(`tcp:${address}:${apiPort}`, { signal: expiry.signal })
      .catch(() => null);
    connection?.close();
    return connection !== null;
  }));
  const unreachableMachines = others.filter((_, i) => !isReached[i]);
  if (unreachableMachines.length === 0) return null;
  const moves = unreachableMachines.map(({ name }) => `${name}=ADDRESS`).join(" ");
  return {
    check: "address",
    cause: `The API does not respond, and nothing answers at ${
      unreachableMachines.map((it) => `${it.address} (${it.name})`).join(", ")
    }`,
    cure:
      `start what is off there; after a change of address: deno task cluster machine address ${moves} --name ${spec.name}`,
  };
}

function durationText(ms: number): string {
  const seconds = Math.abs(ms) / 1000;
  const [size, unit] = ([[86_400, "days"], [3_600, "hours"], [60, "minutes"]] as const)
    .find(([size]) => seconds >= 1.99 * size) ?? [1, "seconds"];
  return `${Math.round(seconds / size)} ${unit}`;
}
