import type { HostMounter } from "../../containers/launch/host_mounts.ts";

/** Mount operations in the host's mount namespace, which volumes need before any container exists. */
export interface HostMounts extends Pick<HostMounter, "mountMemory" | "share" | "below"> {
  /** Whether mounts propagate at `path`, which must not contain symbolic links. Without this method, that is unknown. */
  isShared?(path: string): Promise<boolean>;
  /** Unmounts a path lazily (MNT_DETACH). A path that is not mounted is not an error. */
  unmount(path: string): Promise<void>;
}

export type { ContainerStats, InterfaceStats, RuntimeStats, SandboxStats, UsageStats } from "../core/usage_types.ts";
