/** Finds the fields that a manifest leaves out, although the cluster's object has them and cannot lose them. */
import type { PersistentVolumeClaim, Service } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { bindingAnnotations } from "../../../api/volume_binding.ts";
import { nameOf } from "../../engine/input/objects.ts";
import { type Remark, remarkOn } from "./remark.ts";
import { classDefaulterOf } from "./volumes.ts";

export interface Update {
  readonly object: KubeObject;
  readonly before: KubeObject;
}

/** Returns why the API refuses a new type for a headless Service, whose address stays if the manifest has none. */
export function headlessErrorOf({ object, before }: Update): string | undefined {
  const { type }: NonNullable<Service["spec"]> = object.kind === "Service" && (object as Service).spec || {};
  const isExposed = type === "NodePort" || type === "LoadBalancer";
  return isExposed && (before as Service).spec?.clusterIP === "None"
    ? `a headless Service cannot become of type ${type}`
    : undefined;
}

/** An update clears a field if the earlier manifest set it, and no dump shows whether that or admission did. */
export function droppedFieldRemarks(updates: readonly Update[], cluster: readonly KubeObject[]): Remark[] {
  const defaultClass = classDefaulterOf(cluster)({}).spec?.storageClassName;
  const hasClasses = cluster.some(({ kind }) => kind === "StorageClass");
  const dropped = updates.flatMap((update) =>
    droppedFieldsOf(update).map((field) => {
      const { spec } = update.before as PersistentVolumeClaim;
      const mayBeDefault = field === "storageClassName" && (!hasClasses || spec?.storageClassName === defaultClass);
      return { text: `spec.${field} of ${nameOf(update.object)}`, verdict: mayBeDefault ? "fits" : "unknown" };
    })
  );
  const lead = "Immutable fields that the manifests leave out, which the API refuses if the earlier ones had them";
  return (["unknown", "fits"] as const).flatMap((verdict) =>
    remarkOn(verdict, lead, dropped.filter((each) => each.verdict === verdict).map(({ text }) => text))
  );
}

/** The casts follow a check of the kind. */
function droppedFieldsOf({ object, before }: Update): string[] {
  if (object.kind === "Service") {
    const { spec } = object as Service;
    const isDropped = spec?.type === "LoadBalancer" && spec.loadBalancerClass === undefined;
    return isDropped && (before as Service).spec?.loadBalancerClass !== undefined ? ["loadBalancerClass"] : [];
  }
  if (object.kind !== "PersistentVolumeClaim") return [];
  const { spec = {} } = object as PersistentVolumeClaim;
  const { spec: present = {} } = before as PersistentVolumeClaim;
  const fields = (["storageClassName", "selector"] as const)
    .filter((field) => spec[field] === undefined && present[field] !== undefined);
  // The API copies either form of the source into the other.
  const losesSource = (spec.dataSource ?? spec.dataSourceRef) === undefined &&
    (present.dataSource ?? present.dataSourceRef) !== undefined;
  // The volume controller marks a claim whose volume it has chosen itself.
  const marks = before.metadata?.annotations ?? {};
  const losesVolume = !spec.volumeName && bindingAnnotations.completed in marks &&
    !(bindingAnnotations.byController in marks);
  return [...fields, ...losesSource ? ["dataSource"] : [], ...losesVolume ? ["volumeName"] : []];
}
