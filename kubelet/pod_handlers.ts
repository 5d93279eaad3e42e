/** Connects a pod informer to the agents of one or several nodes. */
import { isMirrorPod } from "../api/pods.ts";
import type { Informer } from "../client/mod.ts";
import { podParseError } from "./core/readable.ts";
import type { NodeAgent, PodObject } from "./node_agent.ts";
import { compareForAdmission } from "./pod_admission.ts";
import { HollowRuntime } from "./runtime/hollow.ts";

type AgentOf = (pod: Readonly<PodObject>) => NodeAgent | undefined;

/** Starts the informer, and resolves once the agents have its pods. */
export async function followPods(informer: Informer<PodObject>, agentOf: AgentOf): Promise<void> {
  informer.start();
  await informer.synced;
  admitAtStart(informer.list(), agentOf);
  informer.subscribe(podHandlers(agentOf));
}

/** Hands over the pods that a starting kubelet finds. As upstream, it admits them all, and so rejects some that run. */
export function admitAtStart(pods: readonly Readonly<PodObject>[], agentOf: AgentOf): void {
  for (const pod of pods.toSorted(compareForAdmission)) {
    try {
      handOver(pod, agentOf(pod), true);
    } catch {
      // One pod must not keep the kubelet from starting. The informer's handler meets the error again, and reports it.
    }
  }
}

function handOver(pod: Readonly<PodObject>, agent: NodeAgent | undefined, isAtStart: boolean): void {
  const runtime = agent?.runtime;
  if (runtime instanceof HollowRuntime && runtime.lacks(pod) && !isMirrorPod(pod) && podParseError(pod) === null) {
    runtime.restore(pod);
  }
  agent?.podChanged(pod, isAtStart);
}

/** Returns informer handlers that route pods to their node's agent. A UID change is treated as delete plus add. */
export function podHandlers(agentOf: AgentOf) {
  const changed = (pod: Readonly<PodObject>) => handOver(pod, agentOf(pod), false);
  return {
    added: changed,
    updated(old: Readonly<PodObject>, pod: Readonly<PodObject>): void {
      // A restore can undo a bind, and the pod may then go to another of the nodes that share this informer.
      const hasMoved = old.spec?.nodeName !== pod.spec?.nodeName;
      if (hasMoved || old.metadata?.uid !== pod.metadata?.uid) agentOf(old)?.podDeleted(old);
      changed(pod);
    },
    deleted: (pod: Readonly<PodObject>) => agentOf(pod)?.podDeleted(pod),
    relisted(pod: Readonly<PodObject>, listVersion: string): void {
      if (agentOf(pod)?.podRelisted(pod, listVersion) === false) changed(pod);
    },
  };
}
