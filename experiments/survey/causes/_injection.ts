/** The simulated pods of an update lack the containers that a webhook injects, and so use less than the real ones. */
import type { DaemonSet, Deployment, Pod, ResourceQuota } from "../../../api/gen/types.ts";
import { scaledValue } from "../../../api/int_or_string.ts";
import { allContainers, isPodTerminal } from "../../../api/pods.ts";
import { pods } from "../../../api/resources.ts";
import { defaultFeatures } from "../../../api/versions/mod.ts";
import { withoutKnownDefaults } from "../../model/default_resources.ts";
import { injectedBefore, withInjected } from "../../model/injection.ts";
import { Quotas } from "../../model/placement/quotas.ts";
import { objectsOf, type Remark } from "../../model/remark.ts";
import { conflictingDefaultsTestOf, doubtfulDefaultsTestOf } from "../../model/uncertain_defaults.ts";
import { Readmission } from "../../model/writes/readmission.ts";
import { nameOf, ofKind } from "../../objects/objects.ts";
import type { Workload } from "../input/application.ts";
import type { SurveySubject } from "../input/input.ts";
import { maximumOf } from "../losses.ts";
import { advice } from "../remedies/remedies.ts";
import type { Suspicion } from "../weakness.ts";

/** A workload of the manifests, with the pods that it has in the cluster. */
interface Change {
  readonly workload: Workload;
  readonly running: readonly Pod[];
  readonly injected: Pod | undefined;
  /** Whether a rollout or a scale-up makes new pods. */
  readonly makesPods: boolean;
}

/** The model's remarks on updates of which it does not know what a webhook makes. */
const unknownInjections = new Set<Remark["code"]>(["injection-changed", "injection-mixed", "injection-of-fields"]);

/** Returns at most one doubt for each updated workload. */
export function injectionDoubtsOf(subject: SurveySubject): Suspicion[] {
  const { remarks = [], application: { workloads } } = subject;
  const unknown = new Set(remarks.filter(({ code }) => unknownInjections.has(code)).flatMap(objectsOf));
  return [
    ...workloads.filter(({ name }) => unknown.has(name)).map((workload): Suspicion => ({
      blamed: workload,
      workload,
      severity: "warning",
      explanation: "A webhook may change its new pods in a way that the simulation leaves out.",
      remedy: advice("Try a new pod with kubectl's --dry-run=server."),
    })),
    ...refusalDoubtsOf(subject).filter(({ blamed }) => !unknown.has(blamed.name)),
  ];
}

/** Returns a doubt for each updated workload whose namespace may refuse its new pods with their injected containers. */
function refusalDoubtsOf(subject: SurveySubject): Suspicion[] {
  const changes = changesOf(subject);
  const injections = changes.filter(({ injected, makesPods }) => injected !== undefined && makesPods);
  if (injections.length === 0) return [];
  const all = subject.given.map(({ object }) => object);
  const objects = [...new Map(all.map((each) => [nameOf(each), each])).values()];
  const listedKinds = new Set(all.map(({ kind = "" }) => kind));
  const present = ofKind<Pod>(all, "Pod").filter((pod) => !isPodTerminal(pod));
  const reported = ofKind<ResourceQuota>(all, "ResourceQuota").filter(({ status }) => status !== undefined);
  const limiting = ofKind<ResourceQuota>(objects, "ResourceQuota").filter(limitsAmounts);
  // The simulation shows it if the template names an object that is missing.
  const admission = new Readmission({ objects, listedKinds: new Set() }, defaultFeatures);
  const hasConflict = conflictingDefaultsTestOf(objects);
  const isInDoubt = doubtfulDefaultsTestOf({ objects, listedKinds });

  function newPodOf({ workload: { namespace, template }, injected = {} }: Change): Pod {
    const own = { ...template, metadata: { ...template.metadata, namespace } };
    return withInjected(own, withoutKnownDefaults(injected, listedKinds));
  }
  const countOf = ({ workload, running }: Change) => workload.replicas ?? running.length;
  // The use of a quota peaks either at the start of a rollout, or when all workloads have only new pods.
  const atFirst = new Quotas(limiting, { present, reported, ended: [] });
  const atLast = new Quotas(limiting, { present, reported, ended: [] });
  for (const change of limiting.length === 0 ? [] : changes.filter(({ makesPods }) => makesPods)) {
    const pod = admission.prepare(newPodOf(change)).pod;
    for (const each of change.running) atLast.release(each);
    for (let i = 0; i < countOf(change); i++) atLast.count(pod);
  }

  function admitsAll(change: Change): boolean {
    const { workload, running, injected = {} } = change;
    const given = newPodOf(change);
    const { pod, refusal } = admission.prepare(given);
    if (refusal !== undefined || hasConflict(workload.namespace, given) || isInDoubt(injected)) return false;
    function hasRoom(quotas: Quotas, released: number, added: number): boolean {
      const restore = quotas.save(workload.namespace);
      for (let i = 0; i < released; i++) quotas.release(pod);
      const fits = Array.from({ length: added }).every(() => quotas.charge(pods, pod) === undefined);
      restore();
      return fits;
    }
    const peak = peakOf(workload, running.length);
    return hasRoom(atFirst, 0, peak - running.length) && hasRoom(atLast, countOf(change), peak);
  }

  return injections.filter((each) => !admitsAll(each)).map(({ workload, injected: { spec } = {} }): Suspicion => {
    const names = [...allContainers(spec), ...spec?.volumes ?? []].map(({ name }) => name).join(", ");
    return {
      blamed: workload,
      workload,
      severity: "warning",
      explanation: `Its new pods were simulated without what a webhook injects (${names}), ` +
        "with which a quota, a LimitRange or Pod Security may refuse them.",
      remedy: advice("Check the update with `sauropod bench --add`, and the scale-up with a survey without -f."),
    };
  });
}

function changesOf({ updates, application: { workloads } }: SurveySubject): Change[] {
  return workloads.map((workload) => {
    const { before, pods = [], unchangedTemplate } = updates?.get(workload.name) ?? {};
    const running = pods.filter((pod) => !isPodTerminal(pod));
    const grows = Math.max(workload.replicas ?? 0, maximumOf(workload)) > running.length;
    const injected = injectedBefore(running, before);
    return { workload, running, injected, makesPods: grows || unchangedTemplate === undefined };
  });
}

/** Returns the most pods that a workload has, during a rollout at its autoscaler's maximum. */
function peakOf(workload: Workload, running: number): number {
  const count = Math.max(workload.replicas ?? running, maximumOf(workload));
  const { kind, spec } = workload.object as Deployment & DaemonSet;
  const { type, rollingUpdate } = spec?.strategy ?? spec?.updateStrategy ?? {};
  const byDefault = kind === "Deployment" && type !== "Recreate" ? "25%" : 0;
  return count + (scaledValue(rollingUpdate?.maxSurge ?? byDefault, count, "up") ?? count);
}

/** Whether a quota limits more than the number of objects, which an injected container does not change. */
function limitsAmounts({ spec }: ResourceQuota): boolean {
  return Object.keys(spec?.hard ?? {}).some((name) => name !== "pods" && !name.startsWith("count/")) ||
    spec?.scopes !== undefined || spec?.scopeSelector !== undefined;
}
