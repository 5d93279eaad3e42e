/** Objects that the federation's tests create. */
import type { KubeObject } from "../../../api/meta.ts";
import { defineResource } from "../../../api/resources.ts";
import type { Template } from "../../../federation/mod.ts";
import { deployment } from "../cluster_story.ts";

export const widgets = defineResource("example.com", "v1", "Widget", "widgets");
export const widgetDefinitionName = "widgets.example.com";

export function widgetDefinition(): Template {
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  const versions = [{ name: "v1", served: true, storage: true, schema }];
  return {
    metadata: { name: widgetDefinitionName },
    spec: { group: widgets.group, scope: "Namespaced", names: { kind: "Widget", plural: "widgets" }, versions },
  };
}

export function claim(namespace: string, name: string): Template {
  return {
    metadata: { namespace, name },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Mi" } } },
  };
}

/** The volumes of a pod that needs the ConfigMap `settings` and the claim `data`. */
export const volumes = [
  { name: "settings", configMap: { name: "settings" } },
  { name: "data", persistentVolumeClaim: { claimName: "data" } },
];

export function workload(namespace: string, name: string): KubeObject {
  const object = deployment(name, 0);
  Object.assign(object.spec?.template.spec ?? {}, { volumes });
  return { ...object, metadata: { namespace, name } };
}
