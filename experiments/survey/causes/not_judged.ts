import type { KubeObject } from "../../../api/meta.ts";
import { reasonUnchecked } from "../../model/placement/simulation.ts";
import { injectedOwnersOf } from "../../model/injection_doubts.ts";
import {
  conflictingDefaultsTestOf,
  hasDefaults,
  podsWithDefaultsInDoubt,
  samplesOf,
} from "../../model/uncertain_defaults.ts";
import { hasEditedImage } from "../../model/unedited_pods.ts";
import { nameOf, podPartOf } from "../../objects/objects.ts";
import { named, type Workload } from "../input/application.ts";
import { mayBringPods } from "../input/custom_workloads.ts";
import type { SurveySubject } from "../input/input.ts";
import { workloadNameOf } from "../input/running_application.ts";
import { advice } from "../remedies/remedies.ts";
import type { Cause, Suspicion } from "../weakness.ts";
import { injectionDoubtsOf } from "./_injection.ts";

export const notJudged: Cause = {
  name: "not judged",
  meaning: "An object makes workloads that the survey cannot see, or has pods that it cannot place.",
  checks: {},
  doubts: ({ subject }) => unjudgeableOf(subject),
};

/** A running cluster shows the pods of every custom resource, whereas manifests do not. */
export function unjudgeableOf(subject: SurveySubject): Suspicion[] {
  const { own, given, application: { workloads }, isRunning, contents } = subject;
  const hasConflict = conflictingDefaultsTestOf(given.map(({ object }) => object));
  // A running pod also shows the defaults that its injected containers take.
  const withConflict = new Set(
    samplesOf(contents?.pods.filter(hasDefaults) ?? [])
      .filter(({ pod, owner }) => isRunning && hasConflict(owner.namespace, pod, podPartOf(owner.object ?? {})?.pod))
      .map(({ owner }) => workloadNameOf(owner)),
  );
  const atRandom = workloads
    .filter((each) =>
      each.replicas !== 0 && (withConflict.has(each.name) || hasConflict(each.namespace, each.template))
    )
    .map(withConflictingDefaults);
  if (isRunning) {
    const replaced = workloads.filter(({ replicas }) => replicas);
    const hasClasses = contents?.listedKinds.has("RuntimeClass");
    const edited = new Set(
      contents?.pods.filter(({ pod, owner }) => hasEditedImage(pod, podPartOf(owner.object ?? {})?.pod))
        .map(({ owner }) => workloadNameOf(owner)),
    );
    const inDoubt = new Set(
      contents && podsWithDefaultsInDoubt(contents, contents.pods).map(({ owner }) => workloadNameOf(owner)),
    );
    const pending = new Set(injectedOwnersOf(contents?.pods ?? []).changed.map(({ owner }) => workloadNameOf(owner)));
    return [
      ...atRandom,
      ...replaced.filter(({ name }) => pending.has(name)).map(withPendingInjection),
      ...replaced.flatMap(unplaceable),
      ...replaced.filter(({ name }) => inDoubt.has(name)).map(withDefaultsInDoubt),
      ...replaced.filter(({ name }) => edited.has(name)).map(withEditedImage),
      ...hasClasses ? [] : replaced.flatMap(withUnknownRuntimeClass),
    ];
  }
  const known = new Set(workloads.map(({ name }) => name));
  const hidden = own.filter(({ object }) => mayBringPods(object) && !known.has(nameOf(object))).map((
    each,
  ): Suspicion => ({
    blamed: named(each),
    severity: "warning",
    explanation: "Its operator does not run here, so the workloads that it may make were not judged.",
    remedy: advice(adviceFor(each.object)),
  }));
  return [...hidden, ...atRandom, ...injectionDoubtsOf(subject)];
}

function unplaceable(workload: Workload): Suspicion[] {
  const why = reasonUnchecked(workload.template, () => true);
  return why === null ? [] : [{
    blamed: workload,
    workload,
    severity: "warning",
    explanation: `Its replacements are taken to find a node, because ${why}.`,
    remedy: advice("Check by hand that other nodes have what its pods need."),
  }];
}

function withEditedImage(workload: Workload): Suspicion {
  return {
    blamed: workload,
    workload,
    severity: "warning",
    explanation: "A pod's image was changed in place, so the template's image may not become ready in a replacement.",
    remedy: advice("Put that image into the template before a drain."),
  };
}

function withPendingInjection(workload: Workload): Suspicion {
  return {
    blamed: workload,
    workload,
    severity: "warning",
    explanation:
      "Its template has a setting for an injecting webhook that some of its pods lack, so new pods may be larger.",
    remedy: advice("Finish its rollout, and survey again."),
  };
}

function withConflictingDefaults(workload: Workload): Suspicion {
  return {
    blamed: workload,
    workload,
    severity: "warning",
    explanation:
      "LimitRanges give its pods different defaults. Kubernetes picks one at random, and may refuse the pod.",
    remedy: advice("Keep each default in one LimitRange, or state the value in its template."),
  };
}

function withDefaultsInDoubt(workload: Workload): Suspicion {
  return {
    blamed: workload,
    workload,
    severity: "warning",
    explanation: "Its pods have a request or limit that neither its template nor a LimitRange in the dump explains. " +
      "If that came from a LimitRange that has changed or is gone, its new pods may be refused.",
    remedy: advice(
      "State that value in its template, or try a new pod with kubectl's --dry-run=server. " +
        "If the dump lacks limitranges, add them.",
    ),
  };
}

/** A dump without RuntimeClasses does not show whether they were left out, or the last one was deleted. */
function withUnknownRuntimeClass(workload: Workload): Suspicion[] {
  const name = workload.template.spec?.runtimeClassName;
  return name === undefined ? [] : [{
    blamed: workload,
    workload,
    severity: "warning",
    explanation: `The dump lacks its RuntimeClass ${name}. If the cluster does too, no lost pod is replaced.`,
    remedy: advice("Add runtimeclasses to the dump, or survey with --kubeconfig."),
  }];
}

function adviceFor(object: KubeObject): string {
  const installed = "`sauropod chaos survey --kubeconfig ~/.kube/config`";
  return /^Helm(Release|Chart)$/.test(object.kind ?? "")
    ? `Judge its chart with \`helm template CHART --values VALUES | sauropod chaos survey -f -\`, or the installed release with ${installed}.`
    : `Once it is installed, judge its pods with ${installed}.`;
}
