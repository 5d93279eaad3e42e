/** Finds the gangs among the workloads of manifests and dumps, by the rules of a recording. */
import type { Pod } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { isPodActive } from "../../../api/pods.ts";
import { ofKind } from "../../objects/objects.ts";
import type { Owners } from "../../objects/owners.ts";
import { gangReferenceOf, gangSystemOf, type RecordedGang, RecordedGangs } from "../record_gangs.ts";

type Gang = Pick<RecordedGang, "name" | "minPods">;

export interface DrawnGang {
  /** The name that the templates of one gang share. Their replicas form a new gang in each round of drawing. */
  readonly gang?: string | undefined;
  /** The rounds that one gang takes, if a single one has too few pods for it. */
  readonly roundsPerGang?: number | undefined;
  readonly minPods?: number | undefined;
}

export interface GangMember<Template> {
  readonly template: Template;
  readonly gang: Gang | undefined;
  /** The name of its object, if that is a Job in a queue of Kueue, which admits its pods together. */
  readonly kueueJob?: string | undefined;
}

const maxNamesInNote = 5;
/** The name of a drawn PodGroup also holds the numbers of its gang, its round and its copy, within 63 characters. */
const maxNameLength = 24;

export class TemplateGangs {
  readonly #gangs = new RecordedGangs();
  readonly #podsByWorkload: ReadonlyMap<KubeObject | undefined, readonly Pod[]>;

  constructor(objects: readonly KubeObject[], owners: Owners) {
    for (const object of objects) {
      const system = gangSystemOf(object);
      if (system) this.#gangs.add(system, { ...object, metadata: { namespace: "default", ...object.metadata } });
    }
    this.#podsByWorkload = Map.groupBy(ofKind<Pod>(objects, "Pod").filter(isPodActive), (pod) => owners.of(pod).object);
  }

  /** Returns the gang of a Pod, or of a workload's pods. */
  of(object: KubeObject, template: Pod): Gang | undefined {
    if (object.kind === "Pod") return this.#ofPod(template);
    // Volcano and Kueue mark the pods of a workload, but not its template.
    const [first, ...others] = this.#podsByWorkload.get(object)?.map((pod) => this.#ofPod(pod)) ?? [];
    if (first !== undefined && others.every((other) => other?.name === first.name)) return first;
    const { apiVersion = "", kind = "", metadata: { namespace = "default", name = "", uid = "" } = {} } = object;
    const ownerReferences = [{ apiVersion, kind, name, uid, controller: true }];
    return this.#ofPod({ ...template, metadata: { ...template.metadata, namespace, ownerReferences } });
  }

  #ofPod(pod: Pod): Gang | undefined {
    return this.#gangs.gangOf(gangReferenceOf({ ...pod, metadata: { namespace: "default", ...pod.metadata } }));
  }
}

export function kueueJobNameOf({ kind, metadata }: KubeObject): string | undefined {
  return kind === "Job" && metadata?.labels?.["kueue.x-k8s.io/queue-name"] ? metadata.name : undefined;
}

/** Returns the templates in their order, each with its gang and that gang's minimum. */
export function withGangs<Template extends { readonly replicas: number }>(
  members: readonly GangMember<Template>[],
): { templates: (Template & DrawnGang)[]; gangNotes: string[] } {
  const drawn = new Map<string | undefined, DrawnGang>();
  const unknown: string[] = [];
  const tooSmall: string[] = [];
  for (const [name, own] of Map.groupBy(members, ({ gang }) => gang?.name)) {
    if (name === undefined) continue;
    const pods = own.reduce((sum, { template }) => sum + template.replicas, 0);
    const given = own.reduce((most, { gang }) => Math.max(most, gang?.minPods ?? 0), 0);
    const minPods = given || pods;
    // Volcano and Kueue give even an ordinary pod a group, whose minimum of one is no constraint.
    if (minPods === 1) {
      drawn.set(name, { minPods });
      continue;
    }
    if (given === 0) unknown.push(name);
    if (minPods > pods) tooSmall.push(name);
    const readable = name.toLowerCase().replaceAll(/[^a-z0-9]/g, "-").slice(0, maxNameLength);
    drawn.set(name, { gang: `gang-${drawn.size + 1}-${readable}`, minPods, roundsPerGang: Math.ceil(minPods / pods) });
  }
  const withoutWorkload = members.flatMap(({ template, gang, kueueJob }) =>
    gang === undefined && template.replicas > 1 ? kueueJob ?? [] : []
  );
  return {
    templates: members.map(({ template, gang }) => ({ ...template, ...drawn.get(gang?.name) })),
    gangNotes: [
      ...noteOn(unknown, "Gangs that need all their pods, because their PodGroup or Workload is not in the input"),
      ...noteOn(tooSmall, "Gangs that have fewer pods than their minimum, and are filled up with copies"),
      ...noteOn(
        withoutWorkload,
        "Jobs of Kueue that are drawn as single pods, because their Workload is not in the input",
      ),
    ],
  };
}

function noteOn(names: readonly string[], subject: string): string[] {
  const rest = names.length > maxNamesInNote ? ` and ${names.length - maxNamesInNote} more` : "";
  return names.length === 0 ? [] : [`${subject}: ${names.slice(0, maxNamesInNote).join(", ")}${rest}.`];
}
