/** Generates a pod for a live kubelet from the story that `soak:pod-life` has for the same seed. */
import type { Container, Pod } from "../../api/gen/types.ts";
import { chooser } from "../kit/random.ts";
import { generateStory } from "../sim/pod_life/generate.ts";
import { restartFieldsOf } from "../sim/pod_life/play.ts";
import type { ContainerStory, PodStory } from "../sim/pod_life/story.ts";
import { images } from "./image.ts";
import { agentCommand, cachedPath, livenessCommand, marksPath, reportPath, scratchPath } from "./container_agent.ts";
import { generatePodSecurity, generateSurroundings, generateVolumes } from "./surroundings.ts";

export const nodeName = "worker-1";
export const namespace = "default";
/** The value of this annotation appears in each container, once its kubelet has refreshed the pod's volumes. */
export const markAnnotation = "mark";

export interface Case {
  readonly seed: number;
  readonly name: string;
  readonly story: PodStory;
  readonly pod: Pod;
  /** The directory of the pod's files on the host. */
  readonly directory: string;
  readonly ending: "deletion" | "deadline" | "eviction" | "preemption" | "powerLoss";
}

export function podNameOf(seed: number): string {
  return `pod-${seed}`;
}

export function generateCase(seed: number, parent: string): Case {
  const story = generateStory(seed, true);
  const pick = chooser(seed + 1_000_000);
  const name = podNameOf(seed);
  const directory = `${parent}/${name}`;
  const volumes = generateVolumes(pick, name, `${directory}/host`);
  const containers = story.containers.map((each) => containerOf(each, generateSurroundings(pick, name, volumes)));
  const isDeleted = story.incidents.some(({ type }) => type === "delete");
  // Kubernetes disregards a container's own policy in a new sandbox, and may then leave the pod Running for ever.
  const reboot = story.containers.some(({ restartPolicy }) => restartPolicy) ? "deadline" : "powerLoss";
  const ending = isDeleted ? "deletion" : pick("deadline", "eviction", "preemption", reboot, reboot);
  const last = containers.at(-1);
  if (ending === "preemption" && last !== undefined) last.resources = { limits: { [resourceOf(name)]: "1" } };
  const initCount = story.containers.filter(({ role }) => role !== "main").length;
  const mark = { path: markAnnotation, fieldRef: { fieldPath: `metadata.annotations['${markAnnotation}']` } };
  const pod: Pod = {
    // The finalizer keeps the last status of a deleted pod.
    metadata: { name, namespace, finalizers: ["example.com/keep"] },
    spec: {
      nodeName,
      restartPolicy: story.restartPolicy,
      terminationGracePeriodSeconds: story.terminationGracePeriodSeconds,
      securityContext: generatePodSecurity(pick),
      initContainers: containers.slice(0, initCount),
      containers: containers.slice(initCount),
      volumes: [
        ...volumes,
        { name: "report", hostPath: { path: `${directory}/report` } },
        { name: "marks", downwardAPI: { items: [mark] } },
        // Kubernetes's kubelet stops caching an object that no volume reads, and could then restart nothing without the API.
        { name: "cached", projected: { sources: [{ configMap: { name } }, { secret: { name } }] } },
        { name: "scratch", emptyDir: { sizeLimit: "1Mi" } },
      ],
    },
  };
  return { seed, name, story, pod, directory, ending };
}

function containerOf(story: ContainerStory, surroundings: Partial<Container>): Container {
  const { name, probes, preStopMs } = story;
  // A hook either ends at once or outlasts every grace period, so that a busy machine changes no outcome.
  const preStop = { exec: { command: ["sleep", (preStopMs ?? 0) > 10_000 ? "600" : "0"] } };
  const livenessProbe = {
    exec: { command: livenessCommand },
    periodSeconds: 20,
    timeoutSeconds: 60,
    failureThreshold: 1,
  };
  return {
    name,
    image: images[0],
    imagePullPolicy: "Never",
    command: agentCommand(name),
    ...restartFieldsOf(story),
    ...preStopMs === undefined ? {} : { lifecycle: { preStop } },
    ...probes.liveness && { livenessProbe },
    ...surroundings,
    volumeMounts: [
      ...surroundings.volumeMounts ?? [],
      { name: "report", mountPath: reportPath },
      { name: "marks", mountPath: marksPath },
      { name: "cached", mountPath: cachedPath },
      { name: "scratch", mountPath: scratchPath },
    ],
  };
}

/** A pod that is to be preempted has the node's only unit of this resource. */
export function resourceOf(podName: string): string {
  return `example.com/${podName}`;
}

/** Returns the critical pod that preempts a generated one. */
export function criticalPodFor(victim: string): Pod {
  const resources = { limits: { [resourceOf(victim)]: "1" } };
  return {
    metadata: { name: `${victim}-critical`, namespace },
    spec: {
      nodeName,
      priorityClassName: "system-node-critical",
      restartPolicy: "Never",
      containers: [{ name: "main", image: images[0], imagePullPolicy: "Never", command: ["true"], resources }],
    },
  };
}
