import { isControllerEnabled } from "../../../api/controller_names.ts";
import type { Node } from "../../../api/gen/types.ts";
import { nodes as nodeResource, serviceAccounts } from "../../../api/resources.ts";
import { poll, raceTimeout } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import type { RestClient } from "../../../client/types.ts";
import { type ClusterSpec, definitionOf, isReady, isStandby, processesOf } from "../../model/mod.ts";
import type { ComponentStatus } from "../../host/supervisor/mod.ts";
import { CliError, failedError, notReadyError } from "../../system/mod.ts";
import { requireSpec } from "../../directory/mod.ts";
import { failureDetails, queryStatus, storeAlarmProblems } from "../control/mod.ts";
import { memberProblems } from "../../host/store/mod.ts";
import { machineAddressAnnotation } from "../../../api/volume_binding.ts";
import { requireMembership } from "./membership.ts";

export type Progress =
  | { readonly kind: "ready"; readonly name: string; readonly detail: string; readonly elapsedMs: number }
  /** `isLasting` marks a problem that only the user can remove. */
  | { readonly kind: "notReady"; readonly name: string; readonly detail: string; readonly isLasting?: boolean }
  /** A line of a failing component's log. */
  | { readonly kind: "log"; readonly line: string };

/** Returns whether the event reports a problem that waiting does not end. The command must then exit with 3. */
export function isLastingProblem(event: Progress): boolean {
  return event.kind === "notReady" && event.isLasting === true;
}

export interface BringUpOptions {
  readonly waitMs: number;
  /** Keeps a new cluster that fails to start. An existing cluster is always kept. */
  readonly retain?: boolean;
  /** Starts a new cluster's standby schedulers and controller managers in the background, after it is ready. */
  readonly defersStandbys?: boolean;
  readonly onProgress: (progress: Progress) => void;
}

/** The steps of a start share one administrator's client, because a starting apiserver is slow to accept another. */
export type PlatformWithClient = Platform & { readonly client: RestClient };

const pollMs = 25;
/** This exceeds the time in which a store that has room again clears its alarm. */
const alarmCheckMs = 5_000;
/** An `upgrade` that runs meanwhile replaces the supervisor in less time. */
const supervisorGoneMs = 10_000;
/** A component that restarts this often during startup is considered broken. */
const restartsMax = 6;

/** Waits for the components and then the nodes to become ready, reporting progress. Throws on timeout. */
export async function waitReady(
  spec: ClusterSpec,
  startedAt: number,
  options: BringUpOptions,
  platform: PlatformWithClient,
  signal?: AbortSignal,
): Promise<void> {
  // The deadline starts now, because a first start's downloads have their own.
  const deadline = platform.clock.monotonic() + options.waitMs;
  await waitForComponents(spec, startedAt, deadline, { ...options, signal }, platform);
  if (spec.storeOnly === true) return;
  const { client } = platform;
  const { joined } = spec;
  const expectedNodes = spec.workers + spec.hollowNodes;
  const seconds = Math.round(options.waitMs / 1000);
  const isAwaited = ({ metadata }: Readonly<Node>) =>
    joined === undefined
      ? metadata?.annotations?.[machineAddressAnnotation] === undefined
      : metadata?.name === joined.node;
  let ready = 0;
  const isUsable = await poll(
    platform,
    { timeoutMs: deadline - platform.clock.monotonic(), intervalMs: pollMs },
    async () => {
      signal?.throwIfAborted();
      // Also wait for the default ServiceAccount, without which an immediate `kubectl run` would fail.
      const [list, hasAccount] = await Promise.all([
        client.list<Node>(nodeResource).catch(() => null),
        joined !== undefined || !isControllerEnabled("serviceaccount", spec.controllers) ||
        client.get(serviceAccounts, "default", "default").then(() => true, () => false),
      ]);
      ready = list?.items.filter(isAwaited).filter(isReady).length ?? 0;
      return ready >= expectedNodes && hasAccount;
    },
  );
  if (isUsable === undefined) {
    const kubelet = processesOf(spec).find((each) => spec.allInOne === true || definitionOf(each).renewsNodeLease);
    const [missing, component] = ready < expectedNodes
      ? [`Only ${ready} of ${expectedNodes} nodes were Ready`, kubelet?.name]
      : ["The ServiceAccount default/default did not exist", "controller-manager-0"];
    throw notReadyError(`${missing} after ${seconds} s`, {
      hint: `see deno task cluster logs ${component}; ${waitHint(options)}`,
    });
  }
  const elapsedMs = platform.clock.monotonic() - startedAt;
  options.onProgress({ kind: "ready", name: "nodes", detail: `${expectedNodes} of ${expectedNodes} Ready`, elapsedMs });
}

/**
 * Like {@linkcode waitReady}, for a cluster with data, whose store may have an alarm. A full store counts as started
 * once the API serves deletions, since nodes and leaders cannot become ready without writing.
 * @throws CliError also if this machine turns out to have been removed from the cluster
 */
export async function waitReadyOrAlarmed(
  spec: ClusterSpec,
  startedAt: number,
  options: BringUpOptions,
  platform: PlatformWithClient,
): Promise<void> {
  using cleanUp = new DisposableStack();
  const stop = cleanUp.adopt(new AbortController(), (controller) => controller.abort());
  const ready = waitReady(spec, startedAt, options, platform, stop.signal);
  const settled = ready.then(() => true, () => true);
  const isServing = () => platform.client.list(nodeResource, { limit: 1 }).then(() => true, () => false);
  for (let earlier = false;;) {
    const isSettled = await raceTimeout(platform.timers, alarmCheckMs, settled, () => false);
    // A machine may learn of its removal only after its start, and then stops the components that are awaited here.
    requireMembership(await requireSpec(spec.name, platform.disk));
    const problems = await storeAlarmProblems(spec, platform);
    const [first] = problems;
    if (first === undefined && isSettled) return await ready;
    if (first?.kind === "Corrupt") throw notReadyError(first.cause, { hint: first.cure });
    // An alarm that only history caused ends within seconds, so it is reported if a later check finds it too.
    if (first !== undefined && earlier) {
      if (!await isServing()) {
        if (isSettled) return await ready;
        continue;
      }
      return options.onProgress({
        kind: "notReady",
        name: "store:",
        detail: `${first.cause}: ${first.cure}`,
        isLasting: true,
      });
    }
    earlier = first !== undefined;
    if (isSettled) await platform.timers.sleep(alarmCheckMs);
  }
}

async function waitForComponents(
  spec: ClusterSpec,
  startedAt: number,
  deadline: number,
  options: BringUpOptions & { readonly signal: AbortSignal | undefined },
  platform: Platform,
): Promise<void> {
  const announced = new Set<string>();
  const wantedOf = (current: ClusterSpec) =>
    processesOf(current).filter((each) =>
      definitionOf(each).wave !== "late" && !(options.defersStandbys && isStandby(each))
    ).map(({ name }) => name);
  let wanted = wantedOf(spec);
  for (let whileReady = 0, answeredAt = platform.clock.monotonic();;) {
    const status = await queryStatus(spec.name, platform, { whileReady });
    const components = status?.components ?? [];
    options.signal?.throwIfAborted();
    if (status !== null) answeredAt = platform.clock.monotonic();
    else if (platform.clock.monotonic() - answeredAt > supervisorGoneMs) {
      throw notReadyError("The supervisor has ended", { hint: "repeat the command; logs supervisor may say why" });
    }
    whileReady = components.filter(({ ready }) => ready).length;
    for (const component of components) {
      if (!component.ready || announced.has(component.name)) continue;
      announced.add(component.name);
      const elapsedMs = platform.clock.monotonic() - startedAt;
      options.onProgress({ kind: "ready", name: component.name, detail: component.address, elapsedMs });
    }
    const isReadyByName = new Map(components.map(({ name, ready }) => [name, ready]));
    // A member that the store had removed before an interruption leaves the spec only once it has started.
    if (components.length > 0 && !wanted.every((name) => isReadyByName.has(name))) {
      wanted = wantedOf(await requireSpec(spec.name, platform.disk));
    }
    if (wanted.every((name) => isReadyByName.get(name))) return;
    await requireUsableMembers(spec, components);
    const failedComponent = components.find((each) => !each.ready && each.restarts >= restartsMax);
    if (failedComponent !== undefined || platform.clock.monotonic() > deadline) {
      throw await notReady(spec, components, failedComponent?.name ?? null, options);
    }
    await platform.timers.sleep(pollMs);
  }
}

/** Fails early if members reject their data. It waits for all to try, because the repair depends on how many fail. */
async function requireUsableMembers(spec: ClusterSpec, components: readonly ComponentStatus[]): Promise<void> {
  const members = components.filter((each) => spec.allInOne === true || definitionOf(each).isRaftMember);
  // Two restarts give the other members, which started at the same time, time to report too.
  if (!members.some(({ ready, restarts }) => !ready && restarts >= 2)) return;
  const problems = await memberProblems(spec);
  if (problems[0] === undefined) return;
  const message = problems.map(({ name, message }) => `${name}: ${message}`).join("\n   ");
  throw failedError(message, { hint: problems[0].hint });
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
  const retainHint = options.retain === false ? "; --retain keeps the cluster for inspection" : "";
  return broken === null
    ? notReadyError(`Not all components were ready after ${Math.round(options.waitMs / 1000)} s`, {
      hint: waitHint(options) + retainHint,
    })
    : failedError(`${broken} keeps crashing`, { hint: "its last log lines are above" + retainHint });
}

function waitHint({ waitMs }: BringUpOptions): string {
  return `more time: --wait ${Math.max(120, Math.ceil(waitMs / 500))}s`;
}
