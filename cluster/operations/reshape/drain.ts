import type { Pod } from "../../../api/gen/types.ts";
import { controllerOf, isPodTerminal, staysWithNode } from "../../../api/pods.ts";
import { nodes, pods } from "../../../api/resources.ts";
import { ApiError, isNotFound, nullIfNotFound } from "../../../client/mod.ts";
import { failedError } from "../../system/portable.ts";
import type { ReconfigureContext } from "./reshaping.ts";
import { waitFor, type Waiting } from "./wait_for.ts";

const listedPodsMax = 5;

/**
 * Drains nodes as `kubectl drain --ignore-daemonsets --delete-emptydir-data` does.
 * @param options.force also deletes pods without a controller, and ignores disruption budgets
 * @param options.spares selects further pods that stay on the nodes
 */
export async function drain(
  reshaping: Pick<ReconfigureContext, "client"> & Waiting,
  names: readonly string[],
  { force, onRefused, spares }: {
    readonly force: boolean;
    readonly spares?: (pod: Pod) => boolean;
    readonly onRefused?: ((reason: string) => void) | undefined;
  },
): Promise<void> {
  const { client } = reshaping;
  const evictablePods = async () =>
    (await listPodsOnNodes(reshaping, names)).filter((pod) => !staysWithNode(pod) && !spares?.(pod));
  const unowned = (await evictablePods()).filter((pod) => !controllerOf(pod.metadata) && !isPodTerminal(pod));
  if (unowned.length > 0 && !force) {
    throw failedError(`No controller would recreate these pods: ${podNamesText(unowned)}`, {
      hint: "nothing was changed; --force deletes them",
    });
  }
  for (const name of names) {
    await client.patch(nodes, { name }, "merge", { spec: { unschedulable: true } }).catch(nullIfNotFound);
  }
  await waitFor(reshaping, async () => {
    const remainingPods = await evictablePods();
    let reason = "";
    for (const { metadata: { name = "", namespace = "", deletionTimestamp } = {} } of remainingPods) {
      if (deletionTimestamp !== undefined) continue;
      try {
        if (force) await client.delete(pods, name, namespace);
        else await evictPod(client, name, namespace);
      } catch (error) {
        if (!(error instanceof ApiError)) throw error;
        if (isNotFound(error)) continue;
        reason = `. ${error.message}`;
        onRefused?.(error.message);
      }
    }
    return remainingPods.length === 0 ? null : `These pods have not left: ${podNamesText(remainingPods)}${reason}`;
  }, "the nodes stay cordoned until kubectl uncordon; --wait 5m allows more time, --force ignores disruption budgets");
}

/** @throws ApiError, with the code 429 if a disruption budget forbids the eviction for now */
export async function evictPod(client: ReconfigureContext["client"], name: string, namespace: string): Promise<void> {
  const eviction = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name, namespace } };
  await client.createSubresource(pods, { name, namespace, subresource: "eviction" }, eviction);
}

export async function listPodsOnNodes(
  { client }: Pick<ReconfigureContext, "client">,
  names: readonly string[],
): Promise<Pod[]> {
  const { items } = await client.list<Pod>(
    pods,
    names.length === 1 ? { fieldSelector: `spec.nodeName=${names[0]}` } : {},
  );
  const nodeNames = new Set(names);
  return items.filter(({ spec }) => nodeNames.has(spec?.nodeName ?? ""));
}

function podNamesText(some: readonly Pod[]): string {
  const names = some.slice(0, listedPodsMax).map(({ metadata }) => `${metadata?.namespace}/${metadata?.name}`).join(
    ", ",
  );
  return some.length > listedPodsMax ? `${names} and ${some.length - listedPodsMax} more` : names;
}
