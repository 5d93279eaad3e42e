/** How a live run hands its jobs to a scheduler. */
import type { Pod } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import type { ResourceInfo } from "../../../api/resources.ts";
import { type Submission, withoutPodGroup } from "../job_submission.ts";
import type { ObjectFactory } from "./object_factory.ts";

export interface SubmittedJob {
  /** Resolves when the job's objects exist. */
  readonly created: Promise<unknown>;
  /** Returns the pod that the run creates for one of the workload's. */
  podFor(template: Pod): Pod;
  /** Returns the value of `taskLabel` on the pods that a controller creates for one of the workload's. */
  taskOf?(template: Pod): string | undefined;
  remove?(): Promise<void>;
}

export interface Submitter {
  /** Whether a controller creates and replaces a job's pods. Otherwise the run does. */
  readonly hasController: boolean;
  /** The objects that show a job's admission. Without them, a job counts as admitted once its objects exist. */
  readonly admission?: { readonly resource: ResourceInfo; isAdmitted(object: KubeObject): boolean } | undefined;
  submit(submission: Submission): SubmittedJob;
}

/** Submits plain pods. A gang's pods name their PodGroup, if the cluster has that kind. */
export function podSubmitter(factory: ObjectFactory, schedulerName: string, hasPodGroups: boolean): Submitter {
  function submit({ name, job, minimum }: Submission): SubmittedJob {
    const needsGroup = hasPodGroups && name !== job.name;
    const group = { kind: "PodGroup", metadata: { name }, spec: { schedulingPolicy: { gang: { minCount: minimum } } } };
    return {
      created: needsGroup ? factory.create(group, job.namespace) : Promise.resolve(),
      podFor(template) {
        const pod = factory.admissible(hasPodGroups ? template : withoutPodGroup(template));
        return {
          ...pod,
          metadata: { ...pod.metadata, namespace: job.namespace },
          spec: {
            containers: [],
            schedulerName,
            ...pod.spec,
            ...needsGroup && { schedulingGroup: { podGroupName: name } },
          },
        };
      },
    };
  }
  return { hasController: false, submit };
}
