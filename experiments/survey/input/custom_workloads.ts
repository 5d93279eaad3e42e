/** Sorts the custom resources of manifests into those that a Deployment can stand in for, and those that hide workloads. */
import type { Deployment } from "../../../api/gen/types.ts";
import { asRecord, clone, getPath, text } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { defaultFeatures } from "../../../api/versions/mod.ts";
import { ValueError } from "../../../base/values/mod.ts";
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import { ApiRules } from "../../input/api_rules.ts";
import type { Input } from "../../input/mod.ts";
import { assumption } from "../../objects/assumption.ts";
import { groupOf, isBuiltIn, nameOf, namespaceOf, objectText } from "../../objects/objects.ts";

/** A stand-in has the name of its custom resource in this annotation. */
export const standsForAnnotation = "sauropod.dev/stands-for";

/** The custom resources of these groups and kinds configure other programs, and bring no pods. */
const podlessGroups =
  /(^|\.)(cert-manager\.io|external-secrets\.io|(networking|security|telemetry)\.istio\.io|traefik\.(io|containo\.us)|(?<!operator\.)k8s\.io|cilium\.io|keda\.sh|bitnami\.com|metallb\.io|(source|notification|image)\.toolkit\.fluxcd\.io)$/;
const podlessKinds =
  /(Monitor|Probe|Rules?|Config|Route|Dashboard|Datasource|Folder|Policy|Secret|Template|Class|Topic|User|Project|Constraints|Backup)$/;

/** Whether an object is a custom resource whose operator may create pods for it. */
export function mayBringPods(object: KubeObject): boolean {
  if (isBuiltIn(object)) return false;
  return hasTemplate(object) || !podlessGroups.test(groupOf(object)) && !podlessKinds.test(object.kind ?? "");
}

function hasTemplate(object: KubeObject | undefined): boolean {
  return Array.isArray(getPath(object, "spec", "template", "spec", "containers"));
}

/** Returns a Deployment for each custom resource that has a valid pod template, and replicas or a selector. */
export function standInWorkloadsOf(objects: readonly ManifestObject[]): Input {
  const byName = new Map(objects.map(({ object }) => [nameOf(object), object]));
  const pairs = objects.filter(({ object }) => !isBuiltIn(object)).flatMap((original) => {
    const object = deploymentFor(original.object, byName);
    if (object !== undefined) byName.set(nameOf(object), object);
    return object === undefined ? [] : { original, object };
  });
  const assumed = "It is judged like a Deployment with its pod template, its replicas and a default rolling update.";
  return {
    objects: pairs.map(({ original, object }) => ({ ...original, object })),
    assumptions: pairs.map(({ original }) => assumption("stand-in", original.object, "", assumed)),
  };
}

function deploymentFor(object: KubeObject, byName: ReadonlyMap<string, KubeObject>): Deployment | undefined {
  const { replicas, selector, minReadySeconds, workloadRef } = asRecord(getPath(object, "spec"));
  const namespace = namespaceOf(object);
  const deploymentNamed = (name: string) => byName.get(objectText("deployment", { namespace, name }));
  // An Argo Rollout may take its template from a Deployment.
  const source = hasTemplate(object) ? object : deploymentNamed(text(getPath(workloadRef, "name")));
  if (!hasTemplate(source) || (replicas ?? selector) === undefined || object.kind?.endsWith("DaemonSet")) {
    return undefined;
  }
  let { name = "" } = object.metadata ?? {};
  while (deploymentNamed(name) !== undefined) name += "-stand-in";
  const { metadata, spec } = asRecord(clone(getPath(source, "spec", "template")));
  const matchLabels = asRecord(getPath(selector, "matchLabels"));
  const ownLabels = getPath(metadata, "labels") ?? { [standsForAnnotation]: name.slice(0, 63) };
  const labels = { ...matchLabels, ...asRecord(ownLabels) };
  const rules = new ApiRules(defaultFeatures);
  try {
    const given = {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: {
        namespace,
        name,
        annotations: { ...object.metadata?.annotations, [standsForAnnotation]: nameOf(object) },
      },
      spec: {
        replicas: replicas ?? 1,
        minReadySeconds: minReadySeconds ?? 0,
        selector: { matchLabels: Object.keys(matchLabels).length > 0 ? matchLabels : labels },
        template: { metadata: { ...asRecord(metadata), labels }, spec },
      },
    };
    const decoded = rules.decode(given).object;
    rules.validate(decoded);
    return decoded;
  } catch (error) {
    // An operator may complete a template, which then cannot be judged without it.
    if (error instanceof ValueError) return undefined;
    throw error;
  }
}
