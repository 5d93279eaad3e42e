/** The scheduler ignores that only one node can attach a disk, so a pod that has a node may still not start. */
import type { PersistentVolume } from "../../../api/gen/types.ts";
import { claimKeysOf } from "../../../api/volume_binding.ts";
import { Attachments } from "../../objects/attachment.ts";
import { ofKind } from "../../objects/objects.ts";
import { isShared, type KnownObjects } from "../volumes.ts";
import type { PodState, Simulation } from "./simulation.ts";

export class Disks {
  readonly #simulation: Simulation;
  /** For each ready pod with a disk, all the pods that use a disk of it. */
  readonly #users = new Map<PodState, PodState[]>();

  /** @param simulation the cluster before any disruption */
  constructor({ objects }: KnownObjects, simulation: Simulation) {
    this.#simulation = simulation;
    const byClaim = new Map<string, PodState[]>();
    for (const each of simulation.pods.filter((pod) => simulation.isReady(pod))) {
      for (const key of claimKeysOf(each.pod)) byClaim.getOrInsert(key, []).push(each);
    }
    const attachments = new Attachments(objects);
    const isDisk = (volume: PersistentVolume) =>
      volume.spec?.accessModes !== undefined && !isShared(volume) && attachments.ofVolume(volume) === "required";
    for (const { spec } of ofKind<PersistentVolume>(objects, "PersistentVolume").filter(isDisk)) {
      const pods = byClaim.get(`${spec?.claimRef?.namespace}/${spec?.claimRef?.name}`) ?? [];
      // Pods that run on several nodes show that the driver does not enforce the access mode.
      if (new Set(pods.map(({ node }) => node)).size > 1) continue;
      for (const pod of pods) this.#users.getOrInsert(pod, []).push(...pods);
    }
  }

  has(pod: PodState): boolean {
    return this.#users.has(pod);
  }

  /** Whether a pod is ready and has its disks. One stays with a pod that has not moved, and else goes to its first user. */
  serves(pod: PodState): boolean {
    const users = pod.isEvicted && this.#users.get(pod) || [pod];
    const holder = users.find(({ isEvicted }) => !isEvicted) ?? users.find(({ node }) => node !== null) ?? pod;
    return this.#simulation.isReady(pod) && holder.node === pod.node;
  }
}
