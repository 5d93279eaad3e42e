/** This module has the objects that stories create, and the helpers that inspect them. */
import * as r from "../../../api/resources.ts";
import type { Pod } from "../../../api/gen/types.ts";
import { isPodActive, isPodReady } from "../../../api/pods.ts";
import { Truth } from "./truth.ts";

export function workload(app: string, image = "v1", restartPolicy = "Always") {
  const spec = { containers: [{ name: "c", image }], restartPolicy };
  return { selector: { matchLabels: { app } }, template: { metadata: { labels: { app } }, spec } };
}

export function podsOf(truth: Truth, app: string): Pod[] {
  return truth.list<Pod>(r.pods).filter(({ metadata }) => metadata?.labels?.["app"] === app);
}

/** The images of an app's pods, `-` for one that does not serve: `v2 v2 -`. */
export function images(truth: Truth, app: string): string {
  return podsOf(truth, app).map((pod) => serves(pod) ? pod.spec?.containers[0]?.image : "-").join(" ");
}

export function serves(pod: Pod): boolean {
  return isPodActive(pod) && isPodReady(pod);
}

export function claimSpec(storageClassName: string) {
  return { storageClassName, accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
}
