/** Finds the pods that a run's client pods depend on, so that a fault of some other application is no pass. */
import type { Pod, ServicePort } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { controllerOf, findNamedPort, isMirrorPod, isPodTerminal } from "../../../api/pods.ts";
import { notReadyError } from "../../../cluster/system/portable.ts";
import { objectText } from "../../objects/objects.ts";
import type { PodTraffic } from "../experiment_file/types.ts";
import { type ClusterView, isClientPod, isDnsPod } from "../observers/cluster_view.ts";
import type { StepRow } from "../recording/rows.ts";
import type { HitSide } from "../steps/step_reach.ts";
import type { Subject } from "../subjects/subject.ts";
import { DependencyGraph } from "./dependency_graph.ts";

/** The kernel remembers a closed connection for a minute, so this period misses few. */
export const dependencyPeriodMs = 5_000;

export class ClientDependencies {
  readonly #subject: Pick<Subject, "podPeers">;
  readonly #view: ClusterView;
  readonly #graph = new DependencyGraph();
  /** The pods that share an owner or a Service. */
  readonly #applications = new DependencyGraph();
  /** The clients, by the UIDs of their pods. */
  readonly #clients = new Map<string, PodTraffic>();
  readonly #applicationPods = new Set<string>();

  constructor(subject: Pick<Subject, "podPeers">, view: ClusterView) {
    this.#subject = subject;
    this.#view = view;
  }

  /** @throws CliError if the client names a database that has no pod */
  addClient(podUid: string, traffic: PodTraffic): void {
    const { name, database } = traffic;
    if (database !== undefined && this.#view.podsOf(database).length === 0) {
      throw notReadyError(
        `the database of ${name}, ${objectText(database.resource.slice(0, -1), database)}, has no pod`,
      );
    }
    this.#clients.set(podUid, traffic);
  }

  /** Adds the pods and connections that exist now. */
  async observe(): Promise<void> {
    const view = this.#view;
    const pods = view.pods.list().filter((pod) => !isMirrorPod(pod) && !isPodTerminal(pod) && !isDnsPod(pod));
    for (const pod of pods) {
      if (!isClientPod(pod) && pod.metadata?.namespace !== "kube-system") this.#applicationPods.add(uidOf(pod));
      this.#join([uidOf(pod), ownerUidOf(pod)]);
    }
    for (const workload of view.workloads()) this.#join(view.ownerUidsOf(workload));
    for (const [client, { database }] of this.#clients) {
      for (const pod of database ? view.podsOf(database) : []) this.#graph.addNeed(client, uidOf(pod));
    }
    const podsByServiceAddress = new Map<string | undefined, readonly Readonly<Pod>[]>();
    const servicePorts = new Map<string | undefined, readonly ServicePort[] | undefined>();
    for (const { metadata: { namespace = "", name = "", uid = "" } = {}, spec } of view.services.list()) {
      const members = view.podsOf({ resource: "services", namespace, name });
      this.#applications.join([uid, ...members.map(uidOf)]);
      podsByServiceAddress.set(spec?.clusterIP, members);
      servicePorts.set(spec?.clusterIP, spec?.ports);
    }
    const podsAt = (address: string) =>
      (podsByServiceAddress.get(address) ?? view.pods.byIndex("ip", address)).filter((pod) => !isDnsPod(pod));
    for (const [node, own] of Map.groupBy(pods, ({ spec }) => spec?.nodeName)) {
      const peers = node === undefined ? undefined : await this.#subject.podPeers?.(node);
      for (const pod of own) {
        const uid = uidOf(pod);
        const { servers = [], clients = [], ports } = peers?.get(uid) ?? {};
        if (ports !== undefined && !isClientPod(pod)) this.#graph.addServer(uid, repositoryOf(pod) ?? "", ports);
        for (const { address, port } of servers) {
          for (const server of podsAt(address)) {
            const target = targetPortOf(servicePorts.get(address), port, server);
            if (target !== undefined) this.#graph.addCall(uid, uidOf(server), target);
          }
        }
        for (const { address, port } of clients) {
          for (const client of podsAt(address)) this.#graph.addCall(uidOf(client), uid, port);
        }
      }
    }
  }

  /** Returns for which clients a step hit only pods that they do not depend on. */
  missesOf(sides: readonly HitSide[]): Pick<StepRow, "unrelated" | "missedClients"> {
    if (sides.length === 0) return {};
    const unrelated = this.#missOfAll(sides);
    if (unrelated !== undefined) return { unrelated };
    const clients = Array.from(this.#clients, ([uid, { name }]) => ({ name, uid, uids: this.#graph.closureOf([uid]) }));
    const missedClients = clients.filter(({ uids }) => {
      // A fault of one client counts for all clients of its database. One without a seen connection may use any.
      const shared = clients.filter((other) => !other.uids.isDisjointFrom(uids))
        .map(({ uid }) => uid);
      return uids.size > 1 && hitInVain(sides, uids.union(new Set(shared))).length > 0;
    }).map(({ name }) => name);
    return missedClients.length > 0 ? { missedClients } : {};
  }

  /** Names what a step hit, for each client of whose database only the run's inference makes that a part. */
  inferenceOf(sides: readonly HitSide[]): Pick<StepRow, "inferred"> {
    // Without any connection, a step has either hit the cluster's only application or missed.
    if (this.#graph.closureOf(this.#clients.keys()).size <= this.#clients.size) return {};
    const inferred = [...this.#clients].flatMap(([uid, { name: client }]) => {
      const all = this.#graph.closureOf([uid]);
      const others = hitInVain(sides, this.#graph.nearestOf([uid]));
      const hit = others.find((each) => all.has(uidOf(each)) || all.has(ownerUidOf(each))) ?? others[0];
      return hit === undefined ? [] : { client, object: objectText(hit.kind?.toLowerCase() ?? "pod", hit.metadata) };
    });
    return inferred.length > 0 ? { inferred } : {};
  }

  #join(uids: readonly string[]): void {
    this.#graph.join(uids);
    this.#applications.join(uids);
  }

  #missOfAll(sides: readonly HitSide[]): string | undefined {
    const { uids, isKnown } = this.#dependencies();
    const [first, ...others] = hitInVain(sides, uids);
    if (first === undefined) return undefined;
    const hit = objectText(first.kind?.toLowerCase() ?? "pod", first.metadata) +
      (others.length > 0 ? ` and ${others.length} more` : "");
    const miss = isKnown
      ? `It hit only ${hit}, which no client was seen to depend on`
      : `It hit ${hit}, but the run saw no TCP connection of a client, and cannot tell which pods are the database`;
    return `${miss}. A client's field database can name them`;
  }

  #dependencies(): { readonly uids: ReadonlySet<string>; readonly isKnown: boolean } {
    const uids = this.#graph.closureOf(this.#clients.keys());
    if (uids.size > this.#clients.size) return { uids, isKnown: true };
    // Without a connection to go by, the database is known only if the cluster has no other application.
    const sole = this.#applications.closureOf(this.#applicationPods.values().take(1));
    const isKnown = sole.isSupersetOf(this.#applicationPods);
    return { uids: isKnown ? uids.union(sole) : uids, isKnown };
  }
}

/** Returns what a step hit instead, if it hit none of `uids` or lay between no two of them. */
function hitInVain(sides: readonly HitSide[], uids: ReadonlySet<string>): Readonly<KubeObject>[] {
  const matters = (each: Readonly<KubeObject>) => uids.has(uidOf(each)) || uids.has(ownerUidOf(each));
  const missed = sides.filter(({ objects, hasComponents }) =>
    !(hasComponents && sides.length > 1) && !objects.some(matters)
  );
  return sides.length - missed.length >= Math.min(2, sides.length) ? [] : missed.flatMap(({ objects }) => objects);
}

/** Returns the port at which a connection arrives in a pod. @param ports those of the Service that it passes, if any */
function targetPortOf(ports: readonly ServicePort[] | undefined, port: number, pod: Readonly<Pod>): number | undefined {
  const target = ports?.find((each) => each.port === port && each.protocol === "TCP")?.targetPort ?? port;
  return typeof target === "number" ? target : findNamedPort(pod, target, "TCP");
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
