/** Deletes the Nodes of terminated machines, as Kubernetes's cloud node lifecycle controller does. */
import { nodes } from "../../../api/resources.ts";
import { isReady, timersOf } from "../../../cluster/model/mod.ts";
import type { ClusterView } from "../observers/cluster_view.ts";
import type { Subject } from "../subjects/subject.ts";

/** Checks the Nodes in each node monitor period, until all are deleted or the view is disposed. */
export async function deleteOnceNotReady(
  names: readonly string[],
  { subject: { client, cluster: { spec }, platform }, view }: { readonly subject: Subject; readonly view: ClusterView },
): Promise<void> {
  const { monitorPeriodMs } = timersOf(spec.timers, spec.timerOverrides).node;
  const remaining = () => names.flatMap((name) => view.nodes.get(name) ?? []);
  while (remaining().length > 0) {
    await platform.timers.sleep(monitorPeriodMs, view.disposed).catch(() => {});
    if (view.disposed.aborted) return;
    // The API may be down with the machines, so a deletion that fails is repeated in the next period.
    await Promise.allSettled(
      remaining().filter((node) => !isReady(node)).map(({ metadata }) => client.delete(nodes, metadata?.name ?? "")),
    );
  }
}
