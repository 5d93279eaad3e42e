import type { Node } from "../api/gen/types.ts";
import { nodes as nodeResource, serviceAccounts } from "../api/resources.ts";
import type { Platform } from "../platform/mod.ts";
import { applyAddOns } from "./addons.ts";
import { adminClient } from "./api_access.ts";
import { chooseRuntime } from "./choose_runtime.ts";
import type { ComponentStatus } from "./control.ts";
import { fetchDependencies } from "./dependencies.ts";
import { findIdsProblem } from "./enclosed/ids.ts";
import { findWayOutProblem } from "./enclosed/way_out.ts";
import { CliError, exitCode } from "./errors.ts";
import { removeKubeconfig, requireMergeable, writeKubeconfig } from "./kubeconfig_file.ts";
import { askStatus, failureDetails, launchGate, launchSupervisor, removeData, stopProcesses } from "./lifecycle.ts";
import { dataDirectory, layout } from "./home.ts";
import { balancerUrl, planOf } from "./plan.ts";
import { lostMappings } from "./port_mappings.ts";
import { keepProgram } from "./program.ts";
import { AlreadyThereError, provision, type UpRequest } from "./provision.ts";
import { renewCertificates } from "./renewal.ts";
import type { JoinRequest } from "./machines/join.ts";
import { checkName, type ClusterSpec, readSpec, requireSpec } from "./spec.ts";
import { withFreePort } from "./taken_addresses.ts";
import { vouchingFor } from "./vouch.ts";

/** What happens on the way up, for whoever shows it. */
export type Progress =
  | { readonly kind: "ready"; readonly name: string; readonly detail: string; readonly elapsedMs: number }
  | { readonly kind: "notReady"; readonly name: string; readonly detail: string }
  /** A line of a failing component's log. */
  | { readonly kind: "log"; readonly line: string };

export interface BringUpOptions {
  readonly waitMs: number;
  readonly onProgress: (progress: Progress) => void;
}

const pollMs = 25;
/** A component that died this often before all were ready will not recover by itself. */
const restartsMax = 6;

/**
 * Makes and starts a cluster; resolves when every node is Ready. What fails half-way is taken away again, unless
 * `retain` asks to keep it. `mergeKubeconfig`: also make it the user's current context.
 */
export async function createCluster(
  request: UpRequest,
  options: BringUpOptions & {
    readonly retain: boolean;
    readonly mergeKubeconfig: boolean;
    /** Puts data into the new cluster's directory before anything runs. */
    readonly seed?: (spec: ClusterSpec) => Promise<void>;
  },
  platform: Platform,
): Promise<ClusterSpec> {
  const startedAt = performance.now();
  if (options.mergeKubeconfig) await requireMergeable(checkName(request.name), null);
  try {
    const spec = await provision(request);
    await options.seed?.(spec);
    await fetchDependencies(await keepProgram(spec.name));
    await launchSupervisor(spec, platform);
    await waitReady(spec, startedAt, options, platform);
    await tellShortcomings(spec, options, platform);
    await applyAddOns(spec, adminClient(spec, platform));
    await writeKubeconfig(spec, { merge: options.mergeKubeconfig });
    return spec;
  } catch (error) {
    // What cannot be taken away now must not hide why; `down` tries again.
    if (!(error instanceof AlreadyThereError) && !options.retain) {
      await removeCluster(request.name, platform).catch(() => {});
    }
    throw error;
  }
}

/** Makes this machine a worker of a cluster that lives on another; resolves when its Node is Ready. */
export async function joinCluster(
  request: JoinRequest,
  options: BringUpOptions & { readonly retain: boolean },
  platform: Platform,
): Promise<ClusterSpec> {
  const startedAt = performance.now();
  try {
    // Loaded when needed, as all that only machines of several have use for.
    const { provisionJoined } = await import("./machines/join.ts");
    const spec = await provisionJoined(request, platform);
    await fetchDependencies(await keepProgram(spec.name));
    await launchSupervisor(spec, platform);
    await waitReady(spec, startedAt, options, platform);
    await tellShortcomings(spec, options, platform);
    return spec;
  } catch (error) {
    if (!(error instanceof AlreadyThereError) && !options.retain) {
      await removeCluster(request.name, platform).catch(() => {});
    }
    throw error;
  }
}

/** Starts a stopped (or killed) cluster again: same objects, same addresses. A running one is only waited for. */
export async function resumeCluster(name: string, options: BringUpOptions, platform: Platform): Promise<ClusterSpec> {
  const startedAt = performance.now();
  let spec = await requireSpec(name);
  if (await askStatus(name, platform) === null) {
    await stopProcesses(name, platform);
    // It may have been stopped for years: its authority is at hand, its port perhaps another's.
    await renewCertificates(`${dataDirectory(name)}/${layout.pki}`, platform.clock.now());
    const { port } = spec;
    spec = await withFreePort(spec);
    if (spec.port !== port) {
      const line = `Another program listens at 127.0.0.1:${port}: the API is at ${balancerUrl(spec)} now`;
      options.onProgress({ kind: "log", line });
    }
    for (const line of lostMappings(spec)) options.onProgress({ kind: "log", line });
    if (spec.joined === undefined) await requireMergeable(name, spec);
    await fetchDependencies(await keepProgram(spec.name));
    await launchSupervisor(spec, platform);
  } else if (spec.enclosed === true) await launchGate(name, platform);
  const nodes = planOf(spec).flatMap(({ kind, node }) => kind === "kubelet" ? node ?? [] : []);
  await vouchingFor(
    nodes,
    { ...platform, client: adminClient(spec, platform) },
    () => waitReady(spec, startedAt, options, platform),
  );
  await tellShortcomings(spec, options, platform);
  if (spec.joined === undefined) await writeKubeconfig(spec, { merge: true });
  return spec;
}

/**
 * Ends the processes, removes the kubeconfig's entry and the data, also of a half-made cluster. Idempotent.
 * @returns sentences about what is left in kubeconfigs that cannot be changed, or in a cluster on another machine
 */
export async function removeCluster(name: string, platform: Platform): Promise<readonly string[]> {
  const spec = await readSpec(name).catch(() => null);
  const farewell = spec?.joined === undefined
    ? null
    : await (await import("./machines/join.ts")).sayFarewell(spec, platform);
  await stopProcesses(name, platform);
  const problems = await removeKubeconfig(name);
  await removeData(name, platform);
  return farewell === null ? problems : [farewell, ...problems];
}

/** Says what containers lack on this machine. */
async function tellShortcomings(
  { name, runtime, enclosed, workers }: ClusterSpec,
  { onProgress }: BringUpOptions,
  platform: Platform,
): Promise<void> {
  if (runtime === "process" && workers > 0) {
    const { obstacles } = await chooseRuntime(runtime);
    const line = ["Runtime process: only the built-in images run", ...obstacles].join(". ");
    onProgress({ kind: "log", line });
  }
  if (runtime !== "container") return;
  const lines = [...(await chooseRuntime(runtime)).shortcomings];
  if (enclosed === true) {
    const { openCgroups } = await import("../containers/mod.ts");
    const { notes } = await openCgroups({ ...platform, signal: () => Promise.resolve() });
    const supervisor = (await askStatus(name, platform))?.supervisorPid ?? 0;
    const problems = [await findIdsProblem(supervisor), await findWayOutProblem(name)];
    lines.push(...notes, ...problems.filter((line) => line !== null));
  }
  for (const line of new Set(lines)) onProgress({ kind: "log", line });
}

/** Tells as each component and then the nodes become ready; throws when that takes too long. */
async function waitReady(
  spec: ClusterSpec,
  startedAt: number,
  options: BringUpOptions,
  platform: Platform,
): Promise<void> {
  const deadline = startedAt + options.waitMs;
  await waitForComponents(spec, startedAt, deadline, options, platform);
  if (spec.storeOnly === true) return;
  const client = adminClient(spec, platform);
  const { joined } = spec;
  const wanted = spec.workers + spec.hollowNodes;
  const seconds = Math.round(options.waitMs / 1000);
  for (;;) {
    const list = await client.list<Node>(nodeResource).catch(() => null);
    const isAwaited = ({ metadata }: Readonly<Node>) => joined === undefined || metadata?.name === joined.node;
    const ready = list?.items.filter(isAwaited).filter(isReady).length ?? 0;
    // Without it no pod can be created: the first command after `up` may be `kubectl run`.
    const account = joined !== undefined ||
      await client.get(serviceAccounts, "default", "default").then(() => true, () => false);
    if (ready >= wanted && account) break;
    if (performance.now() > deadline) {
      const missing = ready < wanted
        ? `Only ${ready} of ${wanted} nodes were Ready after ${seconds} s`
        : `The ServiceAccount default/default did not exist after ${seconds} s`;
      const kubelet = planOf(spec).find(({ kind }) => kind === "kubelet" || kind === "all-in-one")?.name;
      const component = ready < wanted ? kubelet : "controller-manager-0";
      throw new CliError(exitCode.notReady, missing, {
        hint: `see deno task cluster logs ${component}; more time: --wait 120s`,
      });
    }
    await platform.timers.sleep(pollMs);
  }
  const elapsedMs = performance.now() - startedAt;
  options.onProgress({ kind: "ready", name: "nodes", detail: `${wanted} of ${wanted} Ready`, elapsedMs });
}

async function waitForComponents(
  spec: ClusterSpec,
  startedAt: number,
  deadline: number,
  options: BringUpOptions,
  platform: Platform,
): Promise<void> {
  const announced = new Set<string>();
  const wanted = new Set(planOf(spec).filter((plan) => plan.late !== true).map((plan) => plan.name));
  for (;;) {
    const components = (await askStatus(spec.name, platform))?.components ?? [];
    for (const component of components) {
      if (!component.ready || announced.has(component.name)) continue;
      announced.add(component.name);
      const elapsedMs = performance.now() - startedAt;
      options.onProgress({ kind: "ready", name: component.name, detail: component.address, elapsedMs });
    }
    if (components.filter((each) => each.ready && wanted.has(each.name)).length === wanted.size) return;
    const broken = components.find((each) => !each.ready && each.restarts >= restartsMax);
    if (broken !== undefined || performance.now() > deadline) {
      throw await notReady(spec, components, broken?.name ?? null, options);
    }
    await platform.timers.sleep(pollMs);
  }
}

export function isReady(node: Readonly<Node>): boolean {
  return node.status?.conditions?.some((each) => each.type === "Ready" && each.status === "True") ?? false;
}

async function notReady(
  spec: ClusterSpec,
  components: readonly ComponentStatus[],
  broken: string | null,
  options: BringUpOptions,
): Promise<CliError> {
  for (const { name, state, ready } of components) {
    if (!ready) options.onProgress({ kind: "notReady", name, detail: state });
  }
  for (const line of await failureDetails(spec, components)) options.onProgress({ kind: "log", line });
  return broken === null
    ? new CliError(exitCode.notReady, `Not all components were ready after ${Math.round(options.waitMs / 1000)} s`, {
      hint: "more time: --wait 120s; to look at what was left: --retain",
    })
    : new CliError(exitCode.failed, `${broken} keeps ending`, { hint: "its last lines are above; --retain keeps all" });
}
