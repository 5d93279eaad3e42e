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

/** The other machines add their routes while this one starts, so a direct path needs little more time. */
const directMs = 5_000;

/** This leaves time for TCP's first retransmission, which comes after one second. */
const connectMs = 2_000;
/** Both ends change their routes as soon as they see the annotation. */
const routeChangeMs = 1_000;
const retryMs = 250;

type ProbeDeps = Pick<Platform, "clock" | "timers" | "network"> & { readonly client: RestClient };

interface ProbeResult {
  readonly reached: Neighbour[];
  readonly failed: Neighbour[];
}

/** Probes one Ready node of each other machine. @param isJoining if so, this machine's reflector may still be starting */
async function probe(spec: ClusterSpec, isJoining: boolean, deps: ProbeDeps): Promise<ProbeResult> {
  const { items } = await deps.client.list<Node>(nodes);
  const namesOf = (test: (node: Node) => boolean) => new Set(items.filter(test).map(({ metadata }) => metadata?.name));
  const [ready, reflecting] = [namesOf(isReady), namesOf(hasReflector)];
  const neighbours = planMachines(items, machineIdentity(spec)).neighbours.filter(({ node }) => ready.has(node));
  // A reflector runs on a machine's lowest worker, which this order puts last, so that it is chosen.
  neighbours.sort((a, b) => workerNumberOf(b.podCidr) - workerNumberOf(a.podCidr));
  const machines = [...new Map(neighbours.map((each) => [each.machine, each])).values()];
  // The apiserver and the proxy send from the address that the route chooses, which a firewall may treat differently.
  const sources = [{}, ...workersOf(spec).slice(0, 1).map(({ address }) => ({ from: address }))];
  const own = reflectorWorkerOf(spec);
  const results = await Promise.all(machines.map(async ({ node, podCidr }) => {
    const kubelet = `tcp:${podCidr.replace(/0\/24$/, "1")}:${kubeletPort}`;
    const attempts = sources.map((source) => connects(kubelet, source, deps));
    if (own !== undefined && reflecting.has(node) && (isJoining || reflecting.has(own.node))) {
      const { roundTripTarget } = await import("../../../containers/mod.ts");
      attempts.push(connects(roundTripTarget(own.podCidr, podCidr), { from: own.address }, deps));
    }
    return (await Promise.all(attempts)).every(Boolean);
  }));
  return { reached: machines.filter((_, i) => results[i]), failed: machines.filter((_, i) => !results[i]) };
}

async function connects(target: string, source: { readonly from?: string }, deps: ProbeDeps): Promise<boolean> {
  using expiry = abortAfter(deps.timers, connectMs);
  const connection = await deps.network.streams.dial(target, { ...source, signal: expiry.signal }).catch(() => null);
  connection?.close();
  return connection !== null;
}

/** Repeats a joining machine's probe until it passes or the time is up, and returns its last result. */
async function probeUntil(spec: ClusterSpec, deadline: number, deps: ProbeDeps): Promise<ProbeResult> {
  while (deps.clock.monotonic() + connectMs < deadline) {
    const result = await probe(spec, true, deps).catch(() => null);
    if (result?.failed.length === 0) return result;
    await deps.timers.sleep(retryMs);
  }
  return await probe(spec, true, deps);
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
export async function unreachableMachines(
  spec: ClusterSpec,
  deps: ProbeDeps,
): Promise<{ readonly cause: string; readonly cure: string } | null> {
  if ((await probe(spec, false, deps)).failed.length === 0) return null;
  // The second attempt rules out a lost packet.
  const { failed: lost } = await probe(spec, false, deps);
  const direct = lost.find(({ needsVxlan }) => !needsVxlan);
  if (lost.length === 0) return null;
  const annotate = `if the network drops pods' addresses, use VXLAN: kubectl annotate node ${
    spec.joined?.node ?? direct?.node
  } ${vxlanAnnotation}=true`;
  return { cause: describe(lost), cure: [...direct ? [annotate] : [], firewallAdvice(spec)].join("; ") };
}

/**
 * Waits until a machine that is joining reaches the pods of all others, and switches it to VXLAN if direct routes fail.
 * @param options.deadline on the monotonic clock. Each kind of route is tried once even if it has passed.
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
  const direct = await probeUntil(
    spec,
    Math.min(deadline, deps.clock.monotonic() + scaledTimeout(directMs) + connectMs),
    deps,
  );
  if (direct.failed.length === 0) return;
  const wasForced = asksForVxlan(await client.get<Node>(nodes, node));
  if (!wasForced) report(`${describe(direct.failed)} by a direct route: trying VXLAN`);
  await setVxlan(client, node, true);
  await deps.timers.sleep(scaledTimeout(routeChangeMs));
  const { reached, failed } = await probeUntil(spec, deadline, deps);
  if (failed.length > 0) throw notReadyError(describe(failed), { hint: firewallAdvice(spec) });
  // If those machines have become NotReady since, they were off, and the direct routes were not at fault.
  const hasHelped = reached.some(({ machine }) => direct.failed.some((each) => each.machine === machine));
  if (!wasForced && !hasHelped) await setVxlan(client, node, false);
}
