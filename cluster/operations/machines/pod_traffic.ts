/**
 * Proves that pod traffic passes between machines, by connecting from this machine's node address to another's kubelet.
 * Both addresses lie in the pod range, so a network that drops such packets, as AWS and Azure do, fails the probe.
 */
import type { Node } from "../../../api/gen/types.ts";
import { nodes } from "../../../api/resources.ts";
import type { RestClient } from "../../../client/types.ts";
import { poll } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { tryConnection } from "../../host/network/mod.ts";
import { clusterCidr, type ClusterSpec, isReady, kubeletPort, vxlanAnnotation, workersOf } from "../../model/mod.ts";
import { notReadyError, scaledTimeout } from "../../system/mod.ts";
import { asksForVxlan, machineIdentity, type Neighbour, planMachines } from "./neighbours.ts";
import { setVxlan } from "./node.ts";

/** The other machines add their routes while this one starts, so a direct path needs little more time. */
const directMs = 5_000;

interface ProbeResult extends Neighbour {
  readonly result: Awaited<ReturnType<typeof tryConnection>>;
}

/** Probes one Ready node of each other machine. */
async function probe(spec: ClusterSpec, client: RestClient): Promise<ProbeResult[]> {
  const { items } = await client.list<Node>(nodes);
  const ready = new Set(items.filter(isReady).map(({ metadata }) => metadata?.name));
  const neighbours = planMachines(items, machineIdentity(spec)).neighbours.filter(({ node }) => ready.has(node));
  const from = workersOf(spec)[0]?.address;
  return await Promise.all([...new Map(neighbours.map((each) => [each.machine, each])).values()].map(async (each) => {
    const host = each.podCidr.replace(/0\/24$/, "1");
    return { ...each, result: await tryConnection({ from, host, port: kubeletPort }) };
  }));
}

function describe(failed: readonly Neighbour[]): string {
  return `Pod traffic does not pass between this machine and ${
    failed.map(({ node, machine }) => `${node} (${machine})`).join(", ")
  }`;
}

function firewallAdvice(spec: ClusterSpec): string {
  const udpPort = 8500 + Number(clusterCidr(spec).split(".")[1]);
  return `if that machine is on, let UDP port ${udpPort} (VXLAN) pass between the two, in their firewalls and the network's`;
}

/** Reports the Ready machines whose pods cannot be reached, for `status` and `doctor`. */
export async function unreachableMachines(
  spec: ClusterSpec,
  client: RestClient,
): Promise<{ readonly cause: string; readonly cure: string } | null> {
  // A refusal comes from a kubelet that is restarting, and proves the path too.
  const lost = (await probe(spec, client)).filter(({ result }) => result === "lost");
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
  deps: Pick<Platform, "clock" | "timers"> & { readonly client: RestClient },
): Promise<void> {
  const { client } = deps;
  let results: ProbeResult[] = [];
  const failed = () => results.filter(({ result }) => result !== "accepted");
  const connectsWithin = (timeoutMs: number) =>
    poll(deps, { timeoutMs, intervalMs: 250 }, async () => {
      results = await probe(spec, client);
      return failed().length === 0;
    });
  if (await connectsWithin(scaledTimeout(directMs))) return;
  const failedDirectly = failed().map(({ machine }) => machine);
  const wasForced = asksForVxlan(await client.get<Node>(nodes, node));
  if (!wasForced) report(`${describe(failed())} by a direct route: trying VXLAN`);
  await setVxlan(client, node, true);
  if (!await connectsWithin(waitMs)) throw notReadyError(describe(failed()), { hint: firewallAdvice(spec) });
  // If those machines have become NotReady since, they were off, and the direct routes were not at fault.
  if (!wasForced && !results.some(({ machine }) => failedDirectly.includes(machine))) {
    await setVxlan(client, node, false);
  }
}
