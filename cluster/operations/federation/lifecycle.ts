/** Creates, starts and removes a hub and the members on this machine. Every step can be repeated after an interruption. */
import { minorOf } from "../../../api/versions/mod.ts";
import { mapLimit } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { hasAbsoluteSocketPath } from "../../host/supervisor/mod.ts";
import { type ClusterSpec, hubControllers, type NodeSettings } from "../../model/mod.ts";
import { CliError, DeadlineError, failedError, notReadyError, usageError } from "../../system/mod.ts";
import {
  belongsToFederation,
  checkClusterName,
  clusterDirectories,
  clusterNameOf,
  clusterPaths,
  dataDirectory,
  directoryState,
  forgetUnfinished,
  isClusterName,
  lastKnownSpec,
  lockLifecycle,
  maxManagedMembers,
  memberNames,
  ownArguments,
  ownProgram,
  readSpec,
  recordUnfinished,
  zoneOf,
} from "../../directory/mod.ts";
import {
  type BringUpOptions,
  createCluster,
  isLastingProblem,
  removeCluster,
  removeClusterLocked,
  resumeCluster,
  type UpRequest,
} from "../lifecycle/mod.ts";
import { fetchDependencies } from "../control/mod.ts";
import { requireMergeable } from "../../host/kubeconfig/mod.ts";
import { removeJoinedAccounts } from "./departure.ts";
import { changeManagedMembers, lockFederation, managedMembersOf } from "./hub_state.ts";
import { registerManagedMember, requireFreeNames, waitForMembers } from "./membership.ts";

const defaultMembers = 3;
/** More concurrent starts would slow each other down and risk timeouts. */
const startsAtOnce = 4;

export interface FederationRequest {
  readonly name: string;
  /** Defaults to the current members, or for a new federation to one for each listed version, or three. */
  readonly members?: number | undefined;
  /** The versions of `member1`, `member2` and so on. The last one also applies to any further members. */
  readonly kubernetesVersion?: readonly string[] | undefined;
  /** Gives each cluster three control planes and one process per component. */
  readonly ha: boolean;
  readonly member: Pick<UpRequest, "workers" | "hollowNodes" | "runtime" | "addons">;
  readonly timers: UpRequest["timers"];
  readonly port?: number | undefined;
}

export interface FederationUpOptions {
  readonly waitMs: number;
  readonly onReady: (cluster: ClusterSpec) => void;
  readonly onNote: (cluster: string, line: string) => void;
}

/** Starts the hub and its members, and waits until they are Ready. A failure stops no others. @returns the hub */
export async function federationUp(
  request: FederationRequest,
  options: FederationUpOptions,
  platform: Platform,
): Promise<ClusterSpec> {
  const name = checkClusterName(request.name);
  const longest = clusterNameOf(name, `member${maxManagedMembers}`);
  if (!isClusterName(longest)) throw usageError(`The name "${name}" is too long for members such as ${longest}`);
  using _lock = await lockFederation(name, options.waitMs);
  const existing = await readFederationSpec(name, name, platform);
  const versionCount = request.kubernetesVersion?.length ?? 0;
  const firstCount = versionCount > 1 ? versionCount : defaultMembers;
  const requestedMembers = memberNames(request.members ?? (existing === null ? firstCount : 0));
  const existingMembers = existing === null ? [] : managedMembersOf(existing);
  const members = [...new Set([...existingMembers, ...requestedMembers])];
  if (versionCount > Math.min(Math.max(members.length, 1), maxManagedMembers)) {
    throw usageError("--kubernetes-version lists more versions than there are members");
  }
  for (const member of members) await readFederationSpec(name, clusterNameOf(name, member), platform);
  if (existing === null) await requireMergeable(name, null);
  // Fetch once here, rather than concurrently in each cluster's start.
  await fetchDependencies(ownProgram);

  // The record lies in the hub's directory, so a new hub gets it before its first process starts.
  const command = { verb: "federation up", repetition: ownArguments(name) };
  const record = () => recordUnfinished(dataDirectory(name), command, platform.disk);
  const startHub = () => start(hubRequest(request, members), [], { ...options, seed: record }, platform);
  const added = members.filter((member) => !existingMembers.includes(member));
  if (existing !== null && added.length > 0) {
    await requireFreeNames(await startHub(), added, platform);
    await record();
    await changeManagedMembers(name, () => members);
  }
  const requests = members.map((member) => memberRequest(request, member));
  const starts = [
    ...existing !== null && added.length > 0 ? [] : [{ name, run: startHub }],
    ...requests.map(({ member, cluster }) => ({
      name: cluster.name,
      run: () => start(cluster, nodesIn(zoneOf(member), cluster), options, platform),
    })),
  ];
  const failures = await forEachCluster(starts);
  if (failures.has(name)) throw failures.get(name);
  const hub = await readSpec(name, platform.disk) ?? existing;
  if (hub === null) throw failedError(`The hub "${name}" was removed while it started`);
  const started = requests.filter(({ cluster }) => !failures.has(cluster.name)).map(({ member }) => member);
  await Promise.all(started.map((member) => registerManagedMember(hub, member, options.waitMs, platform)));
  for (const failure of failures.values()) throw failure;
  await forgetUnfinished(dataDirectory(name), command.verb, platform.disk);
  await waitForMembers(hub, started, options.waitMs, platform);
  return hub;
}

/** Returns the cluster's spec, or null if the name is free. @throws CliError if it is not in this federation */
async function readFederationSpec(hub: string, name: string, platform: Platform): Promise<ClusterSpec | null> {
  const state = await directoryState(name, platform.disk);
  if (state === "absent" || state === "discardable") return null;
  const spec = await readSpec(name, platform.disk);
  if (spec !== null && belongsToFederation(hub, spec)) return spec;
  throw failedError(`${dataDirectory(name)} exists and is not part of federation "${hub}": nothing was changed`, {
    hint: "choose another --name: the members of a federation NAME are NAME-member1 and so on",
  });
}

function sharedRequest({ ha, timers }: FederationRequest): Pick<UpRequest, "controlPlanes" | "allInOne" | "timers"> {
  return { controlPlanes: ha ? 3 : 1, allInOne: !ha, timers };
}

function hubRequest(request: FederationRequest, members: readonly string[]): UpRequest {
  return {
    ...sharedRequest(request),
    name: request.name,
    // An older hub would drop the fields that only its newer members have.
    kubernetesVersion: request.kubernetesVersion?.toSorted((a, b) => minorOf(a) - minorOf(b)).at(-1),
    port: request.port,
    workers: 0,
    hollowNodes: 0,
    // A runtime without containers keeps the hub on the host's network, where it reaches the members.
    runtime: "hollow",
    addons: ["none"],
    controllers: hubControllers,
    federation: { role: "hub", members },
  };
}

function memberRequest(request: FederationRequest, member: string): { member: string; cluster: UpRequest } {
  const name = clusterNameOf(request.name, member);
  const federation = { role: "member", hub: request.name, name: member } as const;
  const versions = request.kubernetesVersion ?? [];
  const kubernetesVersion = versions[memberNames(versions.length).indexOf(member)] ?? versions.at(-1);
  const own = { name, port: undefined, federation, kubernetesVersion };
  return { member, cluster: { ...sharedRequest(request), ...request.member, ...own } };
}

function nodesIn(zone: string, { workers, hollowNodes }: UpRequest): NodeSettings[] {
  const labels = { "topology.kubernetes.io/zone": zone };
  return Array.from({ length: workers + hollowNodes }, (_, i) => ({ isHollow: i >= workers, labels, taints: [] }));
}

async function start(
  request: UpRequest,
  nodes: readonly NodeSettings[],
  { waitMs, onReady, onNote, seed }: FederationUpOptions & { readonly seed?: () => Promise<void> },
  platform: Platform,
): Promise<ClusterSpec> {
  const { name, federation } = request;
  let isBlocked = false;
  const options: BringUpOptions = {
    waitMs,
    onProgress(event) {
      isBlocked ||= isLastingProblem(event);
      if (event.kind !== "ready") onNote(name, event.kind === "log" ? event.line : `${event.name} ${event.detail}`);
    },
  };
  const creation = { retain: false, bootstrap: { nodes, objects: [] }, mergeKubeconfig: federation?.role === "hub" };
  try {
    const exists =
      await readFederationSpec(federation?.role === "member" ? federation.hub : name, name, platform) !== null;
    const spec = exists
      ? await resumeCluster(name, options, platform)
      : await createCluster(request, { ...options, ...creation, ...seed && { seed } }, platform);
    if (isBlocked) throw notReadyError("Started, but its pods' traffic is blocked");
    onReady(spec);
    return spec;
  } catch (cause) {
    if (!(cause instanceof CliError)) throw cause;
    throw new CliError(cause.code, `${name}: ${cause.message}`, { hint: cause.hint, cause });
  }
}

/** Runs all tasks, even if some fail. @returns the errors, by cluster name */
async function forEachCluster(
  tasks: readonly { readonly name: string; run(): Promise<unknown> }[],
): Promise<Map<string, unknown>> {
  const isConcurrent = tasks.every(({ name }) => hasAbsoluteSocketPath(name, clusterPaths.control));
  const failures = new Map<string, unknown>();
  await mapLimit(
    tasks,
    isConcurrent ? startsAtOnce : 1,
    ({ name, run }) => run().catch((error) => failures.set(name, error)),
  );
  return failures;
}

export interface FederationDownOptions {
  readonly waitMs: number;
  readonly onRemoved: (name: string) => void;
  readonly onNote: (line: string) => void;
}

/** Deletes only the clusters that `federation up` created. Idempotent. @returns whether there were any */
export async function federationDown(
  name: string,
  { waitMs, onRemoved, onNote }: FederationDownOptions,
  platform: Platform,
): Promise<boolean> {
  checkClusterName(name);
  if ((await findRemovable(name, platform)).length === 0) return false;
  using _lock = await lockFederation(name, waitMs);
  const clusters = await findRemovable(name, platform);
  const hub = clusters.find((each) => each.name === name)?.spec;
  if (hub) {
    // The record goes with the hub. Until then it explains members that are stopped or gone.
    const command = { verb: "federation down", repetition: `federation down --name ${name}` };
    await recordUnfinished(dataDirectory(name), command, platform.disk).catch(() => {});
    await removeJoinedAccounts(hub, clusters.flatMap(({ spec }) => spec ?? []), onNote, platform);
  }
  const failures = await forEachCluster(clusters.map(({ name, spec }) => ({
    name,
    async run() {
      const problems = await (spec === null ? removeIfAbandoned : removeCluster)(name, platform);
      if (problems === null) return;
      problems.forEach((problem) => onNote(problem));
      onRemoved(name);
    },
  })));
  for (const failure of failures.values()) throw failure;
  return true;
}

/** Lists the federation's clusters. `spec` is null if an `up` was interrupted before writing it. */
async function findRemovable(hub: string, platform: Platform): Promise<{ name: string; spec: ClusterSpec | null }[]> {
  const names = [hub, ...memberNames(maxManagedMembers).map((member) => clusterNameOf(hub, member))];
  const found = [];
  for (const name of (await clusterDirectories(platform.disk)).filter((each) => names.includes(each))) {
    const spec = await lastKnownSpec(name);
    if (spec === null ? await directoryState(name, platform.disk) === "discardable" : belongsToFederation(hub, spec)) {
      found.push({ name, spec });
    }
  }
  return found;
}

/** Removes a directory without a spec. Returns null if an unrelated `up` is using it. */
async function removeIfAbandoned(name: string, platform: Platform): Promise<readonly string[] | null> {
  using lock = await lockLifecycle(name, platform, 0).catch((error) => {
    if (error instanceof DeadlineError) return null;
    throw error;
  });
  return lock !== null && await directoryState(name, platform.disk) === "discardable"
    ? await removeClusterLocked(name, platform)
    : null;
}
