import type { Platform } from "../../platform/mod.ts";
import type { RuntimeConfig } from "./open.ts";
import { createProcessRuntime } from "./process/driver.ts";
import type { ContainerRuntime } from "./types.ts";

/**
 * Creates a runtime that runs programs on the host. The container and CRI runtimes are imported lazily, so that other
 * nodes need no Linux and use less memory.
 */
export async function openHostRuntime(config: RuntimeConfig, deps: Platform): Promise<ContainerRuntime> {
  const { runtime, podCidr, nodeAddress, dataDirectory, denoPath, owner = dataDirectory, programs = [] } = config;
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
