/** Marks what a run creates in somebody's cluster, finds it again, and removes it. Nothing else is ever removed. */
import { hostname } from "node:os";
import type { KubeObject, ObjectMeta } from "../../../api/meta.ts";
import { namespaces, nodes, pods, type ResourceInfo } from "../../../api/resources.ts";
import { parseTime } from "../../../api/time.ts";
import { errorMessage } from "../../../base/errors.ts";
import { ApiError, type RestClient } from "../../../client/mod.ts";
import {
  currentUid,
  failedError,
  hostSystem,
  identifyProcess,
  readProcLink,
  signalProcess,
  tryRead,
} from "../../../cluster/system/mod.ts";
import { mapLimit, poll } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";

/** The namespaces and the simulated Nodes of a run have this label, whose value is the run's ID. */
export const runLabel = "sauropod.dev/run";
const processAnnotation = "sauropod.dev/process";

const removalTimeoutMs = 120_000;
const removalPollMs = 250;
const deletionsAtOnce = 16;
/** A run whose process cannot be seen from here is taken to have ended when it is this old. */
const longestRunMs = 24 * 3_600_000;

/** Returns the label of a run, and an annotation by which a later run in this place sees whether it has been killed. */
export function runMetadata(id: string): Pick<ObjectMeta, "labels" | "annotations"> {
  return { labels: { [runLabel]: id }, annotations: { [processAnnotation]: processText(Deno.pid) } };
}

function processText(pid: number): string {
  // Without /proc, the process table has only the processes of clusters.
  const state = hostSystem.hasProcfs ? identifyProcess(pid)?.startTime : signalProcess(pid, 0) && "running";
  return `${ownPlace()} ${pid} ${state || "gone"}`;
}

/** Names the processes that this one can see. Machines and containers share host names, and a user may see only their own. */
function ownPlace(): string {
  return [hostname(), currentUid(), tryRead("/proc/sys/kernel/random/boot_id"), readProcLink("self/ns/pid")].join("/");
}

/** @param metadata that of a run's namespace */
export function hasBeenKilled({ annotations = {}, creationTimestamp = "" }: ObjectMeta, nowMs: number): boolean {
  const owner = annotations[processAnnotation] ?? "";
  const [place, pid] = owner.split(" ");
  if (place === ownPlace()) return processText(Number(pid)) !== owner;
  return nowMs - (parseTime(creationTimestamp) ?? Infinity) > longestRunMs;
}

export interface KilledRun {
  readonly id: string;
  readonly namespaces: readonly string[];
}

/** Returns the runs that have ended without removing their objects. */
export async function findKilledRuns(client: RestClient, { clock }: Pick<Platform, "clock">): Promise<KilledRun[]> {
  const { items } = await client.list(namespaces, { labelSelector: runLabel });
  const left = items.filter(({ metadata = {} }) => hasBeenKilled(metadata, clock.now()));
  return [...Map.groupBy(left, ({ metadata }) => metadata?.labels?.[runLabel] ?? "")]
    .map(([id, own]) => ({ id, namespaces: own.map(({ metadata }) => metadata?.name ?? "") }));
}

/** Resolves when a run's objects are gone. It tries again while the API is down. @throws CliError that names them */
export async function removeRunObjects(id: string, client: RestClient, platform: Platform): Promise<void> {
  const labelSelector = `${runLabel}=${id}`;
  async function remove(
    info: ResourceInfo,
    objects: readonly KubeObject[],
    gracePeriodSeconds?: number,
  ): Promise<void> {
    await mapLimit(objects, deletionsAtOnce, async ({ metadata: { name = "", namespace, uid = "" } = {} }) => {
      const options = { preconditions: { uid }, ...gracePeriodSeconds !== undefined && { gracePeriodSeconds } };
      await client.delete(info, name, namespace, options).catch((error) => {
        if (!(error instanceof ApiError) || error.code !== 404 && error.code !== 409) throw error;
      });
    });
  }
  let obstacle = "";
  async function removeRest(): Promise<boolean> {
    // The Nodes go first, because a later run finds a killed one by its namespaces.
    const { items: ownNodes } = await client.list(nodes, { labelSelector });
    await remove(nodes, ownNodes);
    const { items: own } = await client.list(namespaces, { labelSelector });
    await remove(namespaces, own.filter(({ metadata }) => metadata?.deletionTimestamp === undefined));
    // A pod on a simulated Node has no kubelet that would confirm its end.
    for (const { metadata: { name: namespace = "" } = {} } of own) {
      await remove(pods, (await client.list(pods, { namespace })).items, 0);
    }
    obstacle = `namespace ${own.map(({ metadata }) => metadata?.name).join(", ")} is still terminating`;
    return ownNodes.length + own.length === 0;
  }
  const isGone = await poll(
    platform,
    { timeoutMs: removalTimeoutMs, intervalMs: removalPollMs },
    () => removeRest().catch((error) => void (obstacle = errorMessage(error))),
  );
  if (isGone) return;
  throw failedError(`Cannot remove what the run has created in your cluster: ${obstacle}`, {
    hint: `kubectl delete namespaces,nodes -l ${labelSelector}, or add --clean-up to the next run`,
  });
}
