/**
 * Lets the members of a divided workload roll out one at a time when its rollout budget is a number of pods. Such a
 * budget is often smaller than the number of members, so each member gets all of it in turn instead of a share.
 */
import { clone, equalJson, getPath, numberOrZero, setPath } from "../../api/json_value.ts";
import type { Template, Work } from "../types.ts";
import { kindKey } from "./names.ts";
import { manifestOf, memberOf } from "./render.ts";
import { memberStatus } from "./work_status.ts";

/** A member's Work, and the spec that it is to get. */
export interface WorkUpdate {
  readonly work: Readonly<Work>;
  readonly spec: Work["spec"];
}

const podTemplate = ["spec", "template"];
const partition = ["spec", "updateStrategy", "rollingUpdate", "partition"];

export function rollsOutInTurns(template: Readonly<Template>): boolean {
  const spec = template["spec"];
  switch (kindKey(template)) {
    case "apps/Deployment":
      return ["maxSurge", "maxUnavailable"].some((field) =>
        numberOrZero(getPath(spec, "strategy", "rollingUpdate", field)) > 0
      );
    case "apps/StatefulSet":
      return getPath(spec, "updateStrategy", "type") !== "OnDelete" &&
        typeof getPath(spec, "updateStrategy", "rollingUpdate", "maxUnavailable") !== "string";
  }
  return false;
}

function partitionOf({ workload }: Work["spec"]): number {
  return numberOrZero(getPath(workload.manifests[0], ...partition));
}

function replacesPods({ work, spec }: WorkUpdate): boolean {
  const [before, after] = [work.spec, spec].map(({ workload }) => getPath(workload.manifests[0], ...podTemplate));
  const remaining = Math.min(work.spec.replicas ?? 0, spec.replicas ?? 0);
  return partitionOf(spec) < remaining && (!equalJson(before, after) || partitionOf(spec) < partitionOf(work.spec));
}

/**
 * Returns the member for whose rollout `own` has to wait, if any. The last name goes first, like the highest ordinal.
 * An unhealthy member never waits, because the update may be its repair.
 * @param others returns the other members that are Ready
 */
export function awaitedMember(own: WorkUpdate, others: () => readonly WorkUpdate[]): string | undefined {
  if (!replacesPods(own) || memberStatus(own.work).health === "Unhealthy") return undefined;
  const awaited = others().find((other) => {
    const { health, appliedMessage } = memberStatus(other.work);
    const isBusy = health !== "Healthy" && appliedMessage === undefined;
    return isBusy || (memberOf(other.work) > memberOf(own.work) && replacesPods(other));
  });
  return awaited && memberOf(awaited.work);
}

/** Returns the update without the changes that replace pods, so that a waiting member is still scaled. */
export function withoutRollout({ work, spec }: WorkUpdate): Work["spec"] {
  const manifest = clone(spec.workload.manifests[0] ?? {});
  setPath(manifest, podTemplate, getPath(manifestOf(work), ...podTemplate));
  if (partitionOf(spec) < partitionOf(work.spec)) setPath(manifest, partition, partitionOf(work.spec));
  return { ...spec, workload: { manifests: [manifest] } };
}
