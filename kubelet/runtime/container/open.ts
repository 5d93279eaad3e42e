import { createLauncher, type ImageStore, openCgroups, type PodNetwork } from "../../../containers/mod.ts";
import type { Archives, Platform } from "../../../platform/mod.ts";
import type { LocalRuntime } from "../local/runtime.ts";
import { type ContainerRuntimeConfig, createContainerRuntime } from "./driver.ts";

/** The resources that all workers of a machine share. */
export interface ContainerParts
  extends
    Pick<ContainerRuntimeConfig, "cluster" | "processor" | "programs" | "denoEnv" | "ids" | "servedPorts" | "marks"> {
  /** The node's pod network, which must be set up before the kubelet starts. */
  readonly network: PodNetwork;
  readonly images: ImageStore;
  readonly archives: Pick<Archives, "openTree">;
}

type Deps = Pick<Platform, "clock" | "timers" | "random" | "disk" | "processes" | "log">;

/** Creates the container runtime, with this host's launcher and cgroups. */
export async function openContainerRuntime(
  config: Omit<ContainerRuntimeConfig, "cluster" | "processor" | "programs" | "ids" | "denoEnv">,
  { cluster, processor, programs = [], ids = "machine", denoEnv = {}, servedPorts, marks = {}, ...parts }:
    ContainerParts,
  deps: Deps,
): Promise<LocalRuntime> {
  const launcher = createLauncher(deps, { directory: `${config.dataDirectory}/launcher`, processor });
  const cgroups = await openCgroups({ ...deps, signal: (pids, signal) => launcher.signal(pids, signal) });
  for (const note of cgroups.notes) deps.log.warn(note);
  return createContainerRuntime({ ...config, cluster, processor, programs, ids, denoEnv, servedPorts, marks }, {
    ...deps,
    ...parts,
    launcher,
    cgroups,
  });
}
