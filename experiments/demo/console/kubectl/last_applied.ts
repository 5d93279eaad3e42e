/** The annotation in which `kubectl apply` keeps the manifest that it last applied. */
import { asRecord } from "../../../../api/json_value.ts";
import type { KubeObject } from "../../../../api/meta.ts";
import { jsonText } from "./output/json.ts";

export const lastApplied = "kubectl.kubernetes.io/last-applied-configuration";

export function withLastApplied(object: KubeObject): KubeObject {
  const { [lastApplied]: _previous, ...annotations } = object.metadata?.annotations ?? {};
  const metadata = { ...asRecord(object.metadata), annotations };
  const text = `${jsonText({ ...object, metadata })}\n`;
  return { ...object, metadata: { ...metadata, annotations: { ...annotations, [lastApplied]: text } } };
}
