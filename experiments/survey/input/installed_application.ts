/** Finds the application of manifests, which on a real cluster includes that cluster's Services for its pods. */
import type { Pod, Service } from "../../../api/gen/types.ts";
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import type { ClusterDescription } from "../../engine/experiment_file/types.ts";
import { LabelIndex } from "../../objects/label_index.ts";
import { isBuiltIn, nameOf, namespaceOf, ofKind } from "../../objects/objects.ts";
import { Owners, ownerText } from "../../objects/owners.ts";
import { type Application, applicationOf, controllersOf, selectorOfService } from "./application.ts";

/** @param given the objects as they were read, since a cluster lacks the custom resources that scale its workloads */
export function installedApplicationOf(
  { objects, restored }: ClusterDescription,
  given: readonly ManifestObject[],
  deleted: readonly ManifestObject[] = [],
): Application {
  const names = new Set(objects.map(({ object }) => nameOf(object)));
  const isUpdated = ({ object }: ManifestObject) => names.has(nameOf(object));
  const all = given.map(({ object }) => object);
  const owners = new Owners(all);
  const pods = [
    ...ofKind<Pod>(all, "Pod").filter((pod) => names.has(ownerText(owners.of(pod)))),
    ...ofKind<Pod>(deleted.map(({ object }) => object), "Pod"),
  ].map((pod) => ({ namespace: namespaceOf(pod), labels: pod.metadata?.labels }));
  // An update may take away the label by which a Service selects the present pods, even one that no template has.
  const versions = new LabelIndex(
    [...controllersOf([...objects, ...restored.filter(isUpdated)]), ...pods],
    (each) => each,
  );
  // The cast is safe, because it follows a check of the kind.
  const selectsOwn = ({ object }: ManifestObject) =>
    object.kind === "Service" && isBuiltIn(object) &&
    versions.select(namespaceOf(object), selectorOfService(object as Service)).length > 0;
  const services = restored.filter((each) => selectsOwn(each) && !isUpdated(each));
  const autoscalers = given.filter(({ object }) => /^(HorizontalPodAutoscaler|ScaledObject)$/.test(object.kind ?? ""));
  return applicationOf([...objects, ...services], [...restored, ...autoscalers]);
}
