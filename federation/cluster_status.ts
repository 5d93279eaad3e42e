/** Keeps each member's Cluster up to date: its Ready condition, health taint, version and capacity. */
import { setConditions } from "../api/conditions.ts";
import type { Node, Pod, Taint } from "../api/gen/types.ts";
import { equalJson } from "../api/json_value.ts";
import type { KubeObject } from "../api/meta.ts";
import { podRequests } from "../api/pods.ts";
import { nodes, pods } from "../api/resources.ts";
import { formatTime } from "../api/time.ts";
import { truncateUtf8 } from "../base/bytes.ts";
import { asRecord, text } from "../base/json.ts";
import { omitUndefined } from "../base/objects.ts";
import { referenceTo } from "../client/mod.ts";
import { type LifecycleScope, onChange } from "./context.ts";
import { type ResourceRequests, summarizeCapacity } from "./core/capacity.ts";
import { isHealthTaint, notReadyTaint, unreachableTaint } from "./core/names.ts";
import type { Hub } from "./hub.ts";
import { maxMessageBytes, summaryDelayMs } from "./limits.ts";
import { type Member, runWhileMemberReady } from "./members.ts";
import { clusters } from "./resources.ts";
import type { ClusterStatus } from "./types.ts";

/** The subset of a pod that is cached. */
interface PodUsage extends KubeObject {
  requests?: ResourceRequests;
}

export function startClusterStatus(context: Pick<Hub, "client" | "members" | "recorder" | "scope" | "deps">): void {
  const { client: hub, members, recorder, scope, deps } = context;
  const observations = new WeakMap<Member, ClusterStatus>();
  const queue = scope.queue(4, async (name) => {
    const member = members.get(name);
    if (member !== undefined) await writeStatus(member, observations.get(member) ?? {});
  });

  async function writeStatus(member: Member, observed: ClusterStatus): Promise<void> {
    const { cluster, isReady, failure, wasHeard } = member;
    // Keep the stored condition until this leader has a probe result of its own.
    if (isReady ? !wasHeard : failure === undefined && !wasHeard) return;
    const { reason, message } = isReady
      ? { reason: "ClusterReady", message: "The member is healthy and accepts workloads" }
      : failure ?? { reason: "ClusterNotReachable", message: "The member does not respond" };
    const now = deps.clock.now();
    const ready = {
      type: "Ready",
      status: isReady ? "True" : "False",
      reason,
      message: truncateUtf8(message, maxMessageBytes),
    };
    const status = {
      ...cluster.status,
      ...observed,
      conditions: setConditions(cluster.status?.conditions, [ready], now),
    };
    if (!equalJson(status, cluster.status)) {
      await hub.update(clusters, { ...cluster, status }, "status");
      if (cluster.status?.conditions?.find(({ type }) => type === "Ready")?.status === ready.status) return;
      return recorder.event(referenceTo(clusters, cluster), isReady ? "Normal" : "Warning", reason, message);
    }
    const key = isReady ? undefined : reason === "ClusterNotReachable" ? unreachableTaint : notReadyTaint;
    const taints = withHealthTaint(cluster.spec.taints ?? [], key, now);
    if (equalJson(taints, cluster.spec.taints ?? [])) return;
    await hub.update(clusters, { ...cluster, spec: { ...cluster.spec, taints } });
  }

  runWhileMemberReady(context, (member, memberScope) => {
    observeMember(member, memberScope, (observed) => {
      observations.set(member, { ...observations.get(member), ...observed });
      queue.add(member.name);
    });
  });
  members.subscribe({ added: (member) => member.subscribeReadiness(() => queue.add(member.name)) });
  onChange(members.clusters, ({ metadata }) => queue.add(metadata?.name ?? ""));
}

/** Replaces the health taint with `key`, and defaults `timeAdded`, from which NoExecute tolerations are counted. */
function withHealthTaint(taints: readonly Taint[], key: string | undefined, now: number): Taint[] {
  const kept = taints.filter((each) => !isHealthTaint(each) || each.key === key);
  const all = key === undefined || kept.some(isHealthTaint) ? kept : [...kept, { key, effect: "NoSchedule" }];
  return all.map((each) => ({ timeAdded: formatTime(now), ...each }));
}

function observeMember({ rest }: Member, scope: LifecycleScope, report: (observed: ClusterStatus) => void): void {
  const nodeInformer = scope.inform<Node>(rest, nodes, {
    transform: ({ metadata = {}, spec = {}, status = {} }) => ({
      metadata,
      spec,
      status: omitUndefined({ conditions: status.conditions, allocatable: status.allocatable }),
    }),
  });
  const podInformer = scope.inform<PodUsage>(rest, pods, {
    fieldSelector: "status.phase!=Succeeded,status.phase!=Failed",
    gatherMs: summaryDelayMs / 2,
    transform(pod) {
      const { name, namespace, uid, resourceVersion } = pod.metadata ?? {};
      return { metadata: omitUndefined({ name, namespace, uid, resourceVersion }), requests: podRequests(pod as Pod) };
    },
  });
  const queue = scope.queue(1, async (what) => {
    report(
      what === "version"
        ? { kubernetesVersion: text(asRecord(await (await rest.raw("/version")).json())["gitVersion"]) }
        : summarizeCapacity(nodeInformer.list(), podInformer.list().map((pod) => pod.requests ?? new Map())),
    );
  });
  queue.add("version");
  void Promise.all([nodeInformer.synced, podInformer.synced]).then(() => {
    queue.add("capacity");
    // Re-read the version on node changes too, to detect upgrades that cause no API downtime.
    onChange(nodeInformer, () => ["version", "capacity"].forEach((what) => queue.addAfter(what, summaryDelayMs)));
    onChange(podInformer, () => queue.addAfter("capacity", summaryDelayMs));
  });
}
