/** Plays a story to our kubelet, and returns the record of the pod's life. */
import type { Container, Probe } from "../../../api/gen/types.ts";
import type { PodObject } from "../../../kubelet/node_agent.ts";
import type { ContainerRuntime } from "../../../kubelet/runtime/types.ts";
import { podOf, TestKubelet } from "../../../kubelet/testing.ts";
import type { Platform } from "../../../platform/mod.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import { Recorder } from "./recorder.ts";
import { ScriptedRuntime } from "./scripted_runtime.ts";
import type { ContainerStory, Entry, Incident, PodStory, ProbeStory } from "./story.ts";

/** The containers listen on consecutive ports, in the story's order. */
const firstPort = 1000;

export interface Stage {
  readonly platform: Platform;
  readonly runtime: ContainerRuntime;
  readonly image: string;
  /** The stage calls a pod's listener, by its UID, when the runtime reports a change. */
  readonly listeners: Map<string, (podUid: string) => void>;
  readonly loseSandbox?: () => Promise<void>;
}

export function playInVirtualTime(story: PodStory): Promise<Entry[]> {
  const world = createWorld({ seed: 1 });
  const { platform } = world.host("node");
  const runtime = new ScriptedRuntime(story, platform);
  const stage: Stage = {
    platform,
    runtime,
    image: "i",
    listeners: new Map(),
    loseSandbox: () => runtime.loseSandbox(),
  };
  runtime.onChange = (uid) => stage.listeners.get(uid)?.(uid);
  // A deadline counts from a start time in whole seconds.
  const played = platform.timers.sleep(1000 - platform.clock.now() % 1000).then(() => play("pod", story, stage));
  return world.complete(played, 2 * story.lastsMs);
}

export async function play(name: string, story: PodStory, stage: Stage): Promise<Entry[]> {
  const { clock, timers } = stage.platform;
  const recorder = new Recorder(story, stage.runtime, stage.image, stage.platform);
  const zeroMs = clock.monotonic();
  const until = (atMs: number) => timers.sleep(Math.max(0, zeroMs + atMs - clock.monotonic()));
  using kubelet = new TestKubelet(stage.platform, recorder.runtime);
  stage.listeners.set(name, (uid) => recorder.changed(uid));
  kubelet.onStatus = ({ status = {} }) => recorder.add({ type: "status", status });
  kubelet.accepts = (port) => recorder.connect(story.containers[port - firstPort]);
  const update = (change: (pod: PodObject) => PodObject) => {
    const pod = kubelet.pods.get(name);
    if (pod !== undefined) kubelet.put(change(pod));
  };
  // An update of the pod starts a sync, whose lists are then older than the new sandbox.
  recorder.onSandbox = () =>
    void timers.schedule(Math.max(0, story.sandboxMs - 1), () => update((pod) => ({ ...pod })));
  async function cause(incident: Incident): Promise<void> {
    if (incident.type === "sandboxLost" && !mayLoseSandbox(story, recorder.record)) return;
    recorder.add(incident);
    if (incident.type === "delete") kubelet.delete(name, incident.graceSeconds);
    else if (incident.type === "sandboxLost") await stage.loseSandbox?.();
    else if (incident.type === "imageChange") update((pod) => withNewImage(pod, incident.name));
    else if (incident.type === "shutdown") {
      kubelet.agent.shutdown.set({ regularMs: incident.graceSeconds * 1000, criticalMs: 0 }, () => {});
    }
  }
  kubelet.put(podOfStory(name, story));
  for (const { atMs, ...incident } of story.incidents) {
    await until(atMs);
    await cause(incident);
  }
  await until(story.lastsMs);
  recorder.add({ type: "end" });
  return [...recorder.record];
}

/** A sandbox can be lost once it exists. Under `Never`, Kubernetes may leave a pod Pending for ever that loses it earlier. */
function mayLoseSandbox(story: PodStory, record: readonly Entry[]): boolean {
  const awaited = story.containers.at(story.restartPolicy === "Never" ? -1 : 0)?.name;
  return record.some((entry) => entry.type === "start" && entry.name === awaited);
}

function withNewImage(pod: PodObject, name: string): PodObject {
  const changed = (containers: Container[] = []) =>
    containers.map((each) => each.name === name ? { ...each, image: "new" } : each);
  const { initContainers, containers } = pod.spec ?? {};
  return { ...pod, spec: { ...pod.spec, initContainers: changed(initContainers), containers: changed(containers) } };
}

function podOfStory(name: string, story: PodStory): PodObject {
  const deadline = story.incidents.find(({ type }) => type === "deadline");
  const specOf = (each: ContainerStory) => containerOf(each, firstPort + story.containers.indexOf(each));
  return podOf(name, {
    restartPolicy: story.restartPolicy,
    terminationGracePeriodSeconds: story.terminationGracePeriodSeconds,
    ...deadline && { activeDeadlineSeconds: deadline.atMs / 1000 },
    // The runtime for real containers has only a dozen addresses.
    hostNetwork: true,
    initContainers: story.containers.filter(({ role }) => role !== "main").map(specOf),
    containers: story.containers.filter(({ role }) => role === "main").map(specOf),
  });
}

/** Returns the container's own restart policy and rules. */
export function restartFieldsOf({ role, restartsOn, ...story }: ContainerStory): Partial<Container> {
  const restartPolicy = role === "sidecar" ? "Always" : story.restartPolicy;
  const rule = { action: "Restart", exitCodes: { operator: "In", values: [restartsOn ?? 0] } };
  return { ...restartPolicy && { restartPolicy }, ...restartsOn === undefined ? {} : { restartPolicyRules: [rule] } };
}

function containerOf(story: ContainerStory, port: number): Container {
  const { name, probes, preStopMs } = story;
  return {
    name,
    image: "old",
    imagePullPolicy: "IfNotPresent",
    ...restartFieldsOf(story),
    ...preStopMs === undefined ? {} : { lifecycle: { preStop: { exec: { command: ["preStop"] } } } },
    ...Object.fromEntries(Object.entries(probes).map(([kind, probe]) => [`${kind}Probe`, probeOf(kind, port, probe)])),
  };
}

function probeOf(
  kind: string,
  port: number,
  { hasUnknownPort, isTcp, outcomes: _, takesMs: __, ...fields }: ProbeStory,
): Probe {
  if (hasUnknownPort) return { ...fields, tcpSocket: { port: "unknown" } };
  return { ...fields, ...isTcp ? { tcpSocket: { port } } : { exec: { command: [kind] } } };
}
