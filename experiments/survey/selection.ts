/** Reads `--only`, which narrows a survey to some losses, places, workloads or causes. */
import type { Pod, PodDisruptionBudget, Service } from "../../api/gen/types.ts";
import { matchesLabelSelector } from "../../api/labels.ts";
import { controllerOf } from "../../api/pods.ts";
import { usageError } from "../../cluster/system/portable.ts";
import { parseObjectReference } from "../engine/experiment_file/references.ts";
import { controlPlaneOf } from "../model/placement/control_plane.ts";
import { nameOf, namespaceOf, objectText, ownerNameOf, someOf } from "../objects/objects.ts";
import { causeNamed } from "./causes/mod.ts";
import { namedOfKind, type Workload } from "./input/application.ts";
import type { SurveySubject } from "./input/input.ts";
import { surveyNodesOf, zonesOf } from "./input/nodes.ts";
import { workloadNameOf } from "./input/running_application.ts";
import { type Loss, lossKinds, singleLossesOf } from "./losses.ts";
import type { Weakness } from "./weakness.ts";

export interface Selection {
  /** Whether anything is left out. */
  readonly isNarrow: boolean;
  readonly hasLoss: (loss: Loss) => boolean;
  readonly hasWorkload: (workload: Workload) => boolean;
  /** Whether a pod is selected by its place and its names, also if its workload is unknown. */
  readonly hasPod: (pod: Pod) => boolean;
  readonly hasObjectOf: (weakness: Pick<Weakness, "blamed" | "workload">) => boolean;
  readonly hasCause: (cause: string) => boolean;
}

/** Words of one sort are alternatives, and each sort that has words must match. @throws CliError for an unknown word */
export function selectionOf(words: readonly string[], subject: SurveySubject, namespace?: string): Selection {
  const nodes = surveyNodesOf(subject);
  const singles = singleLossesOf(subject, nodes);
  const knownPlaces = new Set([...zonesOf(nodes), ...singles.map(({ place }) => place)]);
  const { objects } = subject.application;
  const knownObjects = new Set(
    [...objects, ...subject.own, ...subject.application.workloads].flatMap((
      { object },
    ) => [nameOf(object), `namespace/${namespaceOf(object)}`]),
  );
  for (const { pod } of subject.contents?.pods ?? []) {
    if (controllerOf(pod.metadata)) knownObjects.add(ownerNameOf(pod));
  }
  const chosen = {
    losses: new Set<string>(),
    places: new Set<string>(),
    objects: new Set<string>(),
    causes: new Set<string>(),
  };
  for (const word of words) {
    const place = word.replace(/^(node\/|zone[=/])/, "");
    const object = canonical(word);
    const cause = causeNamed(word)?.name;
    if (lossKinds.some((kind) => kind === word) || singles.some(({ name }) => name === word)) chosen.losses.add(word);
    else if (place !== "" && knownPlaces.has(place)) chosen.places.add(place);
    else if (knownObjects.has(object)) chosen.objects.add(object);
    else if (cause !== undefined) chosen.causes.add(cause);
    else chosen.objects.add(inAnyNamespace(word, knownObjects, namespace));
  }
  const allows = (set: ReadonlySet<string>, ...names: string[]) =>
    set.size === 0 || names.some((name) => set.has(name));
  const served = new Set(
    subject.application.services.filter(({ name }) => chosen.objects.has(name)).flatMap(({ workloads }) => workloads),
  );
  const zones = new Map(nodes.map(({ name, zone }) => [name, zone]));
  const namedLosses = singles.filter(({ name }) => chosen.losses.has(name));
  const hasKindOfLoss = lossKinds.some((kind) => chosen.losses.has(kind));
  const lostPlaces = new Set(hasKindOfLoss ? [] : namedLosses.map(({ place }) => place));
  const selectors = [
    ...namedOfKind<Service>(objects, "Service").map((each) => {
      const matchLabels = each.object.spec?.selector;
      return { ...each, selector: matchLabels && { matchLabels } };
    }),
    ...namedOfKind<PodDisruptionBudget>(objects, "PodDisruptionBudget")
      .map((each) => ({ ...each, selector: each.object.spec?.selector })),
  ].filter(({ name, selector }) => chosen.objects.has(name) && selector !== undefined);
  const servedNames = new Set([...served].map(({ name }) => name));
  const isSelected = (pod: Pod) =>
    selectors.some((each) =>
      each.namespace === namespaceOf(pod) && matchesLabelSelector(each.selector, pod.metadata?.labels)
    );
  // A pod selects the workload that it belongs to, and so do its ReplicaSet, its Services and its budgets.
  const owners = new Set(
    subject.contents?.pods.filter(({ pod }) =>
      chosen.objects.has(nameOf(pod)) || chosen.objects.has(ownerNameOf(pod)) || isSelected(pod)
    )
      .map(({ owner }) => workloadNameOf(owner)),
  );
  const controlPlanes = subject.contents && controlPlaneOf(subject.contents).nodeNames;
  // Beside `node` or `drain`, a zone stands for its nodes.
  const placesOf = ({ kind, place }: Loss) => chosen.losses.has(kind) ? [place, zones.get(place) ?? ""] : [place];
  function wordsOf({ kind, name, place, isInRollout, isWorstPlacement }: Loss): string[] {
    // An upgrade drains every node, so whatever blocks a drain blocks it too.
    if (kind === "drain" && !isInRollout) return [kind, name, "upgrade"];
    return kind === "node" && !isWorstPlacement && controlPlanes?.has(place)
      ? [kind, name, "control-plane"]
      : [kind, name];
  }
  return {
    isNarrow: words.length > 0,
    hasPod(pod) {
      const node = pod.spec?.nodeName ?? "";
      const names = [nameOf(pod), ownerNameOf(pod), `namespace/${namespaceOf(pod)}`];
      return [chosen.places, lostPlaces].every((places) => allows(places, node, zones.get(node) ?? "")) &&
        (isSelected(pod) || allows(chosen.objects, ...names));
    },
    hasLoss: (loss) => allows(chosen.losses, ...wordsOf(loss)) && allows(chosen.places, ...placesOf(loss)),
    hasWorkload: (workload) =>
      servedNames.has(workload.name) || owners.has(workload.name) ||
      allows(
        chosen.objects,
        workload.name,
        `namespace/${workload.namespace}`,
        ...workload.budgets.map(({ name }) => name),
      ),
    hasObjectOf: ({ blamed, workload: { name = "" } = {} }) =>
      servedNames.has(name) || owners.has(name) ||
      allows(chosen.objects, blamed.name, name, `namespace/${blamed.namespace}`),
    hasCause: (cause) => allows(chosen.causes, cause),
  };
}

/** Returns the object that `KIND/NAME` means outside `default`. @throws CliError if there is none, or several */
function inAnyNamespace(word: string, known: ReadonlySet<string>, namespace: string | undefined): string {
  const short = word.split("/").length === 2 ? canonical(word) : undefined;
  const matches = [...known].filter((each) => each.replace(/\/[^/]+\//, "/") === short);
  const meant = matches.length === 1 ? matches[0] : matches.find((each) => each.split("/")[1] === namespace);
  if (meant !== undefined) return meant;
  if (matches.length > 1) {
    throw usageError(`--only ${word} names objects in several namespaces`, { hint: `give one of ${someOf(matches)}` });
  }
  throw usageError(`--only ${word} names nothing in this survey`, {
    hint: "give a node, a zone, namespace/NAME, a workload such as deployment/NAME or deployment/NAMESPACE/NAME, " +
      `service/NAME, pdb/NAME, a cause, or one of ${lossKinds.join(", ")}`,
  });
}

/** Gives `deploy/default/web` and `deployment/web` one spelling. */
export function canonical(word: string): string {
  try {
    const { resource, ...name } = parseObjectReference(word, "default", [
      "deployments",
      "statefulsets",
      "daemonsets",
      "replicasets",
      "services",
    ]);
    return objectText(resource.slice(0, -1), name);
  } catch {
    return word.replace(/^ns\//, "namespace/").replace(/^pdb\//, "poddisruptionbudget/");
  }
}
