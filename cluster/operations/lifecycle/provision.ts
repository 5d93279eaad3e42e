import { isIpv4 } from "../../../api/names.ts";
import { omitUndefined } from "../../../base/objects.ts";
import { ValueError } from "../../../base/values/mod.ts";
import { warmUpEntropy } from "../../../platform/deno/mod.ts";
import { writeText } from "../../../platform/files.ts";
import type { Disk, Platform } from "../../../platform/mod.ts";
import { chooseAddOns } from "../../host/addons/mod.ts";
import type { OptionsWithFiles } from "../../host/apiserver/mod.ts";
import {
  chooseRuntime,
  prepareMounts,
  requestedRuntime,
  type RuntimeChoice,
  withAbsoluteMounts,
  withResolvedMounts,
} from "../../host/runtime/mod.ts";
import { failedError, linuxHint, requireUnix, usageError, whyPortable } from "../../system/mod.ts";
import {
  type AddOn,
  type ClusterSpec,
  commonHollowShape,
  defaultHollowSize,
  hasOwnPodNetwork,
  hasPodNetwork,
  hollowShapesOf,
  hostEndOf,
  type InjectedStoreBug,
  maxControlPlanes,
  maxHollowNodes,
  maxWorkers,
  needsPrivateNodeRoot,
  type NodeSettings,
  optionsOfWorker,
  type PortMapping,
  reservationProblem,
  runtimeOf,
  type TimerProfile,
  timersOf,
  timerWarnings,
  withRequiredFormat,
  type WorkerOptions,
  type WorkerRuntime,
} from "../../model/mod.ts";
import {
  apiServerOptionNames,
  checkDependencies,
  checkScheduler,
  checkTimersAndZones,
  type OptionValues,
  parseNodeResources,
  parseZone,
  resolveVersionSettings,
  storedOptions,
  storeOptionNames,
} from "../../options/mod.ts";
import { readCloudRequest } from "./cloud_request.ts";
import { parseStoreFlags, readExternalStore } from "../../host/store/mod.ts";
import { checkClusterName, clusterPaths, type HostResourceClaims, writeSpec } from "../../directory/mod.ts";
import {
  addressesForOthers,
  assignHostPorts,
  checkMappings,
  checkRanges,
  claimSubnet,
  clusterSubnetOctets,
  isFree,
  pickPort,
  planOptionalRanges,
  planRanges,
  readUsedCidrs,
  reservePortBlock,
  virtualIpClaimProblem,
} from "../../host/network/mod.ts";
import { writeIdentities } from "../../host/pki/mod.ts";

/** The options of `clusterOptions`, and the settings that have no flag. {@linkcode provisionCluster} validates it. */
export interface UpRequest extends OptionValues, Pick<ClusterSpec, "kindName" | "workerNames" | "federation"> {
  readonly name: string;
  readonly controlPlanes: number;
  readonly workers: number;
  readonly runtime: "auto" | WorkerRuntime;
  readonly hollowNodes: number;
  readonly timers: TimerProfile;
  /** For benchmarks: disables node health checks, because the caller creates Nodes that have no kubelet. */
  readonly bareNodes?: boolean;
  readonly controlPlaneWorkers?: ClusterSpec["controlPlaneWorkers"];
  /** `upRequestOf` reads this file into `schedulerProfiles`. */
  readonly schedulerConfig?: undefined;
  readonly schedulerProfiles?: ClusterSpec["schedulerProfiles"];
  /** A deliberate store bug, for tests only. */
  readonly bug?: InjectedStoreBug | undefined;
  readonly losesPageCache?: boolean;
  /** Runs only the store's members, for experiments on the store alone. */
  readonly storeOnly?: boolean;
  readonly ports?: readonly PortMapping[];
  /** The settings of each node, if a file lists them. */
  readonly nodes?: readonly NodeSettings[];
  /** The requested CIDRs that may be replaced by others if they are unavailable. */
  readonly optionalRanges?: readonly ("podCidr" | "serviceCidr")[] | undefined;
}

function requireInRange(what: string, value: number, low: number, high: number): void {
  if (!Number.isSafeInteger(value) || value < low || value > high) {
    throw usageError(`Invalid ${what} ${value}: must be a whole number from ${low} to ${high}`);
  }
}

/** Validates the counts. @param prefix `--` if they came from flags @throws CliError */
export function checkNodeCounts(
  { controlPlanes, workers, hollowNodes }: Pick<ClusterSpec, "controlPlanes" | "workers" | "hollowNodes">,
  prefix = "",
  workersMax = maxWorkers,
): void {
  requireInRange(`${prefix}control-planes`, controlPlanes, 1, maxControlPlanes);
  if (controlPlanes % 2 === 0) {
    throw usageError(
      `Invalid ${prefix}control-planes ${controlPlanes}: an even number of members survives no more failures than one less`,
      { hint: `use ${controlPlanes - 1} or ${controlPlanes + 1}` },
    );
  }
  requireInRange(`${prefix}workers`, workers, 0, workersMax);
  requireInRange(`${prefix}hollow-nodes`, hollowNodes, 0, maxHollowNodes);
}

/** Checks all that does not depend on this machine's ports, addresses, files and kernel. @throws CliError */
export async function checkRequest(request: UpRequest, workersMax = maxWorkers): Promise<void> {
  checkClusterName(request.name);
  checkDependencies(request);
  checkTimersAndZones(request);
  checkScheduler(request);
  checkNodeCounts(request, "--", workersMax);
  if (request.port !== undefined) requireInRange("--port", request.port, 1, 65_535);
  if (request.listen !== undefined && !isIpv4(request.listen)) checkListenAddress(request.listen, request.port);
  if (request.registry !== undefined) requireInRange("--registry", request.registry, 1, 65_535);
  resolveVersionSettings(request);
  checkMappings(request);
  checkRanges(request);
  if (request.traceSampling !== undefined) requireInRange("--trace-sampling", request.traceSampling, 0, 1_000_000);
  readCloudRequest(request);
  parseStoreFlags(request);
  if (request.store !== undefined && storeOptionNames.some((name) => request[name] !== undefined)) {
    throw usageError("Store flags cannot be used with --store: configure the external etcd itself");
  }
  const { enableAdmissionPlugins, disableAdmissionPlugins, eventTtl } = request;
  await readApiServerOptions({ enableAdmissionPlugins, disableAdmissionPlugins, eventTtl });
  for (const each of [request, ...workerOptionsOf(request)]) await checkThresholds(each.evictionHard);
  for (const { isHollow, options = {} } of request.nodes ?? []) {
    checkShape(options, request.cloud !== undefined || request.maxWorkers !== undefined);
    const common = isHollow
      ? { ...defaultHollowSize, ...hollowShapeOf(request) }
      : optionsOfWorker(storedOptions(request), 0);
    const problem = reservationProblem({ ...common, ...options });
    if (problem !== null) throw usageError(problem);
  }
  // If no runtime is requested, check against the container runtime, which supports every option.
  checkFitsRuntime(request, {
    runtime: requestedRuntime(request.runtime) ?? "container",
    isFallback: false,
    obstacles: [],
  });
}

/** Checks a node's own zone and resources, which a program may have passed unparsed. @throws CliError */
export function checkShape({ zone, resources = {} }: WorkerOptions, hasCloud: boolean): void {
  if (zone !== undefined && hasCloud) {
    throw usageError(
      "A node's zone does not go with --cloud or --max-workers, whose cloud provider has zones of its own",
    );
  }
  try {
    if (zone !== undefined) parseZone(zone);
    for (const [name, amount] of Object.entries(resources)) parseNodeResources(`${name}=${amount}`);
  } catch (cause) {
    if (!(cause instanceof ValueError)) throw cause;
    throw usageError(`Invalid options of a node. ${cause.message}`, { cause });
  }
}

function hollowShapeOf(request: UpRequest): WorkerOptions {
  return commonHollowShape(storedOptions(request), request.workers > 0 || request.maxWorkers !== undefined);
}

function workerOptionsOf({ nodes = [] }: UpRequest): WorkerOptions[] {
  return nodes.filter(({ isHollow }) => !isHollow).map(({ options = {} }) => withAbsoluteMounts(options));
}

/** Whether a mount needs the nodes to have roots of their own. Simulated pods mount nothing. */
function mountsNeedIsolation(request: UpRequest, runtime: WorkerRuntime): boolean {
  return runtimeOf({ runtime }).images !== "none" &&
    workerOptionsOf(request).some(({ mounts }) => mounts?.some(needsPrivateNodeRoot));
}

/** Checks the options that only some runtimes have. @returns the add-ons to enable @throws CliError */
function checkFitsRuntime(
  request: UpRequest,
  { runtime, isFallback, obstacles }: Pick<RuntimeChoice, "runtime" | "isFallback" | "obstacles">,
): readonly AddOn[] {
  const refusal = (message: string) => usageError(message, isFallback ? { hint: obstacles.join(". ") } : {});
  const { addons = [] } = request;
  const defaults = addons.includes("none") ? [] : chooseAddOns(request, runtime);
  const wanted = new Set([...defaults, ...addons.filter((name) => name !== "none")]);
  const addOns = chooseAddOns({ ...request, addOns: [...wanted] }, runtime);
  if (!hasOwnPodNetwork({ runtime }) || request.cniConfDir !== undefined) {
    const [option] = [
      ...request.proxyMode === "nft" ? ["--proxy-mode nft"] : [],
      ...request.isolateNodes === true ? ["--isolate-nodes"] : [],
      ...mountsNeedIsolation(request, runtime) ? ["A node's mount that is read-only, or has a path of its own,"] : [],
    ];
    if (option !== undefined) {
      throw refusal(`${option} needs the cluster's own pod network: --runtime container, without CNI`);
    }
  }
  if (request.criSocket !== undefined && !runtimeOf({ runtime }).usesCriSocket) {
    throw usageError("--cri-socket goes with --runtime cri");
  }
  const { podCidr, serviceCidr } = planOptionalRanges(request, request.optionalRanges ?? [], null);
  if (!hasPodNetwork({ runtime }) && (podCidr ?? serviceCidr) !== undefined) {
    throw refusal(`--pod-cidr and --service-cidr need --runtime container: with ${runtime} all is on the loopback`);
  }
  return addOns;
}

/** Refuses the options that need real pods. @throws CliError */
function checkPortable({ runtime: asked, registry, ports = [] }: UpRequest, reason: string): void {
  const runtime = requestedRuntime(asked);
  const [option] = [
    ...runtime !== null && runtimeOf({ runtime }).images !== "none" ? [`--runtime ${runtime}`] : [],
    ...registry !== undefined ? ["--registry"] : [],
    ...ports.length > 0 ? ["A port mapping"] : [],
  ];
  if (option === undefined) return;
  throw failedError(`${option} cannot work, because ${reason}`, {
    hint: `--runtime hollow simulates pods; for real ones, ${linuxHint}`,
  });
}

export function checkListenAddress(address: string, port: number | undefined): void {
  const others = addressesForOthers();
  if (others.includes(address)) {
    if (port === undefined || isFree(address, port)) return;
    throw failedError(`Cannot listen on ${address}:${port}: it is in use`);
  }
  throw usageError(`Invalid --listen ${address}: other machines cannot reach this machine at that address`, {
    hint: `this machine has ${others.length === 0 ? "no address for others" : others.join(", ")}`,
  });
}

async function checkVirtualIp({ virtualIp, listen, allInOne }: UpRequest, canBeJoined: boolean, port: number) {
  if (virtualIp === undefined) return;
  if (listen === undefined || !canBeJoined || allInOne === true) {
    throw usageError("--virtual-ip is for a cluster that control planes can join", {
      hint: "that takes root, --listen and --runtime container, without --all-in-one and CNI",
    });
  }
  const reason = await virtualIpClaimProblem(virtualIp, listen, port);
  if (reason !== null) throw usageError(`Cannot use --virtual-ip ${virtualIp}: ${reason}`);
}

async function checkThresholds(text: string | undefined): Promise<void> {
  if (text === undefined) return;
  const { parseThresholds } = await import("../../../kubelet/mod.ts");
  try {
    parseThresholds(text);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw usageError(`--eviction-hard: ${error.message}`);
  }
}

/** Validation needs the whole apiserver, which is loaded only when an option is given. */
async function readApiServerOptions(request: OptionValues): Promise<OptionsWithFiles> {
  if (apiServerOptionNames.every((name) => (request[name] ?? false) === false)) {
    return { options: {}, files: new Map() };
  }
  return await (await import("../../host/apiserver/mod.ts")).readApiServerUpFlags(request);
}

async function checkRuntime(asked: UpRequest["runtime"]): Promise<RuntimeChoice> {
  const requestedRuntimeName = requestedRuntime(asked);
  if (requestedRuntimeName !== null && !hasPodNetwork({ runtime: requestedRuntimeName })) {
    return { runtime: requestedRuntimeName, isFallback: false, obstacles: [], isRootless: false, hasNftables: false };
  }
  const choice = await chooseRuntime(asked);
  const { runtime, obstacles, isRootless } = choice;
  if (runtimeOf(choice).usesCriSocket && isRootless) {
    throw failedError("Only root can set up pod networks for a CRI runtime", {
      hint: "use sudo, or --runtime container, which any user may",
    });
  }
  if (hasPodNetwork({ runtime }) && obstacles.length > 0) {
    throw failedError(`Containers cannot be isolated here. ${obstacles.join(". ")}`, {
      hint: "--runtime process runs the built-in images as plain processes, with any user",
    });
  }
  return { ...choice, isRootless: isRootless && runtimeOf(choice).managesContainers };
}

/** The default sockets of CRI runtimes, in the order that Kubernetes probes them. */
const criSockets = ["/run/containerd/containerd.sock", "/run/crio/crio.sock", "/run/cri-dockerd.sock"];

/** Returns the address of the CRI socket. @throws CliError if there is none */
export async function findCriAddress(wanted: string | undefined, disk: Disk): Promise<string> {
  const isSocket = (path: string) =>
    disk.realPath(path).then(disk.inspect).then((info) => info?.kind === "socket", () => false);
  const candidates = wanted === undefined ? criSockets : [wanted.replace(/^unix:(\/\/)?/, "")];
  for (const path of candidates) if (await isSocket(path)) return `unix:${path}`;
  throw failedError(`No container runtime listens at ${candidates.join(" or ")}`, {
    hint: "start containerd or CRI-O, say where with --cri-socket, or use --runtime container, which needs neither",
  });
}

/** The directories in which distributions and Kubernetes's packages install CNI plugins. */
const cniDirectories = ["/opt/cni/bin", "/usr/lib/cni", "/usr/libexec/cni"];

/** Validates the CNI options and configuration. @throws CliError naming the invalid file */
async function findCni(
  { cniConfDir, cniBinDir }: Pick<UpRequest, "cniConfDir" | "cniBinDir">,
  { runtime, isRootless }: Pick<RuntimeChoice, "runtime" | "isRootless">,
  disk: Disk,
): Promise<ClusterSpec["cni"]> {
  if (cniConfDir === undefined) return undefined;
  if (runtimeOf({ runtime }).podNetwork !== "own") {
    throw usageError(`--cni-conf-dir is for --runtime container: pods of ${runtime} have other networks`);
  }
  if (isRootless) throw usageError("CNI plug-ins change the host's network, which needs root");
  const { CniError, readNetworkConfig } = await import("../../../containers/mod.ts");
  const absolute = (path: string) => disk.realPath(path).catch(() => path);
  const cni = {
    configDirectory: await absolute(cniConfDir),
    pluginDirectories: cniBinDir === undefined ? cniDirectories : [await absolute(cniBinDir)],
  };
  await readNetworkConfig(cni, disk).catch((error) => {
    if (!(error instanceof CniError)) throw error;
    throw usageError(error.message, { hint: "plug-ins: apt install containernetworking-plugins" });
  });
  return cni;
}

/** Validates the request, then writes a new cluster's addresses, certificates and spec to its directory. */
export async function provisionCluster(
  request: UpRequest,
  claims: HostResourceClaims,
  { network, disk, random, report }: Platform & { readonly report: (line: string) => void },
): Promise<ClusterSpec> {
  requireUnix("A cluster");
  await checkRequest(request);
  const portableReason = whyPortable();
  if (portableReason !== null) checkPortable(request, portableReason);
  if (request.listen !== undefined) checkListenAddress(request.listen, request.port);
  const ports = await assignHostPorts(request.ports ?? [], network);
  const cloud = readCloudRequest(request);
  warmUpEntropy();
  const choice = await checkRuntime(request.runtime);
  const { runtime, isRootless } = choice;
  const criAddress = runtimeOf(choice).usesCriSocket ? await findCriAddress(request.criSocket, disk) : undefined;
  const cni = await findCni(request, choice, disk);
  const addOns = checkFitsRuntime(request, choice);
  const external = request.store === undefined ? null : await readExternalStore({
    url: request.store,
    caFile: request.storeCacert,
    certFile: request.storeCert,
    keyFile: request.storeKey,
  });
  const storeOptions = parseStoreFlags(request);
  const apiServer = await readApiServerOptions(request);
  const port = pickPort(request.port, claims);
  await checkVirtualIp(request, !isRootless && hasOwnPodNetwork({ runtime, cni }), port);
  const registryPort = request.registry === undefined ? undefined : pickPort(request.registry, claims);
  const host = hasPodNetwork({ runtime })
    ? { used: await readUsedCidrs(), slices: clusterSubnetOctets, isRootless }
    : null;
  const { notes, ...wantedRanges } = planOptionalRanges(request, request.optionalRanges ?? [], host);
  const ranges = host && planRanges(wantedRanges, host);
  const directory = await claims.directory();
  const workerOptions = workerOptionsOf(request);
  for (const options of runtimeOf(choice).images === "none" ? [] : workerOptions) {
    await prepareMounts(request.name, options, disk);
  }
  const isolateNodes = request.isolateNodes || mountsNeedIsolation(request, runtime) || undefined;
  const storedWorkers = isolateNodes ? workerOptions.map(withResolvedMounts) : workerOptions;
  for (const line of notes) report(line);
  const timers = timersOf(request.timers, request.timerOverrides);
  for (const warning of [...apiServer.warnings ?? [], ...timerWarnings(timers)]) report(`warning: ${warning}`);
  for (const [i, mapping] of ports.entries()) {
    if (request.ports?.[i]?.hostPort === 0) {
      report(`${hostEndOf(mapping)} leads to the node's port ${mapping.nodePort}`);
    }
  }
  const claim = await claimSubnet(request.name, ranges?.otherUse);
  claims.hold(claim);
  const { proxyMode = "auto" } = request;
  const bestProxyMode = choice.hasNftables && hasOwnPodNetwork({ runtime, cni }) ? "nft" : undefined;
  let spec: ClusterSpec = omitUndefined({
    version: 1,
    name: request.name,
    clusterId: random.uuid(),
    controlPlanes: request.controlPlanes,
    workers: request.workers,
    workerNames: request.workerNames,
    controlPlaneWorkers: request.controlPlaneWorkers,
    workerOptions: unlessEmpty(
      Object.fromEntries(storedWorkers.flatMap((each, i) => unlessEmpty(each) ? [[i + 1, each]] : [])),
    ),
    kindName: request.kindName,
    federation: request.federation,
    runtime,
    containerObstacle: choice.isFallback ? choice.obstacles.join(". ") : undefined,
    enclosed: isRootless || undefined,
    criAddress,
    cni,
    hollowNodes: request.hollowNodes,
    hollowShapes: hollowShapesOf(
      hollowShapeOf(request),
      request.nodes?.filter(({ isHollow }) => isHollow).map(({ options = {} }) => options) ?? [],
    ),
    addOns: unlessEmpty(addOns),
    proxyMode: proxyMode === "auto" ? bestProxyMode : proxyMode,
    advertisesToPods: hasPodNetwork({ runtime }) || undefined,
    schedulerProfiles: request.schedulerProfiles,
    timers: request.timers,
    cloud,
    ...storedOptions(request),
    ...resolveVersionSettings(request, report),
    isolateNodes,
    nodeLifecycle: request.bareNodes === true ? false : undefined,
    apiServer: unlessEmpty(apiServer.options),
    store: external?.store,
    bug: request.bug,
    losesPageCache: request.losesPageCache || request.bug === "skip-fsync" || undefined,
    storeOnly: request.storeOnly || undefined,
    storeOptions: unlessEmpty(storeOptions),
    traceSamplingPerMillion: request.traceSampling,
    registryPort,
    ports: unlessEmpty(ports),
    slice: claim.slice,
    ...ranges?.rangesFor(claim.slice),
    port,
  });
  if (portableReason !== null) {
    const block = reservePortBlock(spec);
    claims.hold(block);
    spec = { ...spec, version: 3, firstPort: block.firstPort };
  }
  spec = withRequiredFormat(spec);
  await disk.mkdir(`${directory}/${clusterPaths.pki}`);
  for (const [file, text] of external?.files ?? []) {
    await writeText(disk, `${directory}/${clusterPaths.pki}/${file}`, text);
  }
  if (apiServer.files.size > 0) await disk.mkdir(`${directory}/${clusterPaths.config}`);
  for (const [file, text] of apiServer.files) {
    await writeText(disk, `${directory}/${clusterPaths.config}/${file}`, text);
  }
  await writeSpec(directory, spec, disk);
  await writeIdentities(spec);
  return spec;
}

function unlessEmpty<T extends object>(value: T): T | undefined {
  return Object.keys(value).length === 0 ? undefined : value;
}
