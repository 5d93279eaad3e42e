/** Finds the pods that a run's client pods depend on, so that a fault of some other application is no pass. */
import type { Pod } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { controllerOf, isMirrorPod, isPodTerminal } from "../../../api/pods.ts";
import type { Traffic } from "../file/types.ts";
import { objectText } from "../input/objects.ts";
import type { Subject } from "../subjects/subject.ts";
import { isClientPod } from "./client_pod.ts";
import { type ClusterView, isDnsPod } from "./cluster_view.ts";
import type { HitSide } from "./step_reach.ts";

/** The kernel remembers a closed connection for a minute, so this period misses few. */
export const dependencyPeriodMs = 5_000;

export class ClientDependencies {
  readonly #subject: Pick<Subject, "podPeers">;
  readonly #view: ClusterView;
  /** For the UID of a pod, a Service or an owner of pods, the UIDs of those that it needs. */
  readonly #needs = new Map<string, Set<string>>();
  readonly #clients = new Set<string>();
  readonly #applicationPods = new Set<string>();

  constructor(subject: Pick<Subject, "podPeers">, view: ClusterView) {
    this.#subject = subject;
    this.#view = view;
  }

  /** Adds the pods and connections that exist now. */
  async observe(traffic: readonly Traffic[]): Promise<void> {
    const view = this.#view;
    const pods = view.pods.list().filter((pod) => !isMirrorPod(pod) && !isPodTerminal(pod) && !isDnsPod(pod));
    for (const pod of pods) {
      if (isClientPod(pod)) this.#clients.add(uidOf(pod));
      else if (pod.metadata?.namespace !== "kube-system") this.#applicationPods.add(uidOf(pod));
      this.#join([uidOf(pod), ownerUidOf(pod)]);
    }
    for (const workload of view.workloads()) this.#join(view.ownerUidsOf(workload));
    const named = traffic.flatMap((each) => each.kind === "pod" && each.database ? view.podsOf(each.database) : []);
    for (const client of this.#clients) for (const pod of named) this.#addNeed(client, uidOf(pod));
    const podsByServiceAddress = new Map<string | undefined, readonly Readonly<Pod>[]>();
    for (const { metadata: { namespace = "", name = "", uid = "" } = {}, spec } of view.services.list()) {
      const members = view.podsOf({ resource: "services", namespace, name });
      this.#join([uid, ...members.map(uidOf)]);
      podsByServiceAddress.set(spec?.clusterIP, members);
    }
    const podsAt = (address: string) => podsByServiceAddress.get(address) ?? view.pods.byIndex("ip", address);
    for (const [node, own] of Map.groupBy(pods, ({ spec }) => spec?.nodeName)) {
      const peers = node === undefined ? undefined : await this.#subject.podPeers?.(node);
      for (const pod of own) {
        const { servers = [], clients = [] } = peers?.get(uidOf(pod)) ?? {};
        for (const server of [...servers].flatMap(podsAt)) this.#connect(pod, server);
        for (const client of [...clients].flatMap(podsAt)) this.#connect(client, pod);
      }
    }
  }

  /** Returns a sentence if a step hit pods, but not those of the clients or of what they depend on. */
  missOf(sides: readonly HitSide[]): string | undefined {
    const { uids, isKnown } = this.#dependencies();
    const matters = (each: Readonly<KubeObject>) => uids.has(uidOf(each)) || uids.has(ownerUidOf(each));
    const missed = sides.filter(({ objects, hasComponents }) =>
      !(hasComponents && sides.length > 1) && !objects.some(matters)
    );
    const [first, ...others] = missed.flatMap(({ objects }) => objects);
    if (first === undefined || sides.length - missed.length >= Math.min(2, sides.length)) return undefined;
    const hit = objectText(first.kind?.toLowerCase() ?? "pod", first.metadata) +
      (others.length > 0 ? ` and ${others.length} more` : "");
    const miss = isKnown
      ? `It hit only ${hit}, which no client was seen to depend on`
      : `It hit ${hit}, but the run saw no TCP connection of a client, and cannot tell which pods are the database`;
    return `${miss}. A client's field database can name them`;
  }

  #dependencies(): { readonly uids: ReadonlySet<string>; readonly isKnown: boolean } {
    const uids = this.#closureOf(this.#clients);
    if (uids.size > this.#clients.size) return { uids, isKnown: true };
    // Without a connection to go by, the database is known only if the cluster has no other application.
    const sole = this.#closureOf(this.#applicationPods.values().take(1));
    const isKnown = sole.isSupersetOf(this.#applicationPods);
    return { uids: isKnown ? uids.union(sole) : uids, isKnown };
  }

  #closureOf(uids: Iterable<string>): Set<string> {
    const reached = new Set(uids);
    for (const uid of reached) for (const needed of this.#needs.get(uid) ?? []) reached.add(needed);
    return reached;
  }

  /** A replica connects to its primary, as any application does, and differs from those by running the same image. */
  #connect(client: Readonly<Pod>, server: Readonly<Pod>): void {
    if (isDnsPod(server)) return;
    this.#addNeed(uidOf(client), uidOf(server));
    if (repositoryOf(client) === repositoryOf(server)) this.#addNeed(uidOf(server), uidOf(client));
  }

  #join([first = "", ...others]: readonly string[]): void {
    for (const other of others) {
      this.#addNeed(first, other);
      this.#addNeed(other, first);
    }
  }

  #addNeed(uid: string, needed: string): void {
    this.#needs.set(uid, (this.#needs.get(uid) ?? new Set<string>()).add(needed));
  }
}

function uidOf({ metadata }: Readonly<KubeObject>): string {
  return metadata?.uid ?? "";
}

function ownerUidOf(object: Readonly<KubeObject>): string {
  return controllerOf(object.metadata)?.uid ?? uidOf(object);
}

/** Unrelated pods may have the same sidecar, so only the first container counts. */
function repositoryOf({ spec }: Readonly<Pod>): string | undefined {
  return spec?.containers[0]?.image?.replace(/(:[\w.-]+)?(@.*)?$/, "");
}
