/** Gives a manifest the fields of the cluster's object that no client removes. The casts follow a check of the kind. */
import type { Job, Service } from "../../../api/gen/types.ts";
import { asRecord, getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";

/** `kubectl apply` keeps the metadata that others have set, such as a Namespace's Pod Security level or its deletion. */
export function withPresentMetadata(object: KubeObject, before: KubeObject): KubeObject {
  const merged = (field: "labels" | "annotations") => ({ ...before.metadata?.[field], ...object.metadata?.[field] });
  const metadata = {
    ...before.metadata,
    ...object.metadata,
    labels: merged("labels"),
    annotations: merged("annotations"),
  };
  return { ...object, metadata };
}

/** Returns what a client's patch makes of the object, with the fields that the API or a controller has filled in. */
export function withServerFields(object: KubeObject, before: KubeObject): KubeObject {
  const next = withPresentMetadata(object, before);
  const spec = asRecord(getPath(object, "spec"));
  switch (object.kind) {
    case "Job": {
      const { selector, template } = (before as Job).spec ?? {};
      const own = (object as Job).spec?.template;
      const metadata = { ...own?.metadata, labels: { ...template?.metadata?.labels, ...own?.metadata?.labels } };
      return Object.assign(next, { spec: { selector, ...spec, template: { ...own, metadata } } });
    }
    case "Service": {
      // The API keeps the addresses and ports by itself.
      const { loadBalancerClass } = (before as Service).spec ?? {};
      return Object.assign(next, { spec: { ...loadBalancerClass && { loadBalancerClass }, ...spec } });
    }
    case "PersistentVolumeClaim":
    case "PersistentVolume":
      return Object.assign(next, { spec: { ...asRecord(getPath(before, "spec")), ...spec } });
    default:
      return next;
  }
}
