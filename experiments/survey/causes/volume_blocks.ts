import { claimKeysOf } from "../../../api/volume_binding.ts";
import type { Damage } from "../damage.ts";
import type { Workload } from "../input/application.ts";
import { advice, patchOf } from "../remedies/remedies.ts";
import type { Cause, Diagnosis, Suggestion } from "../weakness.ts";
import { shortText, stuckText } from "./_sentences.ts";

export const volumeBlocks: Cause = {
  name: "volume blocks",
  meaning: "A pod cannot start, because its volume is on another node or in another zone.",
  checks: { node: "workload" },
  explains: {
    "not started": sharedDisk,
    "stuck": ({ workload, evidence }) =>
      evidence.loss.kind === "rollout" && evidence.obstacle?.kind === "attachment"
        ? { severity: "error", explanation: stuckText(evidence), remedy: recreate(workload) }
        : undefined,
    // The workload's outage is a finding of its own, and the volume returns with its node or zone.
    "short"(damage) {
      const { obstacle, workload: { disks: [claim], replicas, standbys } } = damage;
      // The finding "single replica" has the same outage, and says what to do.
      const isInformational = replicas === 1 && standbys.length === 0;
      if (obstacle?.kind === "terminating" && claim !== undefined) {
        return {
          severity: "warning",
          explanation: `Its pod stays Terminating on the lost node, and holds the ReadWriteOnce claim ${claim}.`,
          remedy: advice(
            "After a loss, delete the Node or give it the taint node.kubernetes.io/out-of-service. " +
              "The pod's replacement then starts only if another node can reach the volume.",
          ),
          isInformational,
        };
      }
      if (obstacle?.kind !== "attachment" && obstacle?.kind !== "volume") return undefined;
      const remedy = advice(
        obstacle.isVolumeInReach
          ? "Add a node that it may run on and that can reach its volume, or use a volume that other zones can mount."
          : "Use a volume that other nodes and zones can mount, or replicas with a volume each.",
      );
      return { severity: "warning", explanation: shortText(damage), remedy, isInformational };
    },
  },
};

function sharedDisk({ workload, pod, pods }: Damage<"not started">): Diagnosis | undefined {
  if (pod.status?.containerStatuses?.some(({ state }) => !state?.waiting)) return undefined;
  const elsewhere = pods.filter(({ spec, status }) =>
    spec?.nodeName !== pod.spec?.nodeName && status?.phase === "Running"
  );
  const claim = workload.disks.find((name) =>
    elsewhere.some((other) => claimKeysOf(other).includes(`${workload.namespace}/${name}`))
  );
  return claim === undefined ? undefined : {
    severity: "error",
    explanation: `Its pod on ${pod.spec?.nodeName} never starts, because a pod on another node has attached the ` +
      `ReadWriteOnce claim ${claim}.`,
    remedy: advice("Use a ReadWriteMany volume, or a StatefulSet with a claim for each pod."),
  };
}

function recreate(workload: Workload): Suggestion {
  return {
    advice: "Use the strategy Recreate, so that the old pod releases the volume first.",
    patches: [patchOf(workload, { spec: { strategy: { type: "Recreate", rollingUpdate: null } } })],
  };
}
