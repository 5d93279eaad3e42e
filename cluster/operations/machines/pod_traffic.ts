/**
 * Proves that pod traffic passes between machines, by connecting from this machine's node address to another's kubelet.
 * Both addresses lie in the pod range, so a network that drops such packets, as AWS and Azure do, fails the probe.
 * A round trip between the machines' reflectors then crosses the forward chains of both, as pods' connections do.
 */
import type { Node } from "../../../api/gen/types.ts";
import { nodes } from "../../../api/resources.ts";
import type { RestClient } from "../../../client/types.ts";
import { abortAfter } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { reflectorWorkerOf } from "../../host/network/mod.ts";
import { clusterCidr, type ClusterSpec, isReady, kubeletPort, vxlanAnnotation, workersOf } from "../../model/mod.ts";
import { notReadyError, scaledTimeout } from "../../system/mod.ts";
import { asksForVxlan, hasReflector, machineIdentity, type Neighbour, planMachines } from "./neighbours.ts";
import { setVxlan, workerNumberOf } from "./node.ts";
import { describeMtuLimit, findMtuLimit, type ProbePath } from "./path_mtu.ts";

/** The other machines add their routes while this one starts, so a direct path needs little more time. */
const directMs = 5_000;

/** This leaves time for TCP's first retransmission, which comes after one second. */
const connectMs = 2_000;
/** Both ends change their routes as soon as they see the annotation. */
const routeChangeMs = 1_000;
const retryMs = 250;

type ProbeDeps = Pick<Platform, "clock" | "timers" | "network"> & { readonly client: RestClient };

interface Problem {
  readonly cause: string;
  readonly cure: string;
}

interface ProbeResult {
  /** Each machine comes with the path that is most like that of pods. */
  readonly reached: (Neighbour & { readonly path: ProbePath })[];
  readonly failed: Neighbour[];
}

/** Probes one Ready node of each other machine. @param isStarting if so, this machine's reflector may still be starting */
async function probe(spec: ClusterSpec, isStarting: boolean, deps: ProbeDeps): Promise<ProbeResult> {
  const { items } = await deps.client.list<Node>(nodes);
  const namesOf = (test: (node: Node) => boolean) => new Set(items.filter(test).map(({ metadata }) => metadata?.name));
  const ready = namesOf(isReady);
  const reflecting = namesOf(hasReflector);
  const neighbours = planMachines(items, machineIdentity(spec)).neighbours.filter(({ node }) => ready.has(node));
  // A reflector runs on a machine's lowest worker, which this order puts last, so that it is chosen.
  neighbours.sort((a, b) => workerNumberOf(b.podCidr) - workerNumberOf(a.podCidr));
  const machines = [...new Map(neighbours.map((each) => [each.machine, each])).values()];
  // The apiserver and the proxy send from the address that the route chooses, which a firewall may treat differently.
  const sources = [{}, ...workersOf(spec).slice(0, 1).map(({ address }) => ({ from: address }))];
  const own = reflectorWorkerOf(spec);
  const results = await Promise.all(machines.map(async (neighbour) => {
    const { node, podCidr } = neighbour;
    const target = `tcp:${podCidr.replace(/0\/24$/, "1")}:${kubeletPort}`;
    const paths: ProbePath[] = sources.map((source) => ({ target, ...source }));
    if (own !== undefined && reflecting.has(node) && (isStarting || reflecting.has(own.node))) {
      const { roundTripTarget } = await import("../../../containers/mod.ts");
      paths.push({ target: roundTripTarget(own.podCidr, podCidr), from: own.address });
    }
    const isReached = (await Promise.all(paths.map((path) => connects(path, deps)))).every(Boolean);
    return { ...neighbour, path: paths.at(-1) ?? { target }, isReached };
  }));
  return { reached: results.filter((each) => each.isReached), failed: results.filter((each) => !each.isReached) };
}

async function mtuProblem({ reached }: ProbeResult, deps: ProbeDeps): Promise<Problem | null> {
  const problems = await Promise.all(reached.map(async ({ node, machine, path }) => {
    const mtu = await findMtuLimit(path, deps);
    return mtu === null ? null : describeMtuLimit(`${node} (${machine})`, mtu);
  }));
  return problems.find(Boolean) ?? null;
}

async function requireFullPackets(result: ProbeResult, deps: ProbeDeps): Promise<void> {
  const problem = await mtuProblem(result, deps);
  if (problem !== null) throw notReadyError(problem.cause, { hint: problem.cure });
}

async function connects({ target, ...source }: ProbePath, deps: ProbeDeps): Promise<boolean> {
  using expiry = abortAfter(deps.timers, connectMs);
  const connection = await deps.network.streams.dial(target, { ...source, signal: expiry.signal }).catch(() => null);
  connection?.close();
  return connection !== null;
}

/** Repeats a starting machine's probe until it passes or the time is up, and returns its last result. */
async function probeUntil(spec: ClusterSpec, deadline: number, deps: ProbeDeps): Promise<ProbeResult> {
  while (deps.clock.monotonic() + 2 * connectMs < deadline) {
    const result = await probe(spec, true, deps).catch(() => null);
    if (result?.failed.length === 0) return result;
    await deps.timers.sleep(retryMs);
  }
  return await probe(spec, true, deps);
}

/** Returns the time by which new routes work, if they ever will. */
function routesDeadline({ clock }: ProbeDeps): number {
  return clock.monotonic() + scaledTimeout(directMs) + connectMs;
}

function describe(failed: readonly Neighbour[]): string {
  return `Pod traffic does not pass between this machine and ${
    failed.map(({ node, machine }) => `${node} (${machine})`).join(", ")
  }`;
}

function firewallAdvice(spec: ClusterSpec): string {
  const udpPort = 8500 + Number(clusterCidr(spec).split(".")[1]);
  return `if that machine is on, let UDP port ${udpPort} (VXLAN), or else TCP port ${kubeletPort} and the pods' range, pass all firewalls between the two, ` +
    `and ${clusterCidr(spec)} the forward chains of both`;
}

/** Reports the Ready machines whose pods cannot be reached, for `status` and `doctor`. */
export async function unreachableMachines(spec: ClusterSpec, deps: ProbeDeps): Promise<Problem | null> {
  const first = await probe(spec, false, deps);
  // The second attempt rules out a lost packet.
  return await problemOf(spec, first.failed.length === 0 ? first : await probe(spec, false, deps), deps);
}

/** Like {@linkcode unreachableMachines}, for `start`: it gives this machine's routes and reflector time to appear. */
export async function unreachableAfterStart(spec: ClusterSpec, deps: ProbeDeps): Promise<Problem | null> {
  return await problemOf(spec, await probeUntil(spec, routesDeadline(deps), deps), deps);
}

async function problemOf(spec: ClusterSpec, result: ProbeResult, deps: ProbeDeps): Promise<Problem | null> {
  const lost = result.failed;
  if (lost.length === 0) return await mtuProblem(result, deps);
  const direct = lost.find(({ needsVxlan }) => !needsVxlan);
  const annotate = `if the network drops pods' addresses, use VXLAN: kubectl annotate node ${
    spec.joined?.node ?? direct?.node
  } ${vxlanAnnotation}=true`;
  return { cause: describe(lost), cure: [...direct ? [annotate] : [], firewallAdvice(spec)].join("; ") };
}

/**
 * Waits until a machine that is joining reaches the pods of all others, and switches it to VXLAN if direct routes fail.
 * @param options.deadline on the monotonic clock. Each kind of route is tried for a few seconds even if it has passed.
 * @throws CliError if VXLAN fails too
 */
export async function connectToMachines(
  spec: ClusterSpec,
  { node, deadline, report }: {
    readonly node: string;
    readonly deadline: number;
    readonly report: (line: string) => void;
  },
  deps: ProbeDeps,
): Promise<void> {
  const { client } = deps;
  const direct = await probeUntil(spec, routesDeadline(deps), deps);
  if (direct.failed.length === 0) return await requireFullPackets(direct, deps);
  const wasForced = asksForVxlan(await client.get<Node>(nodes, node));
  if (!wasForced) report(`${describe(direct.failed)} by a direct route: trying VXLAN`);
  await setVxlan(client, node, true);
  await deps.timers.sleep(scaledTimeout(routeChangeMs));
  const tunnelled = await probeUntil(spec, Math.max(deadline, routesDeadline(deps)), deps);
  const { reached, failed } = tunnelled;
  if (failed.length > 0) throw notReadyError(describe(failed), { hint: firewallAdvice(spec) });
  await requireFullPackets(tunnelled, deps);
  // If those machines have become NotReady since, they were off, and the direct routes were not at fault.
  const hasHelped = reached.some(({ machine }) => direct.failed.some((each) => each.machine === machine));
  if (!wasForced && !hasHelped) await setVxlan(client, node, false);
}
