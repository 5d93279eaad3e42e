/** Counts GPUs by device, since two halves that are free on different devices cannot serve one pod. */
import type { NodeInfo, PodInfo } from "../../../scheduler/core/node_info.ts";
import { noReasons, type Plugin } from "../../../scheduler/core/plugin.ts";
import { type FreeGpus, gpuMilliIn, usableGpuMilli } from "../input/shapes.ts";

export const gpuDevicesName = "GpuDevices";
const noDevice = ["node(s) had no GPU with enough room"];

interface NodeGpus extends FreeGpus {
  readonly version: number;
  /** Names the device of each of `shares`. */
  readonly devices: readonly object[];
}

/** Returns the index in `shares` of the device for a share, or -1 for an unused device. */
export type ChooseDevice = (gpuMilli: number, free: FreeGpus, pod: PodInfo, node: NodeInfo) => number;

export function fullestWithRoom(gpuMilli: number, { shares }: FreeGpus): number {
  return shares.reduce((best, share, i) => share >= gpuMilli && share < (shares[best] ?? Infinity) ? i : best, -1);
}

export class GpuDevices {
  readonly #deviceOfPod = new Map<string, object>();
  readonly #states = new Map<NodeInfo, NodeGpus>();
  /** The nodes on which pods may share a device. On the others, NodeResourcesFit already gives the right answer. */
  readonly #sharing = new Set<NodeInfo>();

  /** Derives a node's free GPUs from its pods, so that they also hold while preemption tries removing some. */
  of(node: NodeInfo): NodeGpus {
    const known = this.#states.get(node);
    if (known?.version === node.podsVersion) return known;
    let whole = gpuMilliIn(node.allocatable.extended) / 1_000;
    const [shares, devices]: [number[], object[]] = [[], []];
    const take = (index: number, device: object, gpuMilli: number) => {
      if (index >= 0) return void (shares[index] = (shares[index] ?? 0) - gpuMilli);
      whole--;
      shares.push(1_000 - gpuMilli);
      devices.push(device);
    };
    // A nominated pod has no device yet.
    const nominated: number[] = [];
    for (const { uid, request } of node.pods.values()) {
      const gpuMilli = gpuMilliIn(request.extended);
      const device = this.#deviceOfPod.get(uid);
      if (gpuMilli % 1_000 === 0) whole -= gpuMilli / 1_000;
      else if (device === undefined) nominated.push(gpuMilli);
      else take(devices.indexOf(device), device, gpuMilli);
    }
    for (const gpuMilli of nominated) take(fullestWithRoom(gpuMilli, { whole, shares }), {}, gpuMilli);
    const state = { version: node.podsVersion, whole, shares, devices };
    this.#states.set(node, state);
    return state;
  }

  /** @param node where the pod has ended */
  forget(uid: string, node?: NodeInfo): void {
    if (this.#deviceOfPod.delete(uid) && node && this.of(node).shares.length === 0) this.#sharing.delete(node);
  }

  plugin(choose: ChooseDevice): Plugin {
    return {
      name: gpuDevicesName,
      filter: {
        prepare: ({ request }) => {
          const gpuMilli = gpuMilliIn(request.extended);
          if (gpuMilli === 0) return null;
          const check = (node: NodeInfo) => {
            const free = this.of(node);
            return free.whole >= 0 && usableGpuMilli(free, gpuMilli) > 0 ? noReasons : noDevice;
          };
          return Object.assign(check, { onlyOn: this.#sharing });
        },
        sameWords: true,
        preemptible: () => true,
      },
      reserve: (pod, node) => {
        const gpuMilli = gpuMilliIn(pod.request.extended);
        if (gpuMilli % 1_000 === 0) return null;
        const free = this.of(node);
        this.#sharing.add(node);
        this.#deviceOfPod.set(pod.uid, free.devices[choose(gpuMilli, free, pod, node)] ?? {});
        return (wasBound) => wasBound || this.forget(pod.uid);
      },
      hint: (_pod, { kind }) => kind === "AssignedPodDelete" || kind === "NodeAdd",
    };
  }
}
