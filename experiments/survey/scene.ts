/** Gives the causes the context for a diagnosis: the input, the nodes, and where the pods are before any loss. */
import type { KubeObject } from "../../api/meta.ts";
import { LabelIndex } from "../objects/label_index.ts";
import { nameOf, namespaceOf, podPartOf } from "../objects/objects.ts";
import type { Workload } from "./input/application.ts";
import type { SurveySubject } from "./input/input.ts";
import { type SurveyNode, surveyNodesOf } from "./input/nodes.ts";

export interface Scene {
  readonly subject: SurveySubject;
  readonly nodes: readonly SurveyNode[];
  /** The pods, and the workloads by their templates, since those may have no pods now. */
  readonly podsAndTemplates: LabelIndex<KubeObject>;
  /** The names of all objects of the input. */
  readonly names: ReadonlySet<string>;
  /** Returns the node of each ready pod. */
  readonly hostsOf: (workload: Workload) => readonly string[];
}

/** @param pods those that the installation has made */
export function sceneOf(subject: SurveySubject, pods: readonly KubeObject[], hostsOf: Scene["hostsOf"]): Scene {
  const objects = [...subject.given, ...subject.application.objects].map(({ object }) => object);
  // Once manifests are installed, the dump's pods and revisions are outdated, and so is what the manifests update.
  const latest = [...new Map(objects.map((each) => [nameOf(each), each])).values()]
    .filter(({ kind, metadata }) =>
      subject.isRunning || !(/^(Pod|ReplicaSet)$/.test(kind ?? "") && metadata?.ownerReferences?.length)
    );
  const podsAndTemplates = new LabelIndex(
    new Set([...pods, ...latest.filter(podPartOf)]),
    (each) => ({ namespace: namespaceOf(each), labels: podPartOf(each)?.pod.metadata?.labels }),
  );
  return { subject, nodes: surveyNodesOf(subject), podsAndTemplates, names: new Set(objects.map(nameOf)), hostsOf };
}
