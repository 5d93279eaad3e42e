/** Says what a controller and admission make of an evicted pod. The casts follow a check of the kind. */
import type { Job, Pod, PodSpec, StatefulSet } from "../../../api/gen/types.ts";
import { equalJson } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import type { Features } from "../../../api/versions/mod.ts";
import { priorIndexFailures } from "../../../controllers/core/job_failures.ts";
import { firstOrdinal, ordinalOfPodName, revisionOf, statefulPod } from "../../../controllers/core/stateful_pods.ts";
import { nameOf, objectText, ofKind, ownerNameOf, podPartOf } from "../../engine/input/objects.ts";
import { Admission, type AdmittedPod } from "./admission.ts";
import { requestsOf } from "./amounts.ts";
import { type ClusterContents, type ClusterPod, isEnding } from "./contents.ts";
import { ephemeralClaimsOf, needsMore, withInjectedContainers, withoutDefaultResources } from "./new_pods.ts";
import { Quotas } from "./quotas.ts";

/** This is the API's default. */
const defaultBackoffLimit = 6;

export class Replacements {
  readonly #objects: ReadonlyMap<string, KubeObject>;
  readonly #quotas: Quotas;
  readonly #admission: Admission;
  /** The pods that count against the quotas. */
  readonly #charged: Set<ClusterPod>;
  /** The number of evicted pods of each Job, by its name. */
  readonly #failures = new Map<string, number>();
  /** Every trial that evicts a pod gets the same successor, which admission prepares once. */
  readonly #successors = new WeakMap<Readonly<Pod>, AdmittedPod>();

  constructor({ objects, pods, replaced, listedKinds }: ClusterContents, features: Features) {
    this.#objects = new Map(objects.map((each) => [nameOf(each), each]));
    this.#charged = new Set(pods.filter((each) => each.refusal === undefined && !isEnding(each) && !each.hook));
    const present = [...this.#charged].map(({ pod }) => pod);
    const ended = [...replaced, ...pods.filter(isEnding)].map(({ pod }) => pod);
    const reported = ofKind(objects, "ResourceQuota");
    this.#quotas = new Quotas(objects, { present, reported, ended });
    // A pod that ran has had its account, so only the input's own list of them shows that it is gone.
    const knowsAccountsOf = (namespace: string) =>
      listedKinds.has("ServiceAccount") &&
      this.#objects.has(objectText("serviceaccount", { namespace, name: "default" }));
    this.#admission = new Admission(objects, { features, listedKinds, quotas: this.#quotas, knowsAccountsOf });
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
    for (const each of [pod, ...ephemeralClaimsOf(pod)]) this.#quotas.release(each);
  }

  /**
   * Returns the replacement, which keeps what webhooks have added to the pod. It is admitted anew, because the rules of
   * the namespace may have changed. @param pod the one that is evicted, which may be a replacement itself
   */
  of(source: ClusterPod, pod: Readonly<Pod>): AdmittedPod & { readonly hasJobFailed?: true } {
    const { owner } = source;
    const controller = this.#objects.get(ownerNameOf(pod));
    const failure = controller?.kind === "Job" ? this.#failureOf(controller as Job, pod) : undefined;
    this.release(source, pod);
    if (failure !== undefined) return { pod, refusal: failure, hasJobFailed: true };
    const next = this.#successors.getOrInsertComputed(pod, () => this.#successorOf(pod, controller, owner));
    const refusal = next.refusal ??
      ephemeralClaimsOf(next.pod).values().map((each) => this.#admission.refusalOf(each)).find(Boolean) ??
      this.#admission.charge(next.pod);
    if (refusal !== undefined) return { pod: next.pod, refusal };
    this.#charged.add(source);
    return next;
  }

  #successorOf(pod: Readonly<Pod>, controller: KubeObject | undefined, owner: object): AdmittedPod {
    const { overhead: _overhead, ...spec } = pod.spec ?? { containers: [] };
    const successor = successorOf(pod, controller);
    const original = successor !== undefined && (pod.metadata?.generation ?? 1) > 1
      ? withoutEdits(spec, successor)
      : spec;
    const same = successor !== undefined && isOutdated(pod, controller)
      ? undefined
      : this.#prepareAgain({ ...pod, spec: original, status: {} }, owner);
    // The template may get other defaults than the pod once did, and be admitted where the pod is not.
    const next = same !== undefined && (same.refusal === undefined || successor === undefined)
      ? same
      : this.#admission.prepare(withInjectedContainers(successor ?? pod, pod), owner);
    if (pod.spec?.overhead !== undefined && next.pod.spec !== undefined) next.pod.spec.overhead ??= pod.spec.overhead;
    // Admission seldom changes anything, and then the copy need not be kept.
    const isSame = next === same && equalJson(next.pod.spec, pod.spec);
    return isSame ? { ...next, pod: { ...pod, status: {} } } : next;
  }

  /** A LimitRange's present defaults count only if they are larger, because a webhook may have raised the pod's. */
  #prepareAgain(pod: Readonly<Pod>, owner: object): AdmittedPod {
    const same = this.#admission.prepare(pod, owner);
    const bare = withoutDefaultResources(pod);
    if (bare === pod) return same;
    const defaulted = this.#admission.prepare(bare, owner);
    return needsMore(defaulted.pod, same.pod) ? defaulted : same;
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

/** A pod whose spec has changed since its creation may have been shrunk or given tolerations, which no replacement gets. */
function withoutEdits(spec: PodSpec, { spec: template }: Readonly<Pod>): PodSpec {
  const containers = spec.containers.map((each) => {
    const stated = template?.containers.find(({ name }) => name === each.name) ?? each;
    const isShrunk = needsMore({ spec: { containers: [stated] } }, { spec: { containers: [each] } });
    return isShrunk ? { ...each, resources: stated.resources ?? {} } : each;
  });
  // Admission adds the tolerations of a node's conditions and of extended resources.
  const tolerations = spec.tolerations?.filter(({ key = "" }) =>
    key.startsWith("node.kubernetes.io/") || key in requestsOf({ spec }) ||
    template?.tolerations?.some((each) => (each.key ?? "") === key)
  );
  return { ...spec, containers, ...tolerations && { tolerations } };
}

/** Returns whether a StatefulSet would make the pod from a newer template, as during an update. */
export function isOutdated(pod: Readonly<Pod>, controller: KubeObject | undefined): boolean {
  if (controller?.kind !== "StatefulSet") return false;
  const set = controller as StatefulSet;
  const ordinal = ordinalOfPodName(set, pod.metadata?.name ?? "") ?? -1;
  const revision = set.status?.updateRevision;
  return ordinal >= firstOrdinal(set) + (set.spec?.updateStrategy?.rollingUpdate?.partition ?? 0) &&
    revision !== undefined && revisionOf(pod) !== "" && revisionOf(pod) !== revision;
}

/** Returns the pod that the controller's template gives, or undefined if the input lacks the template. */
function successorOf(pod: Readonly<Pod>, controller: KubeObject | undefined): Pod | undefined {
  // A stand-in for a controller has no UID, and a template without meaning.
  const template = controller?.metadata?.uid === undefined ? undefined : podPartOf(controller)?.pod;
  if (template === undefined || controller?.kind === "DaemonSet") return undefined;
  if (controller?.kind !== "StatefulSet") return { ...pod, spec: template.spec };
  const set = controller as StatefulSet;
  const ordinal = ordinalOfPodName(set, pod.metadata?.name ?? "");
  return ordinal === undefined ? undefined : statefulPod(set, ordinal, template, set.status?.updateRevision ?? "");
}
