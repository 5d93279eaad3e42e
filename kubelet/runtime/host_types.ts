/** Mounts in the host's mount namespace, which volumes need before any container exists. */
export interface HostMounts {
  /** Mounts a tmpfs on an existing directory. Without `sizeBytes`, the kernel's default size applies. */
  mountMemory(directory: string, options: { readonly sizeBytes?: number; readonly mode: number }): Promise<void>;
  /**
   * Puts `directory` on a shared mount, so that mounts made below it by containers propagate to the host. It is
   * idempotent.
   */
  share(directory: string): Promise<void>;
  /**
   * Whether mounts propagate at `path`, which must not contain symbolic links. Without this method, that is unknown.
   */
  isShared?(path: string): Promise<boolean>;
  /** Lists the mount points at or below `directory`, deepest first. */
  below(directory: string): Promise<string[]>;
  /** Unmounts a path lazily (MNT_DETACH). A path that is not mounted is not an error. */
  unmount(path: string): Promise<void>;
}

export type { ContainerStats, InterfaceStats, RuntimeStats, SandboxStats, UsageStats } from "../core/usage_types.ts";
