/** Strips hub-specific fields from a template, so that each member assigns its own values. */
import { asRecord, clone, getPath, items, text } from "../../api/json_value.ts";
import type { ObjectMeta } from "../../api/meta.ts";
import { omitUndefined } from "../../base/objects.ts";
import type { Template } from "../types.ts";
import { kindKey } from "./names.ts";

const hubAnnotations = ["kubectl.kubernetes.io/last-applied-configuration", "deployment.kubernetes.io/revision"];
const jobLabels = ["controller-uid", "batch.kubernetes.io/controller-uid"];

export function pruneTemplate({ status: _status, metadata = {}, ...fields }: Readonly<Template>): Template {
  const { name, namespace, labels, annotations } = metadata;
  const object = clone({
    ...fields,
    metadata: omitUndefined({ name, namespace, labels: labels ?? {}, annotations: annotations ?? {} }),
  }) as Template;
  remove(object.metadata?.annotations, hubAnnotations);
  switch (kindKey(object)) {
    case "/Service":
      pruneService(asRecord(object["spec"]), metadata);
      break;
    case "batch/Job":
      // Only the hub's Job may expire. An expired Job in a member would be recreated and run again.
      remove(object["spec"], ["ttlSecondsAfterFinished"]);
      if (getPath(object, "spec", "manualSelector") === true) break;
      remove(object["spec"], ["selector"]);
      remove(object.metadata?.labels, jobLabels);
      remove(getPath(object, "spec", "template", "metadata", "labels"), jobLabels);
      break;
    case "/Namespace":
      remove(object, ["spec"]);
      break;
    case "/Secret":
      // A ServiceAccount's token is valid on the hub, so it must not reach a member.
      if (object["type"] !== "kubernetes.io/service-account-token") break;
      remove(object, ["data"]);
      remove(object.metadata?.annotations, ["kubernetes.io/service-account.uid"]);
      break;
    case "rbac.authorization.k8s.io/ClusterRole":
      if (object["aggregationRule"] !== undefined) remove(object, ["rules"]);
      break;
  }
  return object;
}

function remove(object: unknown, fields: readonly string[]): void {
  for (const field of fields) delete asRecord(object)[field];
}

/** Removes the IPs, node ports and IP families that the hub allocated. User-set ones have a field manager and stay. */
function pruneService(spec: Record<string, unknown>, { managedFields = [] }: ObjectMeta): void {
  const isChosen = (...path: string[]) =>
    managedFields.some(({ fieldsV1 }) => getPath(fieldsV1, "f:spec", ...path) !== undefined);
  if (spec["clusterIP"] !== "None") remove(spec, ["clusterIP"]);
  remove(spec, [
    "clusterIPs",
    ...["healthCheckNodePort", "ipFamilies", "ipFamilyPolicy"].filter((each) => !isChosen(`f:${each}`)),
  ]);
  for (const port of items(spec["ports"]).map(asRecord)) {
    const key = `k:${JSON.stringify({ port: port["port"], protocol: text(port["protocol"]) })}`;
    if (!isChosen("f:ports", key, "f:nodePort")) remove(port, ["nodePort"]);
  }
}
