/** Says what a controller and admission make of an evicted pod. The casts follow a check of the kind. */
import type { Job, PersistentVolumeClaim, Pod, StatefulSet } from "../../api/gen/types.ts";
import { equalJson } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { persistentVolumeClaims, pods } from "../../api/resources.ts";
import type { Features } from "../../api/versions/mod.ts";
import { priorIndexFailures } from "../../controllers/core/job_failures.ts";
import { firstOrdinal, ordinalOfPodName, revisionOf, statefulPod } from "../../controllers/core/stateful_pods.ts";
import { partitionOf } from "../../controllers/core/stateful_set.ts";
import { nameOf, ofKind, ownerNameOf, podPartOf } from "../objects/objects.ts";
import type { PodOwner } from "../objects/owners.ts";
import { type ClusterContents, type ClusterPod, isEnding } from "./contents.ts";
import {
  isSizedByAutoscaler,
  settledTemplateOf,
  withLargerResources,
  withoutDefaultResources,
  withoutKnownDefaults,
} from "./default_resources.ts";
import { injectedInto, templateKeyOf, withInjected, withLaterInjection } from "./injection.ts";
import { ephemeralClaimsOf } from "./new_pods.ts";
import { Quotas } from "./placement/quotas.ts";
import { withoutEdits } from "./unedited_pods.ts";
import { classDefaulterOf } from "./volumes.ts";
import type { AdmittedPod } from "./writes/admission.ts";
import { Readmission } from "./writes/readmission.ts";

/** This is the API's default. */
const defaultBackoffLimit = 6;

export class Replacements {
  readonly #objects: ReadonlyMap<string, KubeObject>;
  readonly #features: Features;
  readonly #listedKinds: ReadonlySet<string>;
  readonly #quotas: Quotas;
  readonly #admission: Readmission;
  readonly #withClass: ReturnType<typeof classDefaulterOf>;
  /** The pods that count against the quotas. */
  readonly #charged: Set<ClusterPod>;
  /** The number of evicted pods of each Job, by its name. */
  readonly #failures = new Map<string, number>();
  /** Every trial that evicts a pod gets the same successor, which admission prepares once. */
  readonly #successors = new WeakMap<Readonly<Pod>, AdmittedPod>();
  /** The cluster's pods by `templateKeyOf`. */
  readonly #siblings: ReadonlyMap<string, readonly Pod[]>;
  /** The part that webhooks have last injected into each of those groups. */
  readonly #injected = new Map<string, Pod | undefined>();

  constructor({ objects, pods, replaced, listedKinds }: ClusterContents, features: Features) {
    this.#features = features;
    this.#listedKinds = listedKinds;
    this.#withClass = classDefaulterOf(objects);
    this.#objects = new Map(objects.map((each) => [nameOf(each), each]));
    this.#charged = new Set(pods.filter((each) => each.refusal === undefined && !isEnding(each) && !each.hook));
    const present = [...this.#charged].map(({ pod }) => pod);
    // An operator may give each of its pods other containers.
    const copies = [...this.#charged].filter(({ owner }) => owner.managedBy === "controller");
    this.#siblings = Map.groupBy(copies.map(({ pod }) => pod), templateKeyOf);
    const ended = [...replaced, ...pods.filter(isEnding)].map(({ pod }) => pod);
    const reported = ofKind(objects, "ResourceQuota");
    this.#quotas = new Quotas(objects, { present, reported, ended });
    this.#admission = new Readmission({ objects, listedKinds }, features);
  }

  /** Returns a function that takes back what the other methods do for this pod from now on. */
  save(source: ClusterPod): () => void {
    const restoreQuotas = this.#quotas.save(source.owner.namespace);
    const wasCharged = this.#charged.has(source);
    const job = ownerNameOf(source.pod);
    const failures = this.#failures.get(job) ?? 0;
    return () => {
      restoreQuotas();
      if (wasCharged) this.#charged.add(source);
      else this.#charged.delete(source);
      this.#failures.set(job, failures);
    };
  }

  /** Gives back the quota of a pod that ends. @param pod the source's present pod, which may be a replacement */
  release(source: ClusterPod, pod: Readonly<Pod>): void {
    if (!this.#charged.delete(source)) return;
    for (const each of [pod, ...ephemeralClaimsOf(pod).map((claim) => this.#withClass(claim))]) {
      this.#quotas.release(each);
    }
  }

  /** Whether the cluster has a claim of this name. */
  hasClaim(claim: Readonly<PersistentVolumeClaim>): boolean {
    return this.#objects.has(nameOf(claim));
  }

  /** Admits new claims and charges them to the quotas. Returns the API's message about the first that it refuses. */
  admitClaims(claims: readonly PersistentVolumeClaim[]): string | undefined {
    return claims.values().map((each) => this.#withClass(each))
      .map((each) => this.#admission.refusalOf(each) ?? this.#quotas.charge(persistentVolumeClaims, each)).find(
        Boolean,
      );
  }

  /**
   * Returns the replacement, which keeps what webhooks have added to the pod. It is admitted anew, because the rules of
   * the namespace may have changed.
   * @param pod the one that is evicted, which may be a replacement itself
   * @param staying returns the pods of its owner that are not evicted with it
   */
  of(
    source: ClusterPod,
    pod: Readonly<Pod>,
    staying: () => readonly Pod[],
  ): AdmittedPod & { readonly hasJobFailed?: true } {
    const controller = this.#objects.get(ownerNameOf(pod));
    const failure = controller?.kind === "Job" ? this.#failureOf(controller as Job, pod) : undefined;
    this.release(source, pod);
    if (failure !== undefined) return { pod, refusal: failure, hasJobFailed: true };
    const next = controller?.kind === "StatefulSet" && this.#isOutdated(pod, controller as StatefulSet, staying)
      ? this.#ofTemplate(pod, successorOf(pod, controller) ?? pod, { mayBeOutdated: true })
      : this.#successors.getOrInsertComputed(
        pod,
        () => this.#copyOf(pod, successorOf(pod, controller), source.owner),
      );
    const refusal = next.refusal ??
      this.admitClaims(ephemeralClaimsOf(next.pod)) ??
      this.#quotas.charge(pods, next.pod);
    if (refusal !== undefined) return { pod: next.pod, refusal };
    this.#charged.add(source);
    return next;
  }

  /** Returns whether a StatefulSet would make the pod from a newer template, as during an update. */
  #isOutdated(pod: Readonly<Pod>, set: StatefulSet, staying: () => readonly Pod[]): boolean {
    const { currentRevision, updateRevision } = set.status ?? {};
    if (set.spec === undefined || updateRevision === undefined || ["", updateRevision].includes(revisionOf(pod))) {
      return false;
    }
    const hasPartition = set.spec.updateStrategy?.rollingUpdate !== undefined;
    const current = hasPartition ? 0 : staying().filter((each) => revisionOf(each) === currentRevision).length;
    const ordinal = ordinalOfPodName(set, pod.metadata?.name ?? "") ?? -1;
    return ordinal >= firstOrdinal(set) + partitionOf(set.spec, current, this.#features);
  }

  #copyOf(pod: Readonly<Pod>, successor: Pod | undefined, owner: PodOwner): AdmittedPod {
    // A StatefulSet creates a pod below its partition from an earlier template, which the input lacks.
    const hasTemplate = successor !== undefined && ["", revisionOf(pod)].includes(revisionOf(successor));
    const template = hasTemplate ? successor : settledTemplateOf(owner);
    const injected = this.#injected
      .getOrInsertComputed(templateKeyOf(pod), (key) => injectedInto(this.#siblings.get(key) ?? [], template));
    const original = withLaterInjection(withoutEdits(pod, successor), injected, template);
    const { overhead: _overhead, ...spec } = original.spec ?? { containers: [] };
    const given = { ...original, spec, status: {} };
    const same = this.#admission.prepare(given);
    const copy = withOverheadOf(pod, this.#withNewDefaults(given, same, template));
    // The template may be admitted where the pod is not, as when the namespace's node selector has changed.
    if (same.refusal !== undefined && copy.refusal !== undefined && hasTemplate) {
      return this.#ofTemplate(original, { ...successor, metadata: original.metadata ?? {} });
    }
    // Admission seldom changes anything, and then its copy need not be kept.
    return equalJson(copy.pod.spec, original.spec) ? { ...copy, pod: { ...original, status: {} } } : copy;
  }

  #ofTemplate(pod: Readonly<Pod>, successor: Readonly<Pod>, age = { mayBeOutdated: false }): AdmittedPod {
    const injected = injectedInto([pod], successor, age) ?? {};
    return withOverheadOf(pod, this.#admission.prepare(withInjected(successor, injected)));
  }

  /**
   * Admission judges the pod with the LimitRanges' present defaults. The result keeps each earlier amount that is
   * larger, because a webhook may have raised it, and would do so again. It loses those whose default is known to
   * be gone.
   * @param same what admission makes of the pod with its earlier defaults
   */
  #withNewDefaults(pod: Readonly<Pod>, same: AdmittedPod, template: Readonly<Pod> | undefined): AdmittedPod {
    // The autoscaler has replaced the stated requests, and only a template would show them.
    if (template === undefined && isSizedByAutoscaler(pod)) return same;
    const bare = withoutDefaultResources(pod, template);
    if (bare === pod) return same;
    const defaulted = this.#admission.prepare(bare);
    if (defaulted.refusal !== undefined) return defaulted;
    if (equalJson(same.pod.spec, defaulted.pod.spec)) return same;
    const complete = withLargerResources(defaulted.pod, withoutKnownDefaults(pod, this.#listedKinds));
    // The earlier defaults cannot return if the LimitRanges now forbid them.
    if (same.refusal !== undefined) return { pod: complete };
    return { pod: withLargerResources(complete, same.pod, { addsMissing: false }) };
  }

  /** A lost pod counts as a failure of its Job, unless a rule ignores disruptions. */
  #failureOf(job: Job, pod: Readonly<Pod>): string | undefined {
    const { podFailurePolicy, backoffLimitPerIndex, backoffLimit = defaultBackoffLimit } = job.spec ?? {};
    const { action = "Count" } =
      podFailurePolicy?.rules.find(({ onPodConditions }) =>
        onPodConditions?.some(({ type, status = "True" }) => type === "DisruptionTarget" && status === "True")
      ) ?? {};
    if (action === "Ignore") return undefined;
    const evicted = (this.#failures.get(nameOf(job)) ?? 0) + 1;
    this.#failures.set(nameOf(job), evicted);
    if (action !== "Count") return `its Job's podFailurePolicy answers a disruption with ${action}`;
    if (priorIndexFailures(pod).counted >= (backoffLimitPerIndex ?? Infinity)) {
      return `its index fails, because it exceeds the Job's backoffLimitPerIndex of ${backoffLimitPerIndex}`;
    }
    const isOver = (job.status?.failed ?? 0) + evicted > backoffLimit;
    return isOver ? `its Job fails, because the lost pods exceed its backoffLimit of ${backoffLimit}` : undefined;
  }
}

/** The input may lack the RuntimeClass from which a pod has its overhead. */
function withOverheadOf({ spec }: Readonly<Pod>, next: AdmittedPod): AdmittedPod {
  if (spec?.overhead !== undefined && next.pod.spec !== undefined) next.pod.spec.overhead ??= spec.overhead;
  return next;
}

/** Returns the pod that the controller's template gives, or undefined if the input lacks the template. */
function successorOf(pod: Readonly<Pod>, controller: KubeObject | undefined): Pod | undefined {
  // A stand-in for a controller has no UID, and a template without meaning.
  const template = controller?.metadata?.uid === undefined ? undefined : podPartOf(controller)?.pod;
  if (template === undefined || controller?.kind === "DaemonSet") return undefined;
  if (controller?.kind !== "StatefulSet") return template;
  const set = controller as StatefulSet;
  const ordinal = ordinalOfPodName(set, pod.metadata?.name ?? "");
  return ordinal === undefined ? undefined : statefulPod(set, ordinal, template, set.status?.updateRevision ?? "");
}
