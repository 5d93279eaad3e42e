import type { Platform } from "../../platform/mod.ts";
import type { NodeSize } from "../core/node_size.ts";
import type { SimulatedFaults } from "../simulated_faults.ts";
import type { SharedRuntimeResources } from "./container/open.ts";
import type { CriConnectionSettings } from "./cri/runtime.ts";
import { HollowRuntime } from "./hollow.ts";
import { createProcessRuntime } from "./process/driver.ts";
import type { Program } from "./process/images.ts";
import type { ContainerRuntime } from "./types.ts";

export interface RuntimeConfig {
  readonly runtime: "container" | "process" | "hollow" | "cri";
  readonly nodeName: string;
  readonly nodeAddress: string;
  /** The absolute path of the kubelet's data directory. */
  readonly dataDirectory: string;
  readonly podCidr: string;
  /** The capacity that the node advertises. Only the container runtime enforces it. */
  readonly size?: NodeSize;
  /** The absolute path of the Deno executable that runs built-in images in the container and process runtimes. */
  readonly denoPath?: string;
  /** The value of SAUROPOD_CONTAINER_OF, which marks all container processes. It defaults to `dataDirectory`. */
  readonly owner?: string;
  readonly hollowStartDelayMs?: number;
  /** Additional built-in images for the process runtime. */
  readonly programs?: readonly Program[];
  /** For the process runtime: why this host cannot run containers, and how to fix that. */
  readonly containerObstacle?: string | undefined;
  readonly containers?: SharedRuntimeResources;
  readonly cri?: CriConnectionSettings;
}

export type RuntimeDeps = Platform & { readonly simulatedFaults?: SimulatedFaults };

const defaultHollowStartDelayMs = 50;

/**
 * Creates the configured runtime. The container and CRI runtimes are imported lazily, so that other nodes need no Linux
 * and use less memory.
 */
export async function openRuntime(config: RuntimeConfig, deps: RuntimeDeps): Promise<ContainerRuntime> {
  const { runtime, podCidr, nodeAddress, dataDirectory, denoPath, owner = dataDirectory, programs = [] } = config;
  if (runtime === "hollow") {
    const startDelayMs = config.hollowStartDelayMs ?? defaultHollowStartDelayMs;
    const powerLostAtMs = () => deps.simulatedFaults?.powerLostAtMs(config.nodeName);
    return new HollowRuntime({ podCidr, nodeAddress, startDelayMs, powerLostAtMs }, deps);
  }
  if (runtime === "cri") {
    if (config.cri === undefined) throw new TypeError("the cri runtime needs the address of one");
    const { createCriRuntime } = await import("./cri/runtime.ts");
    return createCriRuntime({ dataDirectory, podCidr, nodeAddress, node: config.nodeName }, config.cri, deps);
  }
  if (denoPath === undefined) throw new TypeError(`the ${runtime} runtime needs denoPath`);
  if (runtime === "process") {
    const { containerObstacle } = config;
    return createProcessRuntime(
      { containerObstacle, dataDirectory, denoPath, podCidr, nodeAddress, owner, programs },
      deps,
    );
  }
  const { containers, nodeName: node, size = {} } = config;
  if (containers === undefined) throw new TypeError("the container runtime needs images and a network");
  const { openContainerRuntime } = await import("./container/open.ts");
  return await openContainerRuntime(
    { dataDirectory, denoPath, podCidr, nodeAddress, node, owner, size },
    containers,
    deps,
  );
}
