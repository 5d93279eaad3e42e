import { poll } from "../../../platform/async/mod.ts";
import type { ClusterNetwork } from "../../../containers/mod.ts";
import type { Platform, ProcessId } from "../../../platform/mod.ts";
import {
  changeSpec,
  clusterPaths,
  dataDirectory,
  denoRunCommand,
  EntryFileResolver,
  installProgram,
  readSpec,
  removeProgram,
  removeRevisionLeftovers,
  requireSpec,
  requireWritable,
} from "../../directory/mod.ts";
import {
  type ComponentStatus,
  type ControlRequest,
  type ControlResponse,
  sendControlRequest,
  withSocketPath,
  withWorkingDirectory,
} from "../../host/supervisor/mod.ts";
import {
  asProcessId,
  CliError,
  type Command,
  DeadlineError,
  exists,
  failedError,
  identifyProcess,
  listDirectory,
  notReadyError,
  parseObjectOrEmpty,
  parseProcess,
  readRunningProcess,
  readTextIfPresent,
  recordProcess,
  scaledTimeout,
  spawnDetached,
  terminateProcesses,
  waitForExit,
  withDeadline,
} from "../../system/mod.ts";
import { issueMissingCertificates } from "../../host/pki/mod.ts";
import { emptyDirectory, markRemoved, removeDirectory, removeTree } from "./claim.ts";
import {
  type ClusterSpec,
  engineFlags,
  hasOwnPodNetwork,
  isRootless,
  processesOf,
  runtimeOf,
} from "../../model/mod.ts";
import {
  asFaultTable,
  delaysPackets,
  type Fault,
  type FaultChange,
  noFaults,
  powerLossesOf,
  type PublishResult,
} from "../../host/faults/mod.ts";
import { cliPlatform } from "../../host/access/mod.ts";
import {
  findIdMappings,
  inOwnNetwork,
  inUserNamespace,
  startUserNetworking,
  wrapInNamespacesOf,
  wrapInRestartLoop,
} from "../../host/rootless/mod.ts";
import { supervisorCgroupWrapper, wrapInSystemdScope } from "../../host/runtime/mod.ts";
import { readProcessTable, removeRuntimeState, stopLeftoverContainers } from "./cleanup.ts";
import { markerEnvironment } from "./cluster_mark.ts";
import { currentDirectoryOf, hasOnlyLeftoverFiles, runningClustersOf, wasStartedIn } from "./displaced.ts";
import { clusterNetworkOf, disconnectPods, releaseSlice, removeFirewallRules } from "../../host/network/mod.ts";
import type { ClusterControl } from "./cluster_control.ts";

/** Starts, queries and stops a cluster's processes from outside. The CLI and the SDK share this. */

const stopGraceMs = 6_000;
/** A dead supervisor is detected immediately, so this timeout applies only to a slow one. */
const supervisorStartMs = 60_000;
const responseMs = 10_000;
/** An upper bound on waiting for standbys. The supervisor's own deadline is normally shorter. */
const standbysMs = 120_000;
/** The timeout for requests that stop processes, each of which may use its whole grace period. */
const slowResponseMs = 60_000;
/** The timeout for a loss of power, in which one node after another ends its processes and rolls its volumes back. */
const powerLossMs = 600_000;
/** The timeout for each cleanup step that depends on another program or the kernel. */
const cleanUpMs = 30_000;
const maxKillRounds = 5;

export type SupervisorStatus = ControlResponse & { op: "status" };

function responseTimeoutOf(request: ControlRequest): number {
  if (request.op !== "faults") return request.op === "status" ? responseMs : slowResponseMs;
  if (request.change === null) return responseMs;
  const faults = request.change.kind === "add" ? request.change.faults ?? [] : [];
  return powerLossesOf({ ...noFaults, faults }).length > 0 ? powerLossMs : slowResponseMs;
}

/** Sends a request to the supervisor. Returns null if none is running. @throws DeadlineError if it does not respond */
async function callSupervisor(
  name: string,
  request: ControlRequest,
  platform: Platform,
): Promise<ControlResponse | null> {
  const ms = scaledTimeout(responseTimeoutOf(request)) +
    (request.op === "shutdown" ? request.podGraceMs ?? 0 : 0);
  const expiry = new AbortController();
  const timer = platform.timers.schedule(ms, () => {
    const hint = `--wait gives more time; deno task cluster stop --name ${name} ends it, and start resumes the cluster`;
    expiry.abort(new DeadlineError(`the supervisor of cluster "${name}", which does not answer`, ms, hint));
  });
  try {
    const call = (path: string) => sendControlRequest(platform.network, `unix:${path}`, request, expiry.signal);
    return await withSocketPath(name, clusterPaths.control, call);
  } finally {
    timer.cancel();
  }
}

/**
 * Returns the components' statuses, or null if no supervisor is running.
 * @param options.whileReady long-polls briefly until the ready count differs from this
 * @throws DeadlineError if the supervisor does not respond
 */
export async function queryStatus(
  name: string,
  platform: Platform,
  options: { readonly whileReady?: number } = {},
): Promise<SupervisorStatus | null> {
  const response = await callSupervisor(name, { op: "status", ...options }, platform);
  return response?.op === "status" ? response : null;
}

/** Like {@linkcode queryStatus}, but first waits a limited time for the standbys that `up` deferred. */
export async function queryStatusAfterStandbys(name: string, platform: Platform): Promise<SupervisorStatus | null> {
  let status: SupervisorStatus | null = null;
  await poll(platform, { timeoutMs: standbysMs, intervalMs: 50 }, async () => {
    status = await queryStatus(name, platform);
    return !status?.components.some(({ imminent }) => imminent);
  });
  return status;
}

/** A null `change` only reads the faults. It waits for acknowledgement. @throws CliError if no supervisor responds */
export async function requestFaultChange(
  name: string,
  change: FaultChange | null,
  platform: Platform,
): Promise<PublishResult & { readonly isOfEarlierRelease: boolean }> {
  if (change?.kind === "add") await requireFaultsKnown(name, change.faults ?? [], platform);
  const response = await callSupervisor(name, { op: "faults", change }, platform);
  if (response?.op !== "faults") throw controlError(name, response);
  const { table, silent, appliedAtMs } = response;
  return { table: asFaultTable(table) ?? noFaults, silent, appliedAtMs, isOfEarlierRelease: !("faults" in table) };
}

/** An earlier release would accept these faults, and then not carry them out. */
async function requireFaultsKnown(name: string, faults: readonly Fault[], platform: Platform): Promise<void> {
  const hasShutdown = faults.some(({ verb }) => verb === "shutdown");
  const needsRelay = faults.some(delaysPackets) && hasOwnPodNetwork(await requireSpec(name, platform.disk));
  const status = hasShutdown || needsRelay ? await queryStatus(name, platform) : null;
  if (status === null) return;
  const hasEarlierKubelet = status.components.some(({ kind, inherited }) =>
    inherited && ["kubelet", "hollow-nodes", "all-in-one"].includes(kind)
  );
  if (status.hasShutdowns && !(hasShutdown && hasEarlierKubelet)) return;
  throw notReadyError(`Cluster "${name}" runs an earlier release, which does not have this fault`, {
    hint: `deno task cluster upgrade --all --name ${name}`,
  });
}

/** Returns the components' statuses. @throws CliError if no supervisor responds */
export async function requireRunning(name: string, platform: Platform): Promise<SupervisorStatus> {
  const status = await queryStatusAfterStandbys(name, platform);
  if (status === null) throw controlError(name, null);
  return status;
}

export function createLiveControl(name: string, platform = cliPlatform()): ClusterControl {
  const directory = dataDirectory(name);
  async function sendCommand(request: ControlRequest): Promise<void> {
    const response = await callSupervisor(name, request, platform);
    if (response?.op !== "done") throw controlError(name, response);
  }
  return {
    platform,
    directory,
    readSpec: () => requireSpec(name, platform.disk),
    changeSpec: (change) => changeSpec(directory, change, platform),
    issueCertificates: issueMissingCertificates,
    processesOf,
    status: () => requireRunning(name, platform),
    faults: async () => (await requestFaultChange(name, null, platform)).table,
    reload: () => sendCommand({ op: "reload" }),
    replace: (component) => sendCommand({ op: "replace", name: component }),
    inDirectory: (work) => withWorkingDirectory(directory, work),
  };
}

function controlError(name: string, response: ControlResponse | null): CliError {
  if (response?.op === "refused") return notReadyError(response.reason);
  return notReadyError(`Cluster "${name}" does not run`, { hint: `deno task cluster start --name ${name}` });
}

/** Waits until the detached supervisor responds. @param options.beside a process whose rootless namespaces to join */
export async function launchSupervisor(
  spec: ClusterSpec,
  platform: Platform,
  { beside, defersStandbys }: {
    readonly beside?: ProcessId | undefined;
    readonly defersStandbys?: boolean | undefined;
  } = {},
): Promise<void> {
  const { name } = spec;
  const directory = dataDirectory(name);
  await requireWritable(directory);
  await platform.disk.mkdir(`${directory}/${clusterPaths.run}`);
  await platform.disk.mkdir(`${directory}/${clusterPaths.logs}`);
  if (isRootless(spec)) await launchPortForwarder(spec, platform);
  const ids = isRootless(spec) ? (await findIdMappings()).ids : null;
  const inNamespaces = (command: Command) =>
    beside === undefined ? inOwnNetwork(command, ids) : wrapInNamespacesOf(command, beside.pid);
  const inCgroup = await supervisorCgroupWrapper(spec, beside !== undefined);
  await launch({
    spec,
    what: "supervisor",
    flags: defersStandbys ? ["--defer-standbys"] : [],
    wrap: (command) => inCgroup(isRootless(spec) ? inNamespaces(command) : command),
    isThere: async () => await queryStatus(name, platform) !== null,
  }, platform);
  if (!isRootless(spec)) return;
  // pasta and slirp4netns attach by the supervisor's PID, so they must restart along with it.
  await stopRecordedProcesses(name, [clusterPaths.userNetworkingPid]);
  await launchUserNetworking(spec, platform);
}

/** Starts a rootless cluster's user-mode network stack for its supervisor, unless one runs already. */
export async function launchUserNetworking(spec: ClusterSpec, { disk }: Platform): Promise<void> {
  const { name } = spec;
  const supervisor = parseProcess(
    await readTextIfPresent(`${dataDirectory(name)}/${clusterPaths.supervisorPid}`, disk),
  );
  if (supervisor === null || await isRecordedRunning(name, clusterPaths.userNetworkingPid)) return;
  await startUserNetworking(name, supervisor.pid, await markerEnvironment(spec, disk));
}

export async function stopRecordedProcesses(name: string, files: readonly string[]): Promise<void> {
  const found = await Promise.all(files.map((file) => readRunningProcess(`${dataDirectory(name)}/${file}`)));
  await terminateProcesses(found.filter((each) => each !== null), scaledTimeout(stopGraceMs));
}

async function isRecordedRunning(name: string, file: string): Promise<boolean> {
  return await readRunningProcess(`${dataDirectory(name)}/${file}`) !== null;
}

/** Returns whether a rootless cluster's port forwarder runs, or the shell that restarts it. */
export async function isPortForwarderRunning(name: string): Promise<boolean> {
  return await isRecordedRunning(name, clusterPaths.forwarderRespawnPid) ||
    await isRecordedRunning(name, clusterPaths.forwarderPid);
}

/** Starts a rootless cluster's port forwarder, unless it runs already. It is restarted whenever it exits. */
export async function launchPortForwarder(spec: ClusterSpec, platform: Platform): Promise<void> {
  const { name } = spec;
  const directory = dataDirectory(name);
  if (await isPortForwarderRunning(name)) return;
  const { ids } = await findIdMappings();
  await launch({
    spec,
    what: "gate",
    wrap: (command) => wrapInSystemdScope(name, "gate", wrapInRestartLoop(inUserNamespace(command, ids))),
    // Without its record, an interrupted command's shell would run beside the one of its repetition.
    onSpawned: (shell) => recordProcess(`${directory}/${clusterPaths.forwarderRespawnPid}`, shell),
    isThere: () => isRecordedRunning(name, clusterPaths.forwarderPid),
  }, platform);
}

interface Launch {
  readonly spec: ClusterSpec;
  /** The process to start, which also names its file in `entry/` and its log. */
  readonly what: "supervisor" | "gate";
  readonly flags?: readonly string[];
  readonly wrap: (command: Command) => Command | Promise<Command>;
  /** Receives the process, or the respawn shell that wraps it, before it has started up. */
  readonly onSpawned?: (process: ProcessId | null) => Promise<void>;
  readonly isThere: () => Promise<boolean>;
}

/** Starts a detached process, and waits until it is there. */
async function launch({ spec, what, flags = [], wrap, onSpawned, isThere }: Launch, platform: Platform): Promise<void> {
  const { name } = spec;
  const directory = dataDirectory(name);
  const program = await installProgram(name);
  const log = `${directory}/${clusterPaths.logs}/${what}.log`;
  using entries = new EntryFileResolver(program);
  const command = await wrap(denoRunCommand(program, [engineFlags], entries.of(what), directory, ...flags));
  const child = spawnDetached(command, log, { env: await markerEnvironment(spec, platform.disk) });
  child.unref();
  await onSpawned?.(identifyProcess(child.pid));
  const options = { timeoutMs: scaledTimeout(supervisorStartMs), intervalMs: 10 };
  const outcome = await poll(
    platform,
    options,
    async () => await isThere() ? "started" : identifyProcess(child.pid) === null && "ended",
  );
  if (outcome !== "started") throw failedError(`The ${what} did not start`, { hint: `see ${log}` });
}

/**
 * Works even if the supervisor was killed, or the directory deleted or moved. Idempotent.
 * @param podGraceMs the time in which the kubelets stop their pods, with hooks and grace periods
 * @param containerGraceMs the time between SIGTERM and SIGKILL for the containers that are left then
 */
export async function stopProcesses(
  name: string,
  platform: Platform,
  containerGraceMs = 0,
  podGraceMs = 0,
): Promise<void> {
  const directory = dataDirectory(name);
  const { own, original } = runningClustersOf(name);
  // In a copied directory, the pid files, cgroups and addresses belong to the original cluster.
  if (original !== null) return;
  if (own.length === 0 && !(await platform.disk.stat(directory).catch(() => null))?.isDirectory) return;
  const movedTo = own.flatMap((each) => currentDirectoryOf(each) ?? []);
  // Ask for the status first, because its shorter timeout detects a hung supervisor sooner.
  const answered = await queryStatus(name, platform)
    .then((status) => status && callSupervisor(name, { op: "shutdown", podGraceMs }, platform))
    .catch(() => null);
  const supervisor = parseProcess(await readTextIfPresent(`${directory}/${clusterPaths.supervisorPid}`, platform.disk));
  if (supervisor !== null) {
    // If it responded, it exits by itself. Signals are needed only if it hangs or missed the request.
    if (answered !== null) await waitForExit([supervisor], scaledTimeout(stopGraceMs));
    await terminateProcesses([supervisor], scaledTimeout(stopGraceMs));
  }
  await terminateProcesses(await recordedProcesses(directory), scaledTimeout(stopGraceMs));
  await stopRecordedProcesses(name, [
    clusterPaths.forwarderRespawnPid,
    clusterPaths.forwarderPid,
    clusterPaths.userNetworkingPid,
  ]);
  await endMarkedProcesses(name);
  const spec = await readSpec(name, platform.disk).catch(() => null) ?? own[0]?.spec ?? null;
  if (spec !== null) {
    await withDeadline("CNI plug-ins", cleanUpMs, disconnectPods(spec, directory, platform)).catch((error) => {
      platform.log.error("CNI plug-ins failed to clean up pod networks", { error: String(error) });
    });
  }
  const isPlain = spec !== null && runtimeOf(spec).images === "built-in";
  const startedIn = own.map((each) => each.directory);
  await stopLeftoverContainers(name, { graceMs: containerGraceMs, isPlain }, startedIn);
  if (spec !== null) {
    await cleanUp("cgroups and mounts", removeRuntimeState(spec, [...startedIn, ...movedTo], platform), platform);
  }
  await cleanUp("the pod network", (await networkOf(spec, platform))?.tearDown(), platform);
  for (const each of own) {
    // The components may have recreated parts of the directory at its old path. Keep it if it has volumes, which may
    // hold data written since the move.
    const isDisposable = await hasOnlyLeftoverFiles(each.directory, platform.disk) &&
      !exists(`${each.directory}/${clusterPaths.volumes}`);
    if (!wasStartedIn(each, directory) && isDisposable) await removeTree(each.directory, platform);
  }
  const { state, staleComponents, supervisorPid, forwarderRespawnPid, forwarderPid, userNetworkingPid } = clusterPaths;
  for (const entry of [state, staleComponents, supervisorPid, forwarderRespawnPid, forwarderPid, userNetworkingPid]) {
    await platform.disk.remove(`${directory}/${entry}`).catch(() => {});
  }
  await removeSockets(`${directory}/${clusterPaths.run}`, platform);
  await removeProgram(name);
}

/** Stops the processes that have no pid file, except containers, which `stopLeftoverContainers` stops gracefully. */
async function endMarkedProcesses(name: string): Promise<void> {
  // Repeat, because a supervisor or shell may spawn a process just before it exits.
  for (let round = 0; round < maxKillRounds; round++) {
    const { own } = runningClustersOf(name);
    if (own.length === 0) return;
    const { marked: containers } = readProcessTable(name, own.map((each) => each.directory));
    const processes = own.flatMap((each) => each.processes).filter(({ pid }) => !containers.has(pid));
    if (processes.length === 0) return;
    await terminateProcesses(processes, scaledTimeout(stopGraceMs));
  }
}

/** Runs a cleanup step with a timeout, so that a hang is logged and does not block `stop` or `down`. */
async function cleanUp(what: string, step: Promise<void> | undefined, { log }: Platform): Promise<void> {
  await withDeadline(`the removal of ${what}`, cleanUpMs, Promise.resolve(step)).catch((error) => {
    if (!(error instanceof DeadlineError)) throw error;
    log.error(error.message);
  });
}

/** Returns the processes that a supervisor has started, whether they are alive or not. */
export async function recordedProcesses(directory: string): Promise<ProcessId[]> {
  const { components } = parseObjectOrEmpty(await readTextIfPresent(`${directory}/${clusterPaths.state}`));
  return Array.isArray(components) ? components.flatMap((each) => asProcessId(each) ?? []) : [];
}

async function removeSockets(directory: string, platform: Platform): Promise<void> {
  for (const name of await listDirectory(directory, platform.disk) ?? []) {
    if (name.endsWith(".sock")) await platform.disk.remove(`${directory}/${name}`).catch(() => {});
  }
}

/** Returns the host's pod network, or null for a loopback-only, rootless or incompletely created cluster. */
async function networkOf(spec: ClusterSpec | null, platform: Platform): Promise<ClusterNetwork | null> {
  return spec === null || isRootless(spec)
    ? null
    : await clusterNetworkOf(spec, `${dataDirectory(spec.name)}/${clusterPaths.network}`, platform);
}

/** Removes the firewall rules, and the routes that keep a stopped cluster's traffic on this machine. Idempotent. */
export async function removeRoutes(name: string, platform: Platform): Promise<void> {
  if (runningClustersOf(name).original !== null) return;
  const spec = await readSpec(name, platform.disk).catch(() => null);
  await cleanUp("the route to pods", (await networkOf(spec, platform))?.removeUnreachableRoutes(), platform);
  if (spec !== null) await cleanUp("the firewall's rules", removeFirewallRules(spec, platform), platform);
}

/** Removes the cluster's files and frees its addresses. Its processes must have exited. Idempotent. */
export async function removeData(name: string, platform: Platform): Promise<void> {
  await removeRoutes(name, platform);
  await markRemoved(name, platform.disk);
  // The files go first, because a full disk would have no room for the new registry of addresses.
  await emptyDirectory(dataDirectory(name), platform);
  await releaseSlice(name);
  await removeDirectory(name, platform);
  await cleanUp("the temporary files of a killed restore", removeRevisionLeftovers(platform.disk), platform);
}

/** Returns the log tails of the components that are not ready, for an error message. */
export async function failureDetails(spec: ClusterSpec, components: readonly ComponentStatus[]): Promise<string[]> {
  const lines: string[] = [];
  const expectedNames = new Set(processesOf(spec).map((plan) => plan.name));
  for (const component of components) {
    if (component.ready || !expectedNames.has(component.name)) continue;
    const text = await readTextIfPresent(`${dataDirectory(spec.name)}/${clusterPaths.logs}/${component.name}.log`) ??
      "";
    lines.push(`--- ${component.name} (${component.state}, ${component.restarts} restarts)`);
    lines.push(...text.trimEnd().split("\n").slice(-20));
    if (lines.length > 60) break;
  }
  return lines;
}
