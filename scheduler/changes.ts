import { equalJson } from "../api/json_value.ts";
import type { KubeObject } from "../api/meta.ts";
import { keyOf } from "../client/mod.ts";
import type { SchedulingQueue } from "./core/queue.ts";
import type { ClusterView } from "./core/view.ts";
import type { Lookups, SubscribableLister } from "./lookups.ts";

/** Forwards informer events to the view and the queue. @param apply runs a change with the current time */
export function watchChanges(
  { nodes, pods, namespaces, storage, devices, groups, selectorsLoaded }: Lookups,
  { view, queue }: { readonly view: ClusterView; readonly queue: SchedulingQueue },
  apply: (change: (now: number) => void) => void,
): void {
  function onAny(source: SubscribableLister<KubeObject>, change: (now: number, key: string) => void): void {
    const changed = (object: KubeObject) => apply((now) => change(now, keyOf(object)));
    source.subscribe({ added: changed, updated: changed, deleted: changed });
  }
  nodes.subscribe({
    added: (node) => apply((now) => view.setNode(undefined, node, now)),
    updated: (old, node) => apply((now) => view.setNode(old, node, now)),
    deleted: (node) => apply((now) => view.removeNode(node.metadata?.name ?? "", now)),
  });
  pods.subscribe({
    added: (pod) => apply((now) => view.setPod(undefined, pod, now)),
    updated: (old, pod) => apply((now) => view.setPod(old, pod, now)),
    deleted: (pod) => apply((now) => view.removePod(pod, now)),
  });
  const relabelled = () => apply((now) => view.namespaceChanged(now));
  namespaces.subscribe({
    added: relabelled,
    updated: (old, { metadata }) => equalJson(old.metadata?.labels, metadata?.labels) || relabelled(),
  });
  for (const source of storage) onAny(source, (now) => queue.wakeFor({ kind: "StorageChange" }, now));
  if (groups !== null) onAny(groups, (now, key) => view.groupChanged(key, now));

  const freed = () => apply((now) => queue.wakeFor({ kind: "DeviceChange" }, now));
  onAny(devices.classes, freed);
  onAny(devices.slices, freed);
  onAny(devices.taintRules, freed);
  devices.claims.subscribe({
    updated: (old, { status }) => old.status?.allocation !== undefined && status?.allocation === undefined && freed(),
    deleted: ({ status }) => status?.allocation !== undefined && freed(),
  });
  onAny(devices.claims, (now, key) => {
    for (const { metadata: { uid = "" } = {} } of pods.byIndex("claim", key)) {
      queue.reconsider(uid, now);
      queue.activate(uid);
    }
  });
  void selectorsLoaded.then(() => apply((now) => queue.reconsiderAll(now)));
}
