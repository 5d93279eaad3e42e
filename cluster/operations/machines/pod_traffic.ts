/**
 * Proves that pod traffic passes between machines, by connecting from this machine's node address to another's kubelet.
 * Both addresses lie in the pod range, so a network that drops such packets, as AWS and Azure do, fails the probe.
 */
import type { Node } from "../../../api/gen/types.ts";
import { nodes } from "../../../api/resources.ts";
import type { RestClient } from "../../../client/types.ts";
import { abortAfter, poll } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { clusterCidr, type ClusterSpec, isReady, kubeletPort, vxlanAnnotation, workersOf } from "../../model/mod.ts";
import { notReadyError, scaledTimeout } from "../../system/mod.ts";
import { asksForVxlan, machineIdentity, type Neighbour, planMachines } from "./neighbours.ts";
import { setVxlan } from "./node.ts";

/** The other machines add their routes while this one starts, so a direct path needs little more time. */
const directMs = 5_000;

/** This leaves time for TCP's first retransmission, which comes after one second. */
const connectMs = 2_000;
/** Both ends change their routes as soon as they see the annotation. */
const routeChangeMs = 1_000;

type ProbeDeps = Pick<Platform, "clock" | "timers" | "network"> & { readonly client: RestClient };

/** Probes one Ready node of each other machine. */
async function probe(spec: ClusterSpec, deps: ProbeDeps): Promise<{ reached: Neighbour[]; failed: Neighbour[] }> {
  const { items } = await deps.client.list<Node>(nodes);
  const ready = new Set(items.filter(isReady).map(({ metadata }) => metadata?.name));
  const neighbours = planMachines(items, machineIdentity(spec)).neighbours.filter(({ node }) => ready.has(node));
  const machines = [...new Map(neighbours.map((each) => [each.machine, each])).values()];
  // The apiserver and the proxy send from the address that the route chooses, which a firewall may treat differently.
  const sources = [{}, ...workersOf(spec).slice(0, 1).map(({ address }) => ({ from: address }))];
  const results = await Promise.all(machines.map(({ podCidr }) =>
    Promise.all(sources.map(async (source) => {
      using expiry = abortAfter(deps.timers, connectMs);
      const target = `tcp:${podCidr.replace(/0\/24$/, "1")}:${kubeletPort}`;
      const connection = await deps.network.streams.dial(target, { ...source, signal: expiry.signal }).catch(() =>
        null
      );
      connection?.close();
      return connection !== null;
    }))
  ));
  const reached = machines.filter((_, i) => results[i]?.every(Boolean));
  return { reached, failed: machines.filter((each) => !reached.includes(each)) };
}

/** Repeats the probe until it passes or the time is up, and returns its last result. */
async function probeWithin(spec: ClusterSpec, timeoutMs: number, deps: ProbeDeps): ReturnType<typeof probe> {
  const passed = await poll(deps, { timeoutMs, intervalMs: 250 }, async () => {
    const result = await probe(spec, deps).catch(() => null);
    return result?.failed.length === 0 && result;
  });
  return passed ?? await probe(spec, deps);
}

function describe(failed: readonly Neighbour[]): string {
  return `Pod traffic does not pass between this machine and ${
    failed.map(({ node, machine }) => `${node} (${machine})`).join(", ")
  }`;
}

function firewallAdvice(spec: ClusterSpec): string {
  const udpPort = 8500 + Number(clusterCidr(spec).split(".")[1]);
  return `if that machine is on, let UDP port ${udpPort} (VXLAN), or else TCP port ${kubeletPort} and the pods' range, pass all firewalls between the two`;
}

/** Reports the Ready machines whose pods cannot be reached, for `status` and `doctor`. */
export async function unreachableMachines(
  spec: ClusterSpec,
  deps: ProbeDeps,
): Promise<{ readonly cause: string; readonly cure: string } | null> {
  const { failed: lost } = await probeWithin(spec, 0, deps);
  const direct = lost.find(({ needsVxlan }) => !needsVxlan);
  if (lost.length === 0) return null;
  const annotate = `if the network drops pods' addresses, use VXLAN: kubectl annotate node ${
    spec.joined?.node ?? direct?.node
  } ${vxlanAnnotation}=true`;
  return { cause: describe(lost), cure: [...direct ? [annotate] : [], firewallAdvice(spec)].join("; ") };
}

/**
 * Waits until a machine that is joining reaches the pods of all others, and switches it to VXLAN if direct routes fail.
 * @throws CliError if VXLAN fails too
 */
export async function connectToMachines(
  spec: ClusterSpec,
  { node, waitMs, report }: { readonly node: string; readonly waitMs: number; readonly report: (line: string) => void },
  deps: ProbeDeps,
): Promise<void> {
  const { client } = deps;
  const direct = await probeWithin(spec, scaledTimeout(directMs), deps);
  if (direct.failed.length === 0) return;
  const wasForced = asksForVxlan(await client.get<Node>(nodes, node));
  if (!wasForced) report(`${describe(direct.failed)} by a direct route: trying VXLAN`);
  await setVxlan(client, node, true);
  await deps.timers.sleep(scaledTimeout(routeChangeMs));
  const { reached, failed } = await probeWithin(spec, waitMs, deps);
  if (failed.length > 0) throw notReadyError(describe(failed), { hint: firewallAdvice(spec) });
  // If those machines have become NotReady since, they were off, and the direct routes were not at fault.
  const hasHelped = reached.some(({ machine }) => direct.failed.some((each) => each.machine === machine));
  if (!wasForced && !hasHelped) await setVxlan(client, node, false);
}
