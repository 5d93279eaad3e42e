import { constants } from "node:os";
import { must } from "../../base/assert.ts";
import type { ComponentSource, ComponentState, MirroredComponent } from "../../kubelet/mod.ts";
import { abortAfter } from "../../platform/async/mod.ts";
import { clusterPaths } from "../directory/paths.ts";
import { type ComponentStatus, sendControlRequest } from "../host/supervisor/control.ts";
import { ageMs } from "../host/supervisor/process_state.ts";
import type { ClusterSpec } from "../model/spec.ts";
import { type SystemPod, systemPodsOf } from "../model/system_pods.ts";
import { identifyProcess } from "../system/processes.ts";
import type { EntryContext } from "./_entry.ts";
import { featuresOf } from "../../api/versions/mod.ts";

const statusTimeoutMs = 5_000;

/** Tells a kubelet which components it shows as mirror pods, and asks the supervisor for their states. */
export function mirrorPodSource({ currentSpec, instance, platform, dataDirectory }: EntryContext): ComponentSource {
  const worker = must(instance.worker, "a kubelet runs on a worker");
  let listed: { spec: ClusterSpec; components: MirroredComponent[] } | undefined;
  return {
    list() {
      const spec = currentSpec();
      if (listed?.spec !== spec) {
        listed = { spec, components: systemPodsOf(spec, worker).map((pod) => shown(pod, spec, dataDirectory)) };
      }
      return listed.components;
    },
    async states() {
      using deadline = abortAfter(platform.timers, statusTimeoutMs, () => new Error("the supervisor is slow"));
      const response = await sendControlRequest(
        platform.network,
        `unix:${clusterPaths.control}`,
        { op: "status" },
        deadline.signal,
      );
      if (response?.op !== "status") throw new Error("the supervisor does not answer");
      const wanted = response.components.filter(({ name }) => listed?.components.some((each) => each.process === name));
      return new Map(wanted.map((status) => [status.name, stateOf(status, platform.clock.now())]));
    },
  };
}

function shown(pod: SystemPod, spec: ClusterSpec, dataDirectory: string): MirroredComponent {
  const { allInOne } = spec;
  const { name, container, labels, instance, address } = pod;
  const process = allInOne === true ? "all-in-one" : instance.name;
  const ports = pod.ports.map(({ name, port }) => ({ name, containerPort: port }));
  // Fluent Bit skips these pods, or a collector that reads through the API would stay connected to each component.
  const annotations = { "sauropod.dev/component": instance.name, "fluentbit.io/exclude": "true" };
  return {
    manifest: {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name, namespace: "kube-system", labels, annotations },
      spec: {
        hostNetwork: true,
        priorityClassName: "system-node-critical",
        containers: [{ name: container, image: `sauropod.dev/${container}:${featuresOf(spec).gitVersion}`, ports }],
      },
    },
    address,
    process,
    log: {
      path: `${dataDirectory}/${clusterPaths.logs}/${process}.log`,
      components: allInOne === true ? [instance.name, process] : undefined,
    },
  };
}

function stateOf({ pid, state, role, detail, restarts, lastExit }: ComponentStatus, now: number): ComponentState {
  const process = pid === null ? null : identifyProcess(pid);
  const signal = Object.entries(constants.signals).find(([name]) => name === lastExit?.signal)?.[1];
  const problem = process === null
    ? "the process is not running"
    : state !== "ready"
    ? `the process is ${state}${detail === "" ? "" : `: ${detail}`}`
    : role === "no leader"
    ? "the member knows no leader"
    : null;
  return {
    process: process && { id: `${process.pid}-${process.startTime}`, startedAtMs: now - ageMs(process) },
    problem,
    restarts,
    lastExit: lastExit && { atMs: lastExit.atMs, code: signal === undefined ? lastExit.code : 128 + signal },
  };
}
