/** Generates cases in which an object has ended and is still there: a finished pod, or a claim that is being deleted. */
import type { KubeObject } from "../../../api/meta.ts";
import { must } from "../../../base/assert.ts";
import { pick } from "../../kit/random.ts";
import { Draft, type Installation, installationOf } from "./random_installation.ts";
import { type Release, releaseOf } from "./random_release.ts";
import { hostDrivers } from "./real_storage.ts";
import { asHook, ReleaseDraft } from "./release_draft.ts";

export const firstLeftoverSeed = 20_001;

export function randomLeftovers(seed: number): Installation {
  return seed % 5 === 0 ? lossWithTerminatingClaims(seed) : hooksUnderPodCount(seed);
}

/** The quota has just enough room for the workload's pods and those that the hooks leave, or lacks room for one. */
function hooksUnderPodCount(seed: number): Release {
  const draft = new ReleaseDraft(seed, "Deployment");
  const { random } = draft;
  const replicas = 1 + random.int(3);
  draft.shape = { ...draft.shape, cpu: "500m", replicas };
  if (random.int(2) === 0) draft.earlierShape = { ...draft.shape, cpu: "250m" };
  draft.surges = draft.command === "upgrade" && random.int(2) === 0;
  // A rollout that gets stuck is only doubted.
  draft.mayDoubtFailure = draft.surges;
  let needed = replicas + Number(draft.surges);
  for (const name of ["migrate", "seed"].slice(random.int(2))) {
    const task = draft.task(name, "100m");
    const policy = pick(random, ["", "", ",hook-succeeded"]);
    const hook = asHook(
      task,
      `${pick(random, ["pre", "pre", "post"])}-${draft.command}`,
      0,
      `before-hook-creation${policy}`,
    );
    draft.hooks.push(hook);
    // Helm would wait for the earlier version's hooks before the cluster runs pods, so they are created without it.
    if (hook.kind === "Job" && draft.command === "upgrade" && random.int(4) > 0) draft.present.push(hook);
    needed++;
    // The judge gives Helm --wait, without which this hook may take the quota of the rollout's extra pod.
    draft.mayBeUnknown ||= draft.surges && hook.metadata?.annotations?.["helm.sh/hook"] === "post-upgrade";
  }
  const hard = { "count/pods": `${needed - random.int(2)}` };
  draft.rules.push(draft.object("v1 ResourceQuota", "pods", { spec: { hard } }));
  return releaseOf(draft);
}

/** A StatefulSet makes a deleted claim again once its pod is gone. */
function lossWithTerminatingClaims(seed: number): Installation {
  const draft = new Draft(seed, undefined, "StatefulSet");
  const fields = { provisioner: hostDrivers.unlimited, volumeBindingMode: "WaitForFirstConsumer" };
  draft.present.push({
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: draft.namespace },
    ...fields,
  });
  draft.claim = "template";
  draft.earlierShape = draft.shape = { ...draft.shape, cpu: "500m", replicas: 3 };
  draft.losesNodes = draft.mayBeUnknown = true;
  const installation = installationOf(draft);
  const deleted: KubeObject[] = [0, 1, 2].map((i) =>
    draft.object("v1 PersistentVolumeClaim", `data-${draft.name}-${i}`)
  );
  return { ...installation, loss: { ...must(installation.loss, "it loses nodes"), applied: [], deleted } };
}
