import { errorMessage } from "../../../base/errors.ts";
import { poll, raceTimeout } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { applyAddOns } from "../../host/addons/mod.ts";
import { adminClient } from "../../host/access/mod.ts";
import { finishDataSwap, removeRestoreLeftovers } from "./exchange.ts";
import { applyBootstrap } from "./bootstrap.ts";
import { CliError, exitCode, type FileLock, isDiskFull, notReadyError, scaleDeadlines } from "../../system/mod.ts";
import {
  adoptOrphans,
  applySpec,
  claimDirectory,
  createLiveControl,
  currentDirectoryOf,
  directoryProblemOf,
  fetchDependencies,
  findOrphans,
  hostWarnings,
  launchPortForwarder,
  launchSupervisor,
  launchUserNetworking,
  queryStatus,
  removeData,
  removeRoutes,
  requireContainerSupport,
  requireDirectoryInPlace,
  restoreSpecFromMarker,
  runningClustersOf,
  stopProcesses,
  withNodeLeasesRenewed,
} from "../control/mod.ts";
import {
  type BootstrapConfig,
  changeSpec,
  checkClusterName,
  clusterPaths,
  commandInThisHome,
  dataDirectory,
  departures,
  describeUnfinished,
  directoryState,
  ensureHome,
  foreignDirectoryError,
  forgetUnfinished,
  type HostResourceClaims,
  installProgram,
  listUnfinished,
  lockLifecycle,
  readCreationProgress,
  readSpec,
  requireKnownFields,
  requireSpec,
  requireUnusedName,
  writeCreationProgress,
} from "../../directory/mod.ts";
import { withPodFacingEndpoints } from "./advertised_addresses.ts";
import { confirmMembership, refreshMembershipBeforeStart, requireMembership } from "./membership.ts";
import { publishWellKnownObjects, removePlaceholderPods } from "./well_known_objects.ts";
import { removeKubeconfig, requireMergeable, writeKubeconfig } from "../../host/kubeconfig/mod.ts";
import {
  balancerUrl,
  type ClusterSpec,
  components,
  isPortable,
  isRootless,
  isWorkerOnly,
  otherMachines,
  processesOf,
} from "../../model/mod.ts";
import {
  allowPodTraffic,
  applyPortMappings,
  type FirewallProblem,
  reservePortBlock,
  reserveSlice,
  unavailableMappings,
  withFreePort,
} from "../../host/network/mod.ts";
import { requirePodTraffic } from "./pod_traffic.ts";
import { provisionCluster, type UpRequest } from "./provision.ts";
import {
  issueMissingCertificates,
  reissueEmptyCertificates,
  renewCertificates,
  requireIntactPki,
  rollRotationForward,
} from "../../host/pki/mod.ts";
import { resumeAbandonedWriters } from "../../host/supervisor/mod.ts";
import type { JoinRequest } from "../machines/mod.ts";
import { type BringUpOptions, type PlatformWithClient, waitReady, waitReadyOrAlarmed } from "./wait_ready.ts";

export interface CreateOptions extends BringUpOptions {
  readonly retain: boolean;
  /** Called once the cluster's directory is claimed. `undo` removes only what this call created. */
  readonly onClaimed?: (undo: () => Promise<void>) => void;
  /** Writes initial data into the new cluster's directory before any process starts. */
  readonly seed?: (spec: ClusterSpec) => Promise<void>;
  readonly bootstrap?: BootstrapConfig;
}

/** `stop`, `down` and a rollback wait this long for other work, and then go ahead: work that hangs must not block them. */
const takeOverMs = 10_000;
/** The grace period between SIGTERM and SIGKILL for the containers that no kubelet has stopped. */
export const containerGraceMs = 3_000;

/**
 * Creates and starts a cluster, and resolves when every node is Ready. A failed cluster is removed unless `retain` is
 * set. `mergeKubeconfig` also makes it the user's current context.
 */
export async function createCluster(
  request: UpRequest,
  options: CreateOptions & { readonly mergeKubeconfig: boolean },
  platform: Platform,
): Promise<ClusterSpec> {
  if (options.mergeKubeconfig) await requireMergeable(checkClusterName(request.name), null, request.kindName);
  const report = (line: string) => options.onProgress({ kind: "log", line });
  return await create(
    request.name,
    (claims) => provisionCluster(request, claims, { ...platform, report }),
    options,
    platform,
  );
}

/** Adds this machine to a cluster that was created on another; resolves when its Node is Ready. */
export async function joinCluster(
  request: JoinRequest,
  options: CreateOptions,
  platform: Platform,
): Promise<ClusterSpec> {
  // This comes first, because the Node of an interrupted join would make the name look taken by another machine.
  await requireUnusedName(checkClusterName(request.name), platform.disk);
  // Imported lazily, like all multi-machine code.
  const { provisionJoiningMachine } = await import("../machines/mod.ts");
  const mergeKubeconfig = request.certificateKey !== undefined;
  if (mergeKubeconfig) await requireMergeable(checkClusterName(request.name), null);
  const prepare = (claims: HostResourceClaims) =>
    provisionJoiningMachine(request, claims, options.waitMs, createLiveControl(request.name, platform));
  return await create(request.name, prepare, { ...options, mergeKubeconfig }, platform);
}

async function create(
  name: string,
  prepare: (claims: HostResourceClaims) => Promise<ClusterSpec>,
  options: CreateOptions & { readonly mergeKubeconfig: boolean },
  platform: Platform,
): Promise<ClusterSpec> {
  const startedAt = platform.clock.monotonic();
  scaleDeadlines(options.waitMs);
  requireDirectoryInPlace(checkClusterName(name));
  using resources = new DisposableStack();
  let lock: FileLock | undefined;
  let rollbackPromise: Promise<void> | undefined;
  let firewall: Promise<FirewallProblem | null> | undefined;
  let currentStep: Promise<unknown> = Promise.resolve();
  function requireUninterrupted(): void {
    if (rollbackPromise !== undefined) throw new CliError(exitCode.interrupted, "Interrupted");
  }
  /**
   * Runs a step that makes files or processes. Ctrl-C can start the rollback at any time. That lets no further step begin,
   * and waits at most `takeOverMs` for the current one, which may hang.
   */
  function step<T>(work: () => Promise<T>): Promise<T> {
    requireUninterrupted();
    const result = work();
    currentStep = result.catch(() => {});
    return result;
  }
  const undo = () =>
    rollbackPromise ??= (async () => {
      await raceTimeout(platform.timers, takeOverMs, currentStep, () => {});
      await firewall?.catch(() => {}); // It would add links and rules after their removal.
      if (await lock?.isCurrent()) await removeClusterLocked(name, platform);
    })();
  async function directory(): Promise<string> {
    await requireUnusedName(name, platform.disk);
    await ensureHome();
    const cleanUp = () => stopProcesses(name, platform).then(() => removeRoutes(name, platform));
    lock = resources.use(await claimDirectory(name, cleanUp, platform));
    options.onClaimed?.(undo);
    return dataDirectory(name);
  }
  const { nodes = [], objects = [] } = options.bootstrap ?? {};
  // Nodes are labelled before the add-ons' pods start and slow every request. Taints would keep those pods out.
  const hasTaints = nodes.some(({ taints }) => taints.length > 0);
  let spec: ClusterSpec;
  let withClient: PlatformWithClient;
  try {
    spec = await step(() => prepare({ directory, hold: (reservation) => resources.use(reservation) }));
    await step(async () => await options.seed?.(spec));
    await step(() => writeCreationProgress(name, { step: "start", nodes, objects }, platform.disk));
    await step(() => prepareProgram(name, options, platform));
    await step(() => launchSupervisor(spec, platform, options));
    firewall = step(() => allowPodTraffic(spec, platform));
    withClient = { ...platform, client: adminClient(spec, platform) };
    const ready = waitReady(spec, startedAt, options, withClient);
    await requirePodTraffic(spec, { ...options, firewall, ready, startedAt, isNew: true }, platform);
    await Promise.all([
      warnAboutHost(spec, options, platform),
      hasTaints || applyBootstrap(spec, { nodes, objects: [] }, withClient),
    ]);
    await step(() =>
      publish(spec, { isNew: true, merge: options.mergeKubeconfig, waitMs: options.waitMs }, withClient)
    );
  } catch (error) {
    // A failure of the clean-up must not hide the original error. `down` tries again.
    if (!options.retain) await undo().catch(() => {});
    throw error;
  }
  try {
    await step(() => finishCreation(spec, { nodes: hasTaints ? nodes : [], objects }, withClient));
  } finally {
    await rollbackPromise; // The process exits once this returns, which must not cut a rollback short.
  }
  requireUninterrupted();
  return spec;
}

/** Copies and bundles the program. This is slow only on a version's first start, when it prints a notice. */
async function prepareProgram(name: string, { onProgress }: BringUpOptions, { timers }: Platform): Promise<void> {
  const line = "Preparing the components, which takes longest on a version's first start";
  const report = (line: string) => onProgress({ kind: "log", line });
  const timer = timers.schedule(1_000, () => report(line));
  try {
    await fetchDependencies(await installProgram(name), report);
  } finally {
    timer.cancel();
  }
}

/** Installs the add-ons of a new cluster, or commits a control plane's join, and writes the kubeconfig. */
async function publish(
  spec: ClusterSpec,
  { isNew, merge, waitMs }: { readonly isNew: boolean; readonly merge: boolean; readonly waitMs: number },
  platform: PlatformWithClient,
): Promise<void> {
  if (isWorkerOnly(spec)) {
    if (isNew) await (await import("../machines/mod.ts")).clearJoinTimeout(platform.client, spec.joined?.node ?? "");
    return;
  }
  if (isNew && spec.joined === undefined) {
    await applyAddOns(spec, platform.client);
    await publishWellKnownObjects(spec, platform.client);
  }
  if (!isNew && spec.kindName !== undefined) await removePlaceholderPods(platform.client);
  await writeKubeconfig(spec, { merge });
  if (!isNew || spec.joined === undefined) return;
  await (await import("../machines/mod.ts")).finishJoin(spec, waitMs, platform);
}

/** Applies the bootstrap objects. A rejected manifest is not retried, because the user reapplies it by hand. */
async function finishCreation(
  spec: ClusterSpec,
  bootstrap: BootstrapConfig,
  platform: PlatformWithClient,
): Promise<void> {
  try {
    await applyBootstrap(spec, bootstrap, platform);
  } catch (error) {
    if (error instanceof CliError) await writeCreationProgress(spec.name, null, platform.disk);
    throw error;
  }
  await writeCreationProgress(spec.name, null, platform.disk);
}

/** Restarts a stopped or killed cluster, or waits for a running one, and completes any interrupted command. */
export async function resumeCluster(name: string, options: BringUpOptions, platform: Platform): Promise<ClusterSpec> {
  scaleDeadlines(options.waitMs);
  await requireSpec(name, platform.disk);
  using _lock = await lockLifecycle(name, platform);
  await finishDataSwap(name, platform);
  await resumeAbandonedWriters(dataDirectory(name)); // A supervisor of an earlier release does not.
  // A change of addresses issues the certificates for the new ones before it changes the spec.
  if ((await listUnfinished(dataDirectory(name), platform.disk)).some(({ verb }) => verb === "machine address")) {
    await issueMissingCertificates(await requireSpec(name, platform.disk));
  }
  const spec = await resumeClusterLocked(name, options, platform);
  await removeRestoreLeftovers(name, options, platform);
  await reportUnfinished(name, options, platform);
  return spec;
}

/** Names the interrupted commands. The cluster works as they have left it, so only a mandatory one stays on record. */
async function reportUnfinished(name: string, { onProgress }: BringUpOptions, { disk }: Platform): Promise<void> {
  for (const command of await listUnfinished(dataDirectory(name), disk)) {
    const { verb, repetition, isMandatory } = command;
    const { cause } = describeUnfinished(name, command);
    if (repetition !== null) {
      onProgress({ kind: "log", line: `${cause}: ${commandInThisHome(repetition)} finishes it` });
    }
    if (command.isDamaged) onProgress({ kind: "log", line: `${cause}: repeat it if it was interrupted` });
    if (!isMandatory) await forgetUnfinished(dataDirectory(name), verb, disk);
  }
}

/** {@linkcode resumeCluster} for a caller that holds the lifecycle lock. */
export async function resumeClusterLocked(
  name: string,
  options: BringUpOptions,
  platform: Platform,
): Promise<ClusterSpec> {
  const startedAt = platform.clock.monotonic();
  using held = new DisposableStack();
  let spec = await requireSpec(name, platform.disk);
  const creation = await readCreationProgress(name, platform.disk);
  if (creation?.step === "prepare") {
    throw notReadyError(`The creation of cluster "${name}" was interrupted before it could run`, {
      hint: "repeat the command that was to create it",
    });
  }
  if (runningClustersOf(name).original !== null) requireDirectoryInPlace(name);
  const warn = (line: string) => options.onProgress({ kind: "log", line });
  await rollRotationForward({ root: dataDirectory(name), disk: platform.disk, warn });
  // A moved cluster is restarted too, because its processes still use the old path.
  const isInPlace = directoryProblemOf(name) === null;
  const status = isInPlace ? await queryStatus(name, platform) : null;
  if (status?.isStopping) {
    warn("The cluster is still stopping, and starts again after that");
    const patience = { timeoutMs: options.waitMs, intervalMs: 250 };
    if (!await poll(platform, patience, async () => await queryStatus(name, platform) === null)) {
      throw notReadyError(`Cluster "${name}" has not stopped yet`, {
        hint: `--wait gives more time; deno task cluster stop --grace-period 0s --name ${name} stops it at once`,
      });
    }
  }
  const isSupervised = status !== null && !status.isStopping;
  if (!isSupervised) {
    requireKnownFields(spec);
    await reissueEmptyCertificates(spec, platform.disk);
    await requireIntactPki(name, platform.disk);
    await requireContainerSupport(spec);
  }
  const orphans = isInPlace && status === null && !spec.isRemoved ? await findOrphans(spec) : null;
  if (orphans !== null) {
    warn("The supervisor has ended. A new one takes over the components, and pods keep running");
    await prepareProgram(name, options, platform);
    await adoptOrphans(spec, orphans, platform);
  }
  const isColdStart = !isSupervised && orphans === null;
  let mayHaveStaleRoster = false;
  if (isColdStart) {
    if (runningClustersOf(name).own.length > 0) warn("Stopping what is left of the cluster's processes and containers");
    await stopProcesses(name, platform, containerGraceMs);
    await requireOwnAddress(spec, options, platform);
    held.use(reserveSlice(spec.slice)); // If the slice is taken, `withFreePort` reports the conflicting address.
    if (isPortable(spec)) spec = await withPortBlock(spec, held.use(reservePortBlock(spec)).firstPort, options);
    // The certificates may have expired while the cluster was stopped.
    await renewCertificates(`${dataDirectory(name)}/${clusterPaths.pki}`, platform.clock.now());
    if (otherMachines(spec).length > 0 || spec.joined !== undefined) {
      mayHaveStaleRoster = !await refreshMembershipBeforeStart(spec, warn, platform);
      spec = await requireSpec(name, platform.disk);
    }
    requireMembership(spec);
    spec = await withPodFacingEndpoints(spec, platform);
    const { port } = spec;
    spec = await withFreePort(spec);
    if (spec.port !== port) {
      const line = `Another program listens at 127.0.0.1:${port}: the API is at ${balancerUrl(spec)} now`;
      options.onProgress({ kind: "log", line });
    }
    for (const line of await unavailableMappings(spec, platform.network)) options.onProgress({ kind: "log", line });
    if (getsKubeconfigContext(spec)) await requireMergeable(name, spec);
    await prepareProgram(name, options, platform);
    await launchSupervisor(spec, platform);
    await forgetUnfinished(dataDirectory(name), "upgrade", platform.disk); // Every process is of this version now.
  } else {
    requireMembership(spec);
    if (isRootless(spec)) {
      await launchPortForwarder(spec, platform);
      await launchUserNetworking(spec, platform);
    }
  }
  const nodes = processesOf(spec).flatMap(({ kind, worker }) =>
    components[kind].renewsNodeLease ? worker?.node ?? [] : []
  );
  const withClient = { ...platform, client: adminClient(spec, platform) };
  const ready = withNodeLeasesRenewed(
    nodes,
    withClient,
    async () => {
      if (!isColdStart) await applySpec(createLiveControl(name, platform), options.waitMs);
      await waitReadyOrAlarmed(spec, startedAt, options, withClient);
      if (mayHaveStaleRoster) await confirmMembership(spec, platform);
      // An interrupted `port add` or `port remove` may have changed only the spec.
      if (!isColdStart && spec.ports !== undefined) await reapplyPortMappings(spec, warn, platform);
    },
  );
  const firewall = allowPodTraffic(spec, platform);
  await requirePodTraffic(spec, { ...options, firewall, ready, startedAt, isNew: creation !== null }, platform);
  await warnAboutHost(spec, options, platform);
  await publish(
    spec,
    { isNew: creation !== null, merge: getsKubeconfigContext(spec), waitMs: options.waitMs },
    withClient,
  );
  if (creation !== null) await finishCreation(spec, creation, withClient);
  return spec;
}

/** A mapping that is not served is only a warning, as at a cold start. */
async function reapplyPortMappings(spec: ClusterSpec, warn: (line: string) => void, platform: Platform): Promise<void> {
  try {
    const failures = Object.entries(await applyPortMappings(spec, platform));
    for (const [end, failure] of failures) warn(`Cannot listen on ${end}: ${failure}`);
  } catch (error) {
    warn(`Cannot check the port mappings: ${errorMessage(error)}`);
  }
}

async function withPortBlock(spec: ClusterSpec, firstPort: number, options: BringUpOptions): Promise<ClusterSpec> {
  if (firstPort === spec.firstPort) return spec;
  const line = `Another program uses the ports from ${spec.firstPort}: the components' ports start at ${firstPort} now`;
  options.onProgress({ kind: "log", line });
  return await changeSpec(dataDirectory(spec.name), (current) => ({ ...current, firstPort }));
}

/** Checks that the machine still has its address. Its loss is fatal only with a roster, and otherwise a warning. */
async function requireOwnAddress(spec: ClusterSpec, options: BringUpOptions, platform: Platform): Promise<void> {
  if (spec.listen === undefined && spec.joined === undefined) return;
  const { addressProblem } = await import("../machines/mod.ts");
  // At boot, the network may come up a little later.
  const timeoutMs = spec.machineId === undefined ? 0 : options.waitMs / 2;
  await poll(platform, { timeoutMs, intervalMs: 250 }, () => addressProblem(spec) === null);
  const problem = addressProblem(spec);
  if (problem === null) return;
  if (spec.machineId !== undefined) throw notReadyError(problem.cause, { hint: problem.cure });
  options.onProgress({ kind: "log", line: `${problem.cause}. To use another: ${problem.cure}` });
}

/** Returns whether the cluster gets a context in the user's kubeconfig. Members do not, so kubectl stays on the hub. */
export function getsKubeconfigContext(spec: ClusterSpec): boolean {
  return !isWorkerOnly(spec) && spec.federation?.role !== "member";
}

/** Stops the processes and keeps the data. The times are those of {@linkcode stopProcesses}. */
export async function stopCluster(
  name: string,
  graceMs: number,
  platform: Platform,
  podGraceMs = 0,
): Promise<void> {
  using _lock = await lockLifecycle(name, platform, takeOverMs).catch(() => null);
  await stopProcesses(name, platform, graceMs, podGraceMs);
  // `stop`, then `down` deletes a machine's data regardless of the other machines, also after an interruption.
  for (const verb of departures) await forgetUnfinished(dataDirectory(name), verb, platform.disk).catch(() => {});
}

/**
 * Stops a cluster and removes its kubeconfig entry and data, even if it is incomplete. Idempotent.
 * @returns warnings about leftovers in kubeconfigs or in a cluster on another machine
 * @throws CliError if the directory is not a cluster's
 */
export async function removeCluster(name: string, platform: Platform): Promise<readonly string[]> {
  const [running] = runningClustersOf(checkClusterName(name)).own;
  const movedTo = running && currentDirectoryOf(running);
  const isElsewhere = movedTo !== undefined && directoryProblemOf(name) !== null &&
    await readSpec(name, platform.disk).catch(() => null) === null;
  if (running !== undefined) await restoreSpecFromMarker(running, platform.disk);
  if (await directoryState(name, platform.disk) === "foreign") {
    if (running !== undefined) await stopProcesses(name, platform);
    throw await foreignDirectoryError(name, platform.disk);
  }
  using _lock = await lockLifecycle(name, platform, takeOverMs).catch(() => null);
  const problems = await removeClusterLocked(name, platform);
  return isElsewhere ? [`Its data was moved to ${movedTo}, and stays there`, ...problems] : problems;
}

/** {@linkcode removeCluster} for a caller that holds the lifecycle lock. */
export async function removeClusterLocked(name: string, platform: Platform): Promise<readonly string[]> {
  const spec = await readSpec(name, platform.disk).catch(() => null);
  // For a copy, remove only the data. Its membership and context belong to the original.
  if (runningClustersOf(name).original !== null) return await removeData(name, platform).then(() => []);
  // The following steps may need a little space, and the cluster's other files, but not its logs.
  const makeRoom = () =>
    platform.disk.remove(`${dataDirectory(name)}/${clusterPaths.logs}`, { recursive: true }).catch(() => {});
  // Only the processes knew where a moved directory is, so a second try would miss its mounts.
  const isInPlace = directoryProblemOf(name) === null;
  const withRoom = <T>(work: () => Promise<T>) =>
    work().catch((error) => isDiskFull(error) && isInPlace ? makeRoom().then(work) : Promise.reject(error));
  const tellOthers = () => deregister(name, spec, platform);
  // Running components hold their logs open, so that removing those frees nothing, and they go on if this step fails.
  const notDeregistered = await (runningClustersOf(name).own.length > 0 ? tellOthers() : withRoom(tellOthers));
  await withRoom(() => stopProcesses(name, platform));
  let problems = await removeKubeconfig(name);
  if (problems.length > 0) {
    await makeRoom();
    problems = await removeKubeconfig(name);
  }
  await removeData(name, platform);
  return notDeregistered === null ? problems : [notDeregistered, ...problems];
}

/** Tells the other machines that this one leaves. @returns what the user has to do if they cannot be told */
async function deregister(name: string, spec: ClusterSpec | null, platform: Platform): Promise<string | null> {
  const creation = spec === null ? await readCreationProgress(name, platform.disk).catch(() => null) : null;
  const joining = creation?.step === "prepare" ? creation.joining : undefined;
  if ((joining ?? spec?.joined ?? spec?.roster) === undefined) return null;
  const { deregisterMachine, withdrawJoin } = await import("../machines/mod.ts");
  const control = createLiveControl(name, platform);
  return await (joining === undefined ? deregisterMachine(control) : withdrawJoin(joining, control));
}

async function warnAboutHost(spec: ClusterSpec, { onProgress }: BringUpOptions, platform: Platform): Promise<void> {
  const supervisorPid = (await queryStatus(spec.name, platform))?.supervisorPid ?? 0;
  for (const line of await hostWarnings(spec, supervisorPid, platform)) onProgress({ kind: "log", line });
}
