/** Records what happens to nodes and pods by watching the store's members directly, so that no fault hides or delays it. */
import { findCondition } from "../../../api/conditions.ts";
import type { Lease, Node, Pod } from "../../../api/gen/types.ts";
import { isPodReady } from "../../../api/pods.ts";
import { parseObject } from "../../../apiserver/watchcache/splice.ts";
import { fromUtf8, prefixEnd, utf8 } from "../../../base/bytes.ts";
import type { SimCluster } from "../../../cluster/sim/mod.ts";
import type { Member } from "../../../store/mod.ts";
import type { StoreEvent } from "../../../store/types.ts";

export interface Change {
  readonly atMs: number;
  readonly kind: "heartbeat" | "Ready" | "NotReady" | "tainted" | "untainted" | "pod ready" | "pod unready" | "evicted";
  readonly node: string;
  readonly pod?: string;
}

const prefix = utf8("/registry/");

export class History {
  readonly changes: Change[] = [];
  /** The `leaseTransitions` of each Lease in kube-system, by its name. */
  readonly transitions = new Map<string, number>();
  readonly #cluster: SimCluster;
  readonly #watched = new WeakSet<Member>();
  readonly #pods = new Map<string, Pod>();
  /** The last value of each fact, so that only its changes are recorded. */
  readonly #facts = new Map<string, Change["kind"]>();
  #revision = 0;

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
  }

  /** Watches the members that have started since the last call. */
  follow(): void {
    for (const member of this.#cluster.members()) {
      if (this.#watched.has(member)) continue;
      this.#watched.add(member);
      member.store.watch({ key: prefix, rangeEnd: prefixEnd(prefix), startRevision: this.#revision + 1 }, {
        onEvents: (events, revision) => {
          for (const event of events) if (event.kv.modRevision > this.#revision) this.#record(event);
          this.#revision = Math.max(this.#revision, revision);
        },
        onClose: () => void this.#watched.delete(member),
      });
    }
  }

  /** The pods that exist and are not being deleted. */
  get pods(): Pod[] {
    return [...this.#pods.values()];
  }

  #record({ type, kv }: StoreEvent): void {
    const key = fromUtf8(kv.key);
    const name = key.slice(key.lastIndexOf("/") + 1);
    if (key.startsWith("/registry/leases/kube-node-lease/")) this.#add({ kind: "heartbeat", node: name });
    if (key.startsWith("/registry/leases/kube-system/") && type === "put") {
      this.transitions.set(name, (parseObject(kv.value) as Lease).spec?.leaseTransitions ?? 0);
    }
    if (key.startsWith("/registry/minions/") && type === "put") this.#recordNode(name, parseObject(kv.value) as Node);
    if (key.startsWith("/registry/pods/")) this.#recordPod(name, type === "put" ? parseObject(kv.value) as Pod : null);
  }

  #recordNode(node: string, object: Node): void {
    const isReady = findCondition(object, "Ready")?.status === "True";
    const isTainted = object.spec?.taints?.some(({ effect }) => effect === "NoExecute");
    this.#note(`condition of ${node}`, { kind: isReady ? "Ready" : "NotReady", node });
    this.#note(`taint of ${node}`, { kind: isTainted ? "tainted" : "untainted", node });
  }

  #recordPod(pod: string, object: Pod | null): void {
    const known = this.#pods.get(pod);
    if (object === null || object.metadata?.deletionTimestamp !== undefined) {
      if (this.#pods.delete(pod)) this.#add({ kind: "evicted", node: known?.spec?.nodeName ?? "", pod });
      return;
    }
    this.#pods.set(pod, object);
    const node = object.spec?.nodeName ?? "";
    const isReady = isPodReady(object);
    const wasReady = known !== undefined && isPodReady(known);
    if (isReady !== wasReady) this.#add({ kind: isReady ? "pod ready" : "pod unready", node, pod });
  }

  #note(fact: string, change: Omit<Change, "atMs">): void {
    if (this.#facts.get(fact) !== change.kind) this.#add(change);
    this.#facts.set(fact, change.kind);
  }

  #add(change: Omit<Change, "atMs">): void {
    this.changes.push({ atMs: this.#cluster.clock.nowMs, ...change });
  }
}
