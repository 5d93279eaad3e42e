import { type Cgroups, openCgroups, podCgroup } from "../../../containers/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { QosCgroups } from "../qos_levels.ts";
import type { SandboxConfig } from "../types.ts";
import { type CriClient, isUnimplemented } from "./client.ts";
import { cgroupDrivers, type CriMessage } from "./messages.ts";

/** Manages pod-level cgroups. As upstream, the kubelet creates them and passes their paths to the runtime. */
export interface PodCgroups {
  /** Returns the cgroup parent for the sandbox's configuration; "" leaves the choice to the runtime. */
  parentOf(config: SandboxConfig): string;
  create(config: SandboxConfig): Promise<void>;
  /** Takes over a pod cgroup that an earlier kubelet created. */
  adopt(config: SandboxConfig): Promise<void>;
  /** Removes a pod's cgroup, after all its containers are gone. */
  remove(config: SandboxConfig): Promise<void>;
}

/** A no-op implementation, used until the runtime's cgroup driver is known. */
export const noPodCgroups: PodCgroups = {
  parentOf: () => "",
  create: () => Promise.resolve(),
  adopt: () => Promise.resolve(),
  remove: () => Promise.resolve(),
};

/**
 * The cgroup parent with the systemd driver, which accepts only slices and creates them itself. All pods share one
 * slice, because a slice remains until reboot unless it is stopped.
 */
const systemdParent = "/sauropod.slice";

/** With systemd's cgroup driver only containers are limited, not their pod as a whole. */
export async function openPodCgroups(
  { cluster, node }: { readonly cluster: string; readonly node: string },
  client: CriClient,
  deps: Pick<Platform, "disk" | "timers" | "log">,
): Promise<PodCgroups> {
  if (await usesSystemd(client)) return { ...noPodCgroups, parentOf: () => systemdParent };
  // The runtime ends the processes in these cgroups, so the kubelet sends no signals.
  const cgroups: Cgroups = await openCgroups({ ...deps, signal: () => Promise.resolve() });
  for (const note of cgroups.notes) deps.log.info(note);
  if (cgroups.version === null) return noPodCgroups;
  const pathOf = ({ podUid: uid, isolation }: SandboxConfig) => {
    return podCgroup({ cluster, node, pod: { uid, qosClass: isolation?.qosClass ?? "BestEffort" } });
  };
  const levels = new QosCgroups({ cluster, node }, cgroups, deps.log);
  const adopt = async ({ podUid, isolation }: SandboxConfig) => {
    if (isolation !== undefined) await levels.set(podUid, isolation);
  };
  return {
    parentOf: (config) => `/${pathOf(config)}`,
    async create(config) {
      await cgroups.create(pathOf(config), config.isolation?.resources ?? {});
      await adopt(config);
    },
    adopt,
    async remove(config) {
      await cgroups.open(pathOf(config)).remove();
      await levels.remove(config.podUid);
    },
  };
}

async function usesSystemd(client: CriClient): Promise<boolean> {
  try {
    const { linux } = await client.call("RuntimeConfig", {});
    return linux?.cgroup_driver === cgroupDrivers.systemd;
  } catch (error) {
    if (!isUnimplemented(error)) throw error;
    // Before containerd 2.0, the cgroup driver is only visible in its configuration.
    const { info }: CriMessage<"StatusResponse"> = await client.call("Status", { verbose: true });
    return info.some(({ value }) => /"SystemdCgroup":\s*true/.test(value));
  }
}
