/** Counts GPUs by device, since two halves that are free on different devices cannot serve one pod. */
import { must } from "../../../base/assert.ts";
import type { NodeInfo, PodInfo } from "../../../scheduler/core/node_info.ts";
import { noReasons, type Plugin } from "../../../scheduler/core/plugin.ts";
import type { Snapshot } from "../../../scheduler/core/snapshot.ts";
import { type FreeGpus, gpuMilliIn, gpuMilliResource, totalOf, usableGpuMilli } from "../../objects/shapes.ts";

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

function largestOf({ whole, shares }: FreeGpus): number {
  return Math.max(1_000 * whole, ...shares);
}

export class GpuDevices {
  readonly #deviceOfPod = new Map<string, object>();
  readonly #states = new Map<NodeInfo, NodeGpus>();
  /** These hold, by a node's index, the largest request that it can serve and its free thousandths in all. */
  #columns = { largest: new Int32Array(), total: new Int32Array(), staticVersion: -1 };

  /** Derives a node's free GPUs from its pods, so that they also hold while preemption tries removing some. */
  of(node: NodeInfo): NodeGpus {
    const known = this.#states.get(node);
    if (known?.version === node.podsVersion) return known;
    let whole = gpuMilliIn(node.allocatable.extended) / 1_000;
    const shares: number[] = [];
    const devices: object[] = [];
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

  /** Returns the largest request in thousandths that a node's devices can serve, if `resource` counts those. */
  largestGrant(node: NodeInfo, resource: string): number | undefined {
    return resource === gpuMilliResource ? largestOf(this.of(node)) : undefined;
  }

  deviceOf(uid: string): object | undefined {
    return this.#deviceOfPod.get(uid);
  }

  forget(uid: string): void {
    this.#deviceOfPod.delete(uid);
  }

  /** Returns the nodes whose free GPUs add up to a request that no device can serve. NodeResourcesFit rejects the rest. */
  #fragmentedNodes(snapshot: Snapshot, gpuMilli: number): NodeInfo[] {
    const { nodes, staticVersion } = snapshot;
    let changed: Iterable<number> = snapshot.takeDirty(gpuDevicesName);
    if (this.#columns.staticVersion !== staticVersion) {
      this.#columns = { largest: new Int32Array(nodes.length), total: new Int32Array(nodes.length), staticVersion };
      changed = nodes.keys();
    }
    const { largest, total } = this.#columns;
    for (const index of changed) {
      const free = this.of(must(nodes[index], "no node is removed"));
      largest[index] = largestOf(free);
      total[index] = totalOf(free);
    }
    const found: NodeInfo[] = [];
    for (let index = 0; index < largest.length; index++) {
      if ((largest[index] ?? 0) >= gpuMilli || (total[index] ?? 0) < gpuMilli) continue;
      found.push(must(nodes[index], "the nodes are dense"));
    }
    return found;
  }

  plugin(choose: ChooseDevice): Plugin {
    return {
      name: gpuDevicesName,
      filter: {
        prepare: ({ request }, snapshot) => {
          const gpuMilli = gpuMilliIn(request.extended);
          if (gpuMilli === 0) return null;
          const check = (node: NodeInfo) => {
            const free = this.of(node);
            return free.whole >= 0 && usableGpuMilli(free, gpuMilli) > 0 ? noReasons : noDevice;
          };
          return Object.assign(check, { onlyOn: this.#fragmentedNodes(snapshot, gpuMilli) });
        },
        sameWords: true,
        preemptible: () => true,
      },
      reserve: (pod, node) => {
        const gpuMilli = gpuMilliIn(pod.request.extended);
        if (gpuMilli % 1_000 === 0) return null;
        const free = this.of(node);
        this.#deviceOfPod.set(pod.uid, free.devices[choose(gpuMilli, free, pod, node)] ?? {});
        return (wasBound) => wasBound || this.forget(pod.uid);
      },
      hint: (_pod, { kind }) => kind === "AssignedPodDelete" || kind === "NodeAdd",
    };
  }
}
