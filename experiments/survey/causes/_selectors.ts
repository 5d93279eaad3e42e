/** Tells a mistaken selector from one whose pods a program makes later. */
import type { RoleBinding } from "../../../api/gen/types.ts";
import type { Labels } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { nameOf, namespaceOf, ofKind } from "../../objects/objects.ts";
import { grants } from "../../objects/rights.ts";
import type { Named, Workload } from "../input/application.ts";
import { mayBringPods } from "../input/custom_workloads.ts";
import type { Scene } from "../scene.ts";

/** Returns the workload that an empty selector was probably meant for: the one of its name, the closest, or the only one. */
export function meantBy({ object }: Named, selector: Labels, candidates: readonly Workload[]): Workload | undefined {
  const namesakes = candidates.filter((each) => each.object.metadata?.name === object.metadata?.name);
  const agreementOf = ({ labels }: Workload) =>
    Object.values(selector).filter((value) => Object.values(labels).includes(value)).length;
  const best = Math.max(1, ...candidates.map(agreementOf));
  const closest = candidates.filter((each) => agreementOf(each) === best);
  return [namesakes, closest, candidates].find(({ length }) => length === 1)?.[0];
}

/**
 * Whether the input shows that a program which does not run here may create or label the pods of this very selector.
 * @param candidates the workloads of its namespace that it could have been meant for
 */
export function mayGetPods(
  owner: Named,
  selector: Labels,
  candidates: readonly Workload[],
  { subject }: Scene,
): boolean {
  const given = subject.given.map(({ object }) => object);
  const neighbours = subject.application.index.select(owner.namespace, {});
  const entries = Object.entries(selector);
  const resources = given.filter((each) => mayBringPods(each) && namespaceOf(each) === owner.namespace)
    .filter((each) => !neighbours.some(({ name }) => name === nameOf(each)));
  // An operator labels its pods with the name or the kind of their resource.
  const isNamed = ({ kind = "", metadata }: KubeObject) =>
    entries.some(([key, value]) =>
      (value === metadata?.name || value === kind.toLowerCase()) &&
      !candidates.some(({ labels }) => labels[key] === value)
    );
  // A program such as Patroni adds a label of its role to its own pod.
  const labelsItself = (workload: Workload) =>
    entries.some(([key]) => key in workload.labels) &&
    entries.every(([key, value]) => (workload.labels[key] ?? value) === value) &&
    hasRight(workload, ["patch", "update"], ["pods"], given);
  if (neighbours.length === 0 || resources.some(isNamed) || neighbours.some(labelsItself)) return true;
  const isNearMiss = ({ labels, object }: Workload) =>
    object.metadata?.name === owner.object.metadata?.name || entries.every(([key]) => key in labels) ||
    entries.every(([, value]) => Object.values(labels).includes(value));
  const createsPods = (workload: Workload) =>
    hasRight(workload, ["create"], ["pods", "deployments", "statefulsets", "daemonsets"], given);
  // An operator's own pod often has the same keys as those that it creates.
  return !candidates.some((each) => isNearMiss(each) && !createsPods(each)) &&
    (resources.length > 0 || neighbours.some(createsPods));
}

function hasRight(
  workload: Workload,
  verbs: readonly string[],
  resources: readonly string[],
  given: readonly KubeObject[],
): boolean {
  const account = workload.template.spec?.serviceAccountName ?? "default";
  const bindings = ["RoleBinding", "ClusterRoleBinding"].flatMap((kind) => ofKind<RoleBinding>(given, kind)).filter((
    binding,
  ) =>
    binding.subjects?.some(({ name, namespace = namespaceOf(binding) }) =>
      name === account && namespace === workload.namespace
    )
  );
  const roles = given.filter(({ kind, metadata }) =>
    bindings.some(({ roleRef }) => roleRef.kind === kind && roleRef.name === metadata?.name)
  );
  return verbs.some((verb) => resources.some((resource) => grants([...bindings, ...roles], verb, resource)));
}
