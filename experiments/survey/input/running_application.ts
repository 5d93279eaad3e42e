/** Finds the workloads of a running cluster by the owners of its pods, so that every pod belongs to one. */
import type { Deployment, Pod } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import type { Labels } from "../../../api/labels.ts";
import { controllerOf } from "../../../api/pods.ts";
import { defaultFeatures } from "../../../api/versions/mod.ts";
import { must } from "../../../base/assert.ts";
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import { ignoredFieldsOf } from "../../input/completion/field_classes.ts";
import { containerAssumptionsOf } from "../../input/completion/simulated_containers.ts";
import type { Assumption, Input } from "../../input/mod.ts";
import { belongsToNode, type ClusterContents, type ClusterPod, contentsOf, isEnding } from "../../model/contents.ts";
import { withPodsOfTemplates } from "../../model/writes/application.ts";
import { isBuiltIn, nameOf, ownerNameOf } from "../../objects/objects.ts";
import { ownerText, type PodOwner } from "../../objects/owners.ts";
import { type Application, applicationOf, type Controller, controllersOf, named } from "./application.ts";

/** Returns a dump as the capacity questions read it, with the assumptions that hold for a survey. @throws CliError */
export function runningContentsOf(dump: Input): ClusterContents {
  const contents = withPodsOfTemplates(contentsOf(dump), defaultFeatures);
  // The pods of a dump repeat what their workloads say.
  const described = dump.objects.map(({ object }) => object)
    .filter((each) => isBuiltIn(each) && /^(Deployment|StatefulSet|DaemonSet|Service)$/.test(each.kind ?? ""));
  const assumptions = contents.assumptions.map((each): Assumption =>
    each.field === "spec.schedulerName"
      ? { ...each, code: "scheduler-replaced", assumed: "The default scheduler stands in for its own." }
      : each
  );
  return {
    ...contents,
    assumptions: [...assumptions, ...described.flatMap(ignoredFieldsOf), ...containerAssumptionsOf(described)],
  };
}

/** The ReplicaSets of a custom resource, such as Argo's Rollout, are its revisions. */
export function workloadNameOf(owner: PodOwner): string {
  const { kind, object } = owner;
  return kind === "ReplicaSet" && object && controllerOf(object.metadata) ? ownerNameOf(object) : ownerText(owner);
}

export function runningApplicationOf(objects: readonly ManifestObject[], pods: readonly ClusterPod[]): Application {
  const podsByName = Map.groupBy(pods.filter((each) => !isEnding(each)), ({ owner }) => workloadNameOf(owner));
  const origins = new Map(objects.map((each) => [nameOf(each.object), each]));
  const known = controllersOf(objects).map((each): Controller => {
    const own = podsByName.get(nameOf(each.object)) ?? [];
    podsByName.delete(nameOf(each.object));
    const priority = own[0]?.pod.spec?.priority ?? each.priority;
    return { ...each, labels: { ...each.labels, ...sharedLabelsOf(own) }, priority };
  });
  const others = [...podsByName].map(([name, own]) => controllerOfPods(name, own, origins));
  return applicationOf(objects, [], [...known, ...others]);
}

/** A pod stands in for the template of an owner that has none, or that the dump lacks. */
function controllerOfPods(
  name: string,
  pods: readonly ClusterPod[],
  origins: ReadonlyMap<string, ManifestObject>,
): Controller {
  const { pod, owner } = must(pods[0], "a group has a member");
  const origin = origins.get(name);
  const { file, line } = named(origin ?? origins.get(nameOf(pod)) ?? { object: pod, file: "" });
  const { nodeName: _node, ...spec }: NonNullable<Pod["spec"]> = pod.spec ?? { containers: [] };
  const labels = sharedLabelsOf(pods);
  const template = { metadata: { labels, annotations: pod.metadata?.annotations ?? {} }, spec };
  const reference = name === ownerText(owner) ? owner : controllerOf(owner.object?.metadata) ?? owner;
  const object: Deployment = {
    apiVersion: origin?.object.apiVersion ?? controllerOf(pod.metadata)?.apiVersion ?? "v1",
    kind: reference.kind,
    metadata: { ...origin?.object.metadata, namespace: owner.namespace, name: reference.name },
  };
  const replicas = Math.max(pods.length, Number(getPath(origin?.object, "spec", "replicas")) || 0);
  return {
    name,
    namespace: owner.namespace,
    file,
    line,
    object,
    managedBy: name,
    template,
    labels,
    priority: spec.priority ?? 0,
    replicas: pods.every(belongsToNode) ? null : replicas,
  };
}

function sharedLabelsOf(pods: readonly ClusterPod[]): Labels {
  return Object.fromEntries(
    Object.entries(pods[0]?.pod.metadata?.labels ?? {})
      .filter(([key, value]) => pods.every(({ pod }) => pod.metadata?.labels?.[key] === value)),
  );
}
