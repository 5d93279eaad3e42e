/** Kubelets that are wrong on purpose: the proof that the pod world checks. */
import type { PodFailure } from "../../../kubelet/core/types.ts";
import { PodWorker } from "../../../kubelet/pod_worker.ts";
import { Prober } from "../../../kubelet/prober.ts";
import { HollowRuntime } from "../../../kubelet/runtime/hollow.ts";
import { type PlantedFault, replace } from "../planted_fault.ts";

const { update, evict } = PodWorker.prototype;
const { sync } = Prober.prototype;
const { listContainers } = HollowRuntime.prototype;

export const plantedFaults: readonly PlantedFault[] = [
  {
    name: "does not run init containers again in a new sandbox",
    symptom: /has not run in its sandbox/,
    seed: 9,
    // Only the kubelet lists the containers of one pod.
    plant: () =>
      replace(HollowRuntime.prototype, "listContainers", async function (this: HollowRuntime, podUid) {
        const [newest] = podUid === undefined ? [] : await this.listPodSandboxes(podUid);
        const all = await listContainers.call(this, podUid);
        return all.map((each) => ({ ...each, sandboxId: newest?.id ?? each.sandboxId }));
      }),
  },
  {
    name: "gives a deleted pod the grace period of its spec",
    symptom: /outlived its grace period/,
    seed: 11,
    plant: () =>
      replace(PodWorker.prototype, "update", function (this: PodWorker, pod) {
        const { deletionGracePeriodSeconds: _, ...metadata } = pod.metadata ?? {};
        update.call(this, { ...pod, metadata });
      }),
  },
  {
    name: "forgets the results of probes when it restarts",
    symptom: /turned unready/,
    seed: 2,
    plant: () =>
      replace(Prober.prototype, "sync", function (this: Prober, pod, ...rest) {
        sync.call(this, { ...pod, status: {} }, ...rest);
      }),
  },
  {
    name: "gives a pod that it evicts the grace period of its spec",
    symptom: /outlived its grace period/,
    seed: 4,
    plant: () =>
      replace(PodWorker.prototype, "evict", function (this: PodWorker, { graceSeconds: _, ...failure }: PodFailure) {
        return evict.call(this, failure);
      }),
  },
  {
    name: "counts the resources of pods that have ended",
    symptom: /refused resources that the API showed as free/,
    seed: 3,
    plant() {
      const right = Object.getOwnPropertyDescriptors(PodWorker.prototype).admitted;
      Object.defineProperty(PodWorker.prototype, "admitted", {
        get(this: PodWorker) {
          return right.get?.call(this) ?? this.pod;
        },
      });
      return { [Symbol.dispose]: () => void Object.defineProperty(PodWorker.prototype, "admitted", right) };
    },
  },
];
