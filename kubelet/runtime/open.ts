import type { Platform } from "../../platform/mod.ts";
import type { NodeSize } from "../core/node_size.ts";
import type { SimulatedFaults } from "../simulated_faults.ts";
import type { SharedRuntimeResources } from "./container/open.ts";
import type { CriConnectionSettings } from "./cri/runtime.ts";
import { HollowRuntime } from "./hollow.ts";
import type { ContainerModel } from "./model.ts";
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

export interface RuntimeDeps extends Platform {
  readonly simulatedFaults?: SimulatedFaults;
  readonly containerModel?: ContainerModel | undefined;
  /** Every runtime but the hollow one needs this. It is passed in, so that a simulated kubelet loads none of them. */
  readonly openHostRuntime?: (config: RuntimeConfig, platform: Platform) => Promise<ContainerRuntime>;
}

const defaultHollowStartDelayMs = 50;

/** Creates the configured runtime. */
export async function openRuntime(config: RuntimeConfig, deps: RuntimeDeps): Promise<ContainerRuntime> {
  const { runtime, podCidr, nodeAddress } = config;
  if (runtime === "hollow") {
    const startDelayMs = config.hollowStartDelayMs ?? defaultHollowStartDelayMs;
    const powerLostAtMs = () => deps.simulatedFaults?.powerLostAtMs(config.nodeName);
    return new HollowRuntime({ podCidr, nodeAddress, startDelayMs, powerLostAtMs, model: deps.containerModel }, deps);
  }
  if (deps.openHostRuntime === undefined) throw new TypeError(`the ${runtime} runtime needs openHostRuntime`);
  return await deps.openHostRuntime(config, deps);
}
