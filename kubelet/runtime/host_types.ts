/** Mounts on the machine itself, which volumes need before any container is there. */
export interface HostMounts {
  /** A file system in memory over an existing directory. `sizeBytes` absent: as much as the kernel gives. */
  mountMemory(directory: string, options: { readonly sizeBytes?: number; readonly mode: number }): Promise<void>;
  /** Lets mounts that containers make below `directory` reach the machine. Idempotent. */
  share(directory: string): Promise<void>;
  /** Whether mounts propagate to and from `path`, which has no symbolic links. Absent: unknown. */
  isShared?(path: string): Promise<boolean>;
  /** Where something is mounted at or below `directory`, the deepest first. */
  below(directory: string): Promise<string[]>;
  /** Detaches it at once, though files of it may still be open. What is not mounted is not an error. */
  unmount(path: string): Promise<void>;
}

export type { ContainerStats, InterfaceStats, RuntimeStats, SandboxStats, UsageStats } from "../core/usage_types.ts";
