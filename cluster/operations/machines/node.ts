import type { Node } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { nodes } from "../../../api/resources.ts";
import { isAlreadyExists, isNotFound } from "../../../client/mod.ts";
import type { RestClient } from "../../../client/types.ts";
import { poll } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { failedError, notReadyError } from "../../system/portable.ts";
import {
  joinedAtAnnotation,
  type JoinedMachine,
  joinTimeoutAnnotation,
  leavingAnnotation,
  vxlanAnnotation,
} from "../../model/mod.ts";
import { canBeTakenOver, machineAddressAnnotation } from "../../../api/volume_binding.ts";
import type { PublishedRoster } from "./roster_object.ts";

type NodeObject = Node & KubeObject;

/** Manages a joined machine's Node, from its creation to its removal. */

const pollIntervalMs = 100;
const removalPollMs = 250;
const madeWithinMs = 5_000;
const rangeWithinMs = 15_000;

function findNode(client: RestClient, name: string): Promise<NodeObject | null> {
  return client.get<NodeObject>(nodes, name).catch((error) => isNotFound(error) ? null : Promise.reject(error));
}

/**
 * Waits until the cluster has removed a leaving machine of this name. The rollback of a failed join only asks for that,
 * and the Node stays Ready until it is done.
 * @param fetchRoster returns null if the joining machine may not read the roster
 * @returns the roster as it is then @throws {CliError}
 */
export async function awaitFormerMachine(
  client: RestClient,
  { name, waitMs }: { readonly name: string; readonly waitMs: number },
  fetchRoster: () => Promise<PublishedRoster | null>,
  time: Pick<Platform, "clock" | "timers">,
): Promise<PublishedRoster | null> {
  const result = await poll(time, { timeoutMs: waitMs, intervalMs: removalPollMs }, async () => {
    const published = await fetchRoster();
    if (published?.roster.machines.some((each) => each.name === name && each.state === "leaving")) return false;
    const annotations = (await findNode(client, name))?.metadata?.annotations ?? {};
    // The machine controller removes only the Nodes of joined machines.
    return !(leavingAnnotation in annotations && machineAddressAnnotation in annotations) && { published };
  });
  if (result !== undefined) return result.published;
  throw notReadyError(`The cluster has not yet removed the machine ${name}`, { hint: "try again later" });
}

/** Checks that the name is free. As in kubeadm, a NotReady Node's name may be reused. @throws {CliError} */
export async function requireFreeName(client: RestClient, name: string): Promise<void> {
  const node = await findNode(client, name);
  if (node === null || canBeTakenOver(node)) return;
  throw failedError(`The cluster has a node named "${name}" already`, { hint: "choose another with --node-name" });
}

/**
 * Creates this machine's Node, or takes over a reusable one.
 * @param address where other machines reach this one @param timeoutMs after which the cluster drops an unfinished join
 * @returns the time of the join, which is later than that of the Node's former machine
 */
export async function makeNode(
  client: RestClient,
  { name, address, timeoutMs }: {
    readonly name: string;
    readonly address: string;
    readonly timeoutMs?: number | undefined;
  },
  { clock, timers }: Pick<Platform, "clock" | "timers">,
): Promise<number> {
  const now = Math.floor(clock.now());
  const annotations = {
    [machineAddressAnnotation]: address,
    [joinedAtAnnotation]: `${now}`,
    ...timeoutMs !== undefined &&
      { [joinTimeoutAnnotation]: `${timeoutMs} ms from ${new Date(clock.now()).toISOString()}` },
  };
  for (let waitedMs = 0;; waitedMs += pollIntervalMs) {
    try {
      await client.create<NodeObject>(nodes, { metadata: { name, annotations } });
      return now;
    } catch (error) {
      if (!isAlreadyExists(error) || waitedMs >= madeWithinMs) throw error;
    }
    await requireFreeName(client, name);
    const { metadata } = await client.get<NodeObject>(nodes, name);
    // A machine that has announced its departure is about to be removed.
    if (metadata?.annotations?.[leavingAnnotation] === undefined) {
      // The former machine's clock may have been ahead of this one.
      const joinedAtMs = Math.max(now, joinedAtMsOf(metadata) + 1);
      await client.patch(nodes, { name }, "merge", {
        metadata: {
          annotations: { [joinTimeoutAnnotation]: null, ...annotations, [joinedAtAnnotation]: `${joinedAtMs}` },
        },
      });
      return joinedAtMs;
    }
    await timers.sleep(pollIntervalMs);
  }
}

function joinedAtMsOf(metadata: Node["metadata"]): number {
  return Number(metadata?.annotations?.[joinedAtAnnotation]) || 0;
}

/**
 * Returns whether a machine that joined later holds this machine's Node. Addresses cannot tell that: a successor may
 * have the same one, and a restored Node may show an outdated one.
 */
export async function isTakenOver(
  client: RestClient,
  { node, joinedAtMs = 0 }: Pick<JoinedMachine, "node" | "joinedAtMs">,
): Promise<boolean> {
  return joinedAtMsOf((await findNode(client, node))?.metadata) > joinedAtMs;
}

export async function clearJoinTimeout(client: RestClient, name: string): Promise<void> {
  await client.patch(nodes, { name }, "merge", { metadata: { annotations: { [joinTimeoutAnnotation]: null } } });
}

export async function setVxlan(client: RestClient, name: string, isUsed: boolean): Promise<void> {
  const annotations = { [vxlanAnnotation]: isUsed ? "true" : null };
  await client.patch(nodes, { name }, "merge", { metadata: { annotations } });
}

/** Returns the worker number of a pod CIDR, such as 237 for `10.64.237.0/24`. */
export function workerNumberOf(podCidr: string): number {
  return Number(podCidr.split(".")[2]);
}

export async function awaitPodCidr(
  client: RestClient,
  name: string,
  time: Pick<Platform, "clock" | "timers">,
): Promise<string> {
  const read = async () => (await client.get<NodeObject>(nodes, name)).spec?.podCIDR;
  const podCidr = await poll(time, { timeoutMs: rangeWithinMs, intervalMs: pollIntervalMs }, read);
  if (podCidr !== undefined) return podCidr;
  throw notReadyError("The cluster has given this machine no addresses for its pods", {
    hint: "on the cluster's machine: deno task cluster logs machines",
  });
}

/** Marks the Node as leaving, so the machine controller deletes it unless another address has taken it over. */
export async function announceLeaving(
  client: RestClient,
  { name, address }: { readonly name: string; readonly address: string | undefined },
): Promise<void> {
  const holder = (await client.get<NodeObject>(nodes, name)).metadata?.annotations?.[machineAddressAnnotation];
  if (address !== undefined && holder !== address) return;
  await client.patch(nodes, { name }, "merge", { metadata: { annotations: { [leavingAnnotation]: "true" } } });
}
