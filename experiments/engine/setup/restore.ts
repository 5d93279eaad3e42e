/** Creates the objects of a dump: first the pods, and then the controllers, which adopt them. */
import type { ControllerRevision, Pod, Secret, StatefulSet } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { isPodReady, isPodTerminal } from "../../../api/pods.ts";
import { apiVersionOf, namespaces as namespaceResource, nodes, resources } from "../../../api/resources.ts";
import { must } from "../../../base/assert.ts";
import { ApiError, isAlreadyExists, keyOf, nullIfNotFound } from "../../../client/mod.ts";
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import { applyObject } from "../../../cluster/operations/lifecycle/portable.ts";
import { notReadyError, usageError } from "../../../cluster/system/portable.ts";
import { accountNameOf } from "../../../controllers/core/account_token.ts";
import { templatePatch } from "../../../controllers/core/controller_revision.ts";
import { mapLimit, poll } from "../../../platform/async/mod.ts";
import { diskRankOf, ownerAnnotation, restoredOwnerOf, revisionLabel } from "../../input/completion/restored_pods.ts";
import { followsManifest } from "../../input/field_origins.ts";
import { infoOfObject, nameOf, namespaceOf, ofKind } from "../../objects/objects.ts";
import type { Doubt } from "../../report/doubts.ts";
import type { ContainerTimes } from "../experiment_file/types.ts";
import * as limits from "../limits.ts";
import type { ClusterView } from "../observers/cluster_view.ts";
import type { Subject } from "../subjects/subject.ts";
import { withTimes } from "./manifests.ts";
import { contestedReferences, withEarlyReference } from "./restored_owners.ts";

/** Each stage begins when the controllers have seen the one before it. */
const controllerStages: readonly (readonly string[])[] = [
  ["ControllerRevision", "ReplicaSet", "ReplicationController"],
  ["StatefulSet", "DaemonSet", "Deployment"],
];
/** These come last, so that quotas refuse nothing and budgets find the owners of their pods. */
const policyKinds: readonly string[] = ["PodDisruptionBudget", "LimitRange", "ResourceQuota"];
const laterKinds: readonly string[] = [...controllerStages.flat(), ...policyKinds];
const stageMs = 2_000;
const concurrentRequests = 32;

export interface RestoreContext {
  readonly subject: Subject;
  readonly view: ClusterView;
  readonly containers: ContainerTimes;
  readonly signal: AbortSignal;
  /** The names of the objects that manifests update afterwards. */
  readonly updated: ReadonlySet<string>;
}

/** @returns a caveat if pods have moved, appeared or gone by the end @throws CliError */
export async function restore(dump: readonly ManifestObject[], context: RestoreContext): Promise<Doubt[]> {
  if (dump.length === 0) return [];
  const { subject: { client, platform }, view, containers, signal } = context;
  const timed = dump.map(({ object }) => withTimes(object, containers));
  const given = [...timed, ...revisionsOf(timed, ofKind<Pod>(timed, "Pod"))];
  const references = contestedReferences(given, context.subject);
  const objects = given.map((each) => withEarlyReference(each, references.get(each)));
  const pods = ofKind<Pod>(objects, "Pod");
  const stage = async (test: (kind: string) => boolean) => {
    await createAll(objects.filter(({ kind = "" }) => test(kind)), context);
    await platform.timers.sleep(stageMs, signal);
  };
  const namespaces = ofKind(objects, "Namespace");
  await createAll(namespaces.map(withoutPodSecurity), context);
  await createAll(accountsOfTokens(objects), context);
  await platform.timers.sleep(stageMs, signal);
  await stage((kind) => kind !== "Namespace" && kind !== "Pod" && !laterKinds.includes(kind));
  // The scheduler must know where the running pods are before it sees a pending one.
  const bound = pods.filter(({ spec }) => spec?.nodeName);
  const { 0: first = [], ...later } = Object.groupBy(bound, diskRankOf);
  await createAll(first, context);
  let starting = bound.filter(({ metadata }) => metadata?.annotations?.["sauropod.dev/never-ready"] === undefined);
  await poll(platform, { timeoutMs: 3 * limits.startTimeoutMs + containers.startMs, intervalMs: 1_000, signal }, () => {
    starting = starting.filter((each) => {
      const pod = view.pods.get(keyOf(each));
      return pod === undefined || !isPodReady(pod) && !isPodTerminal(pod);
    });
    return starting.length === 0;
  });
  if (starting[0] !== undefined) throw notReadyError(`${nameOf(starting[0])} of the dump does not become ready`);
  // These come after the pods that hold their disks, which would otherwise have to wait for them.
  for (const wave of Object.values(later)) {
    await createAll(wave ?? [], context);
    await platform.timers.sleep(stageMs, signal);
  }
  await createAll(pods.filter(({ spec }) => !spec?.nodeName), context);
  await platform.timers.sleep(stageMs, signal);
  for (const kinds of controllerStages) await stage((kind) => kinds.includes(kind));
  await mapLimit([...references], concurrentRequests, async ([object, reference]) => {
    const target = { name: object.metadata?.name ?? "", namespace: namespaceOf(object) };
    const patch = { metadata: { ownerReferences: [reference] } };
    await client.patch(must(infoOfObject(object), "a built-in kind"), target, "merge", patch).catch(nullIfNotFound);
  });
  for (const { metadata: { name = "", labels = {} } = {} } of namespaces) {
    if (!Object.keys(labels).some(isPodSecurityLabel)) continue;
    await client.patch(namespaceResource, { name }, "merge", { metadata: { labels } });
  }
  await stage((kind) => policyKinds.includes(kind));
  return pods.length === 0 ? [] : differences(pods, view);
}

function isPodSecurityLabel(key: string): boolean {
  return key.startsWith("pod-security.kubernetes.io/");
}

/** The pods were admitted once, and a policy that was tightened later holds only for their replacements. */
function withoutPodSecurity(namespace: KubeObject): KubeObject {
  const labels = Object.entries(namespace.metadata?.labels ?? {}).filter(([key]) => !isPodSecurityLabel(key));
  return { ...namespace, metadata: { ...namespace.metadata, labels: Object.fromEntries(labels) } };
}

/** A controller deletes a token whose account is missing, and a dump's accounts are not restored. */
function accountsOfTokens(objects: readonly KubeObject[]): KubeObject[] {
  return ofKind<Secret>(objects, "Secret").flatMap((secret) => {
    const name = accountNameOf(secret);
    return name ? { apiVersion: "v1", kind: "ServiceAccount", metadata: { name, namespace: namespaceOf(secret) } } : [];
  });
}

async function createAll(
  objects: readonly KubeObject[],
  { subject: { client, transport }, signal, updated }: RestoreContext,
): Promise<void> {
  const queue = objects.values();
  await Promise.all(Array.from({ length: concurrentRequests }, async () => {
    for (let object = queue.next().value; object !== undefined; object = queue.next().value) {
      signal.throwIfAborted();
      const { apiVersion, kind } = object;
      const info = resources.find((each) => each.kind === kind && apiVersionOf(each) === apiVersion);
      try {
        // A kubelet has already registered each Node.
        if (kind === "Node") await client.patch(nodes, { name: object.metadata?.name ?? "" }, "merge", object);
        else if (updated.has(nameOf(object)) && followsManifest(object)) {
          // An apply removes only the fields that the same manager has applied before. The manifest
          // already has those that the update keeps.
          const failure = await applyObject(object, transport);
          if (failure !== null) throw usageError(`Cannot restore ${nameOf(object)}: ${failure.message}`);
        } else await client.create(must(info, "a built-in kind"), object, { ignoresResult: true });
      } catch (cause) {
        if (isAlreadyExists(cause)) continue;
        if (!(cause instanceof ApiError)) throw cause;
        throw usageError(`Cannot restore ${nameOf(object)}: ${cause.message}`, { cause });
      }
    }
  }));
}

/** Returns the revision that each StatefulSet's or DaemonSet's pods name, with the present template. */
function revisionsOf(objects: readonly KubeObject[], pods: readonly Pod[]): ControllerRevision[] {
  const labelled = Map.groupBy(pods.filter(({ metadata }) => metadata?.labels?.[revisionLabel]), restoredOwnerOf);
  // Both kinds have the fields that are read.
  return ["StatefulSet", "DaemonSet"].flatMap((kind) => ofKind<StatefulSet>(objects, kind)).flatMap((owner) => {
    const { template = {} } = owner.spec ?? {};
    const namespace = namespaceOf(owner);
    const pod = labelled.get(nameOf(owner))?.[0];
    const hash = pod?.metadata?.labels?.[revisionLabel];
    if (hash === undefined) return [];
    const name = owner.kind === "StatefulSet" ? hash : `${owner.metadata?.name}-${hash}`;
    const labels = { ...template.metadata?.labels, ...owner.kind === "DaemonSet" && { [revisionLabel]: hash } };
    const metadata = { name, namespace, labels, annotations: { [ownerAnnotation]: nameOf(owner) } };
    return [{
      apiVersion: "apps/v1",
      kind: "ControllerRevision",
      metadata,
      data: templatePatch(template),
      revision: 1,
    }];
  });
}

/** Compares the cluster with the dump, so that a report never takes for granted that they are the same. */
function differences(dumped: readonly Pod[], view: ClusterView): Doubt[] {
  const before = new Map(dumped.map((pod) => [keyOf(pod), pod]));
  const running = view.pods.list().filter((pod) => !isPodTerminal(pod) && !pod.metadata?.deletionTimestamp);
  const after = new Map(running.map((pod) => [keyOf(pod), pod]));
  const changes = {
    "have gone": dumped.filter((pod) => !after.has(keyOf(pod))),
    "have appeared": running.filter((pod) => !before.has(keyOf(pod))),
    "were pending and now have a node": running.filter((pod) =>
      pod.spec?.nodeName && before.has(keyOf(pod)) && !before.get(keyOf(pod))?.spec?.nodeName
    ),
  };
  return Object.entries(changes).filter(([, pods]) => pods.length > 0).map(([what, pods]) => {
    const names = pods.slice(0, 3).map(nameOf).join(", ") + (pods.length > 3 ? ` and ${pods.length - 3} more` : "");
    const text = `The run does not begin as the dump does. These pods ${what}: ${names}.`;
    return { code: "start-differs-from-dump", text };
  });
}
