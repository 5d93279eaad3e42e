/** Draws stories about a workload whose volume is provisioned, attached, and moved from node to node. */
import type { Json } from "../../../../api/json_value.ts";
import { bindingAnnotations, localProvisioner, zonalParameter } from "../../../../api/volume_binding.ts";
import type { Prng } from "../../../../base/prng.ts";
import { chance, pick, sample } from "../../../kit/random.ts";
import { claimSpec, object, staying, volume } from "../manifests.ts";
import { create, evict, patch, remove } from "../scenario.ts";
import { hastySeconds, move, storyPodSpec, tolerating } from "./cast.ts";
import { becomes, kubeletRestart, orphanGcMs, outOfService, podGcMs } from "./node_steps.ts";
import { attaching } from "./storage_stand_ins.ts";
import { type Move, rest, type Setting, type StoryStep } from "./story.ts";

const claimName = "data-db-0";

/** Our provisioner makes a zonal disk, for which Kubernetes gets a CSI volume. A static volume is one on both sides. */
function storageOf(random: Prng): Move {
  const kind = pick(random, ["a static CSI volume", "a disk", "a disk", "a disk for a deleted node"]);
  const storageClass = object("StorageClass", "$NS-class", {
    provisioner: localProvisioner,
    parameters: { [zonalParameter]: "true" },
    volumeBindingMode: "WaitForFirstConsumer",
  });
  const selected = kind === "a disk for a deleted node"
    ? { annotations: { [bindingAnnotations.selectedNode]: "$NS-gone" } }
    : {};
  return move(
    kind,
    patch("Node/*", { metadata: attaching }),
    create(
      kind === "a static CSI volume" ? volume("data") : storageClass,
      object("PersistentVolumeClaim", claimName, { spec: claimSpec() }, selected),
    ),
  );
}

function workloadOf(kind: string): Json {
  const spec = storyPodSpec(
    {
      ...tolerating(["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"], hastySeconds),
      volumes: [{ name: "data", persistentVolumeClaim: { claimName } }],
    },
    { image: "pending", volumeMounts: [{ name: "data", mountPath: "/data" }] },
  );
  const labels = { app: "db" };
  return object(kind, "db", {
    spec: { replicas: 1, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  });
}

export function diskMoves(random: Prng, setting: Setting): Move[] {
  const kind = pick(random, ["ReplicaSet", "StatefulSet"]);
  const scale = (replicas: number) => patch(`${kind}/db`, { spec: { replicas } });
  const cordon = (unschedulable: boolean) => patch("Node/$NS-a", { spec: { unschedulable } });
  const pods = { key: "Pod/*", where: staying };
  // Kubernetes may be quiet for long between the steps of a start.
  const start: StoryStep[] = [rest(), { verb: "await", key: "Pod/*", until: staying }];
  const force = remove("Pod/*", { gracePeriodSeconds: 0 });
  const mild = [
    move("its pod is deleted", remove(pods), ...start),
    move("its pod is deleted by force", force, ...start),
    move(
      "a is drained, and the pod returns",
      cordon(true),
      evict(pods),
      ...start,
      cordon(false),
      remove(pods),
      ...start,
    ),
    move("the kubelet of a restarts", ...kubeletRestart("a")),
  ];
  const silence: StoryStep = { verb: "node", node: "a", state: "silent" };
  const loss = chance(random, 0.5) ? move("a is silent", ...becomes("a", "silent", setting)) : move(
    "a falls silent just before it gets the pod",
    scale(0),
    rest(),
    silence,
    scale(1),
    ...becomes("a", "silent", setting),
  );
  return [
    storageOf(random),
    move(`${kind}/db`, create(workloadOf(kind)), ...start),
    ...sample(random, mild, random.int(3)),
    loss,
    pick(random, [
      move("nothing more", rest(5_000)),
      move("nothing more", rest(5_000)),
      // Without the cordon, a race with the removal of its taints would decide whether a gets the next pod.
      move("a returns", cordon(true), ...becomes("a", "ready", setting), rest(10_000)),
      move("a is out of service", outOfService("a"), rest(podGcMs)),
      move("its pods are deleted by force", force, rest(10_000)),
      move("a is deleted", remove("Node/$NS-a"), rest(orphanGcMs)),
    ]),
  ];
}
