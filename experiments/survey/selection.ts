/** Reads `--only`, which narrows a survey to some losses, places, workloads or causes. */
import { usageError } from "../../cluster/system/portable.ts";
import { parseObjectReference } from "../engine/file/references.ts";
import { nameOf, objectText } from "../engine/input/portable.ts";
import type { Workload } from "./application.ts";
import type { Subject } from "./input.ts";
import { type Loss, lossKinds, singleLossesOf } from "./losses.ts";
import { surveyNodesOf, zonesOf } from "./nodes.ts";
import { causes, type Weakness } from "./weakness.ts";

export interface Selection {
  readonly hasLoss: (loss: Loss) => boolean;
  readonly hasWorkload: (workload: Workload) => boolean;
  readonly hasObjectOf: (weakness: Weakness) => boolean;
  readonly hasCause: (cause: string) => boolean;
}

/** Words of one sort are alternatives, and each sort that has words must match. @throws CliError for an unknown word */
export function selectionOf(words: readonly string[], subject: Subject): Selection {
  const nodes = surveyNodesOf(subject.cluster);
  const singles = singleLossesOf(subject, nodes);
  const knownPlaces = new Set([...zonesOf(nodes), ...singles.map(({ place }) => place)]);
  const { objects } = subject.application;
  const knownObjects = new Set(
    objects.flatMap(({ object }) => [nameOf(object), `namespace/${object.metadata?.namespace ?? "default"}`]),
  );
  const chosen = {
    losses: new Set<string>(),
    places: new Set<string>(),
    objects: new Set<string>(),
    causes: new Set<string>(),
  };
  for (const word of words) {
    const place = word.replace(/^(node\/|zone[=/])/, "");
    const object = canonical(word);
    const cause = Object.keys(causes).find((each) => each.toLowerCase() === word.toLowerCase().replaceAll("-", " "));
    if (lossKinds.some((kind) => kind === word) || singles.some(({ name }) => name === word)) chosen.losses.add(word);
    else if (place !== "" && knownPlaces.has(place)) chosen.places.add(place);
    else if (knownObjects.has(object)) chosen.objects.add(object);
    else if (cause !== undefined) chosen.causes.add(cause);
    else {
      throw usageError(`--only ${word} names nothing in this survey`, {
        hint: `give a node, a zone, namespace/NAME, a workload such as deployment/web, a cause, or one of ${
          lossKinds.join(", ")
        }`,
      });
    }
  }
  const allows = (set: ReadonlySet<string>, ...names: string[]) =>
    set.size === 0 || names.some((name) => set.has(name));
  const served = new Set(
    subject.application.services.filter(({ name }) => chosen.objects.has(name)).flatMap(({ workloads }) => workloads),
  );
  return {
    // An upgrade drains every node, so whatever blocks a drain blocks it too.
    hasLoss: ({ kind, name, place, isInRollout }) =>
      allows(chosen.losses, kind, name, ...kind === "drain" && !isInRollout ? ["upgrade"] : []) &&
      allows(chosen.places, place),
    hasWorkload: (workload) =>
      served.has(workload) ||
      allows(
        chosen.objects,
        workload.name,
        `namespace/${workload.namespace}`,
        ...workload.budgets.map(({ name }) => name),
      ),
    hasObjectOf: ({ object, workload, namespace }) =>
      [...served].some(({ name }) => name === workload) ||
      allows(chosen.objects, object, workload, `namespace/${namespace}`),
    hasCause: (cause) => allows(chosen.causes, cause),
  };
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
