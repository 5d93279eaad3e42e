/** Finds the mistakes of a tour before it is published, since its author may never play the site. */
import { usageError } from "../../cluster/system/mod.ts";
import { hostTarget, parseObjectReference, placedResources } from "../engine/experiment_file/references.ts";
import type { ObjectName, Step } from "../engine/experiment_file/types.ts";
import { expectedCluster, problemsOf } from "../engine/plan/check.ts";
import type { DemoPlan, TourStep } from "./plan.ts";
import { isWaitForWorkload } from "./tour.ts";

/** Controllers create the objects of other kinds, so only a run can tell whether those exist. */
const declaredResources: readonly string[] = ["deployments", "statefulsets", "daemonsets", "services"];

/** Each step gets a new cluster in virtual time, so what it names must be in its own files. @throws CliError */
export async function requirePlayable(plan: DemoPlan, onNote: (line: string) => void): Promise<void> {
  const cluster = expectedCluster(plan.request, "virtual");
  for (const [i, step] of plan.steps.entries()) {
    if (step.lesson !== undefined) continue;
    const awaited = step.steps.filter(isWaitForWorkload).map(({ object }) => object);
    for (const absence of missingObjects(awaited, step, plan)) {
      onNote(`step ${i + 1} of the tour waits for the reader, because ${absence}`);
    }
    const variant = { ...step, name: "", cluster: null, expect: {} };
    const problems = [
      ...await problemsOf(variant, cluster, "virtual"),
      ...missingObjects(neededObjects(step), step, plan),
    ];
    if (problems.length > 0) {
      throw usageError(
        `Cannot use step ${i + 1} of the tour, "${step.title.en}": ${[...new Set(problems)].join("; ")}`,
      );
    }
  }
}

/** The cluster brings the objects of its own namespace, and the Service of its API. */
function isDeclared({ resource, namespace, name }: ObjectName): boolean {
  return declaredResources.includes(resource) && namespace !== "kube-system" && name !== "kubernetes";
}

/** An object for which a step has waited exists from then on, since the reader can create it. */
function neededObjects({ steps, traffic }: TourStep): ObjectName[] {
  const awaited = new Set<string>();
  const keyOf = ({ resource, namespace, name }: ObjectName) => `${resource}/${namespace}/${name}`;
  return [
    ...steps.flatMap((step) => {
      if (isWaitForWorkload(step)) awaited.add(keyOf(step.object));
      return objectsNamedBy(step).filter((each) => !awaited.has(keyOf(each)));
    }),
    ...traffic.flatMap((each) =>
      each.kind === "service" ? [{ resource: "services", namespace: each.namespace, name: each.target } as const] : []
    ),
  ];
}

function missingObjects(named: readonly ObjectName[], { objects, steps }: TourStep, plan: DemoPlan): string[] {
  const declared = [...plan.objects, ...objects, ...steps.flatMap((each) => each.kind === "apply" ? each.objects : [])];
  return named.filter(isDeclared).flatMap(
    ({ resource, namespace, name }) => {
      const namespaces = declared
        .filter(({ object }) => `${object.kind?.toLowerCase()}s` === resource && object.metadata?.name === name)
        .map(({ object }) => object.metadata?.namespace ?? "default");
      if (namespaces.includes(namespace)) return [];
      const elsewhere = namespaces[0] === undefined ? "" : `, but there is one in namespace ${namespaces[0]}`;
      return [`there is no ${resource.slice(0, -1)} ${name} in namespace ${namespace}${elsewhere}`];
    },
  );
}

function objectsNamedBy(step: Step): ObjectName[] {
  if ("object" in step) return [step.object];
  const words = step.kind === "fault" ? step.request.targets.join(",") : "target" in step ? step.target ?? "" : "";
  return [...words.matchAll(hostTarget)]
    .map(([, , reference = ""]) => parseObjectReference(reference, "default", placedResources));
}
