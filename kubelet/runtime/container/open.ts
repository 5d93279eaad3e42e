import { createLauncher, type ImageStore, openCgroups, podCgroup, type PodNetwork } from "../../../containers/mod.ts";
import type { Archives, Platform } from "../../../platform/mod.ts";
import { hasSizeLimit, type NodeSize } from "../../core/node_size.ts";
import type { LocalRuntime } from "../local/runtime.ts";
import { measuredCgroups } from "../measured.ts";
import { type ContainerRuntimeConfig, createContainerRuntime } from "./driver.ts";
import { limitNodeCgroup } from "./node_cgroup.ts";

/** The resources that all workers of a machine share. */
export interface SharedRuntimeResources
  extends
    Pick<ContainerRuntimeConfig, "cluster" | "processor" | "programs" | "denoEnv" | "ids" | "servedPorts" | "marks"> {
  /** The node's pod network, which must be set up before the kubelet starts. */
  readonly network: PodNetwork;
  readonly images: ImageStore;
  readonly archives: Pick<Archives, "openTree">;
}

type Deps = Pick<Platform, "clock" | "timers" | "random" | "disk" | "processes" | "log" | "metrics">;

export async function openContainerRuntime(
  { size, ...config }: Omit<ContainerRuntimeConfig, "cluster" | "processor" | "programs" | "ids" | "denoEnv"> & {
    readonly size: NodeSize;
  },
  { cluster, processor, programs = [], ids = "machine", denoEnv = {}, servedPorts, marks = {}, ...parts }:
    SharedRuntimeResources,
  deps: Deps,
): Promise<LocalRuntime> {
  const launcher = createLauncher(deps, { directory: `${config.dataDirectory}/launcher`, processor });
  const opened = await openCgroups({ ...deps, signal: (pids, signal) => launcher.signal(pids, signal) });
  const cgroups = measuredCgroups(opened, deps);
  for (const note of cgroups.notes) deps.log.warn(note);
  return createContainerRuntime({ ...config, cluster, processor, programs, ids, denoEnv, servedPorts, marks }, {
    ...deps,
    ...parts,
    launcher,
    cgroups: hasSizeLimit(size)
      ? await limitNodeCgroup(cgroups, podCgroup({ cluster, node: config.node }), size)
      : cgroups,
  });
}
