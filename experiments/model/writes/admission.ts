/** The model asks admission these questions, quotas aside. `template_admission.ts` and `readmission.ts` answer them. */
import type { Pod } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";

export interface AdmittedPod {
  readonly pod: Pod;
  /** The API's message, if it refuses the pod. */
  readonly refusal?: string;
}

export interface Admission {
  /** Returns the API's message if it refuses an object other than a pod. @param before the object that it updates */
  refusalOf(object: KubeObject, before?: KubeObject): string | undefined;
  /** Returns a copy of the pod as the API would store it. @param owner is the same for all pods of a template */
  prepare(pod: Readonly<Pod>, owner: object): AdmittedPod;
}
