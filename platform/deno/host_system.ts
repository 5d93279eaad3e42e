/** This interface hides the differences between Linux and the other systems that run a control plane (docs/macos.md). */
import { createLockTable } from "./lock_table.ts";
import { hasLoopbackRange } from "./loopback.ts";
import { type ProcessTable, procfsTable } from "./process_table.ts";

export interface HostSystem {
  /** Whether Linux's /proc is mounted. Containers, images, backups and usage figures need it. */
  readonly hasProcfs: boolean;
  /** Whether every address of 127.0.0.0/8 is local. macOS has only 127.0.0.1. */
  hasLoopbackRange(): boolean;
  /** The size of sockaddr_un.sun_path less the final NUL: unix(7) on Linux, unix(4) on Darwin. */
  readonly socketPathBytesMax: number;
  readonly processes: ProcessTable;
}

/** @param lockDirectory returns the directory in which processes register where there is no /proc */
export function createHostSystem(lockDirectory: () => string): HostSystem {
  const isLinux = Deno.build.os === "linux";
  const lockTable = createLockTable(lockDirectory);
  // The check is lazy, so that importing the package needs no permission.
  let found: boolean | undefined;
  const hasProcfs = () => found ??= isLinux && isProcMounted();
  return {
    get hasProcfs() {
      return hasProcfs();
    },
    hasLoopbackRange,
    socketPathBytesMax: isLinux ? 107 : 103,
    get processes() {
      return hasProcfs() ? procfsTable : lockTable;
    },
  };
}

function isProcMounted(): boolean {
  try {
    return Deno.statSync("/proc/self/stat").isFile;
  } catch (error) {
    // A program that may not read /proc starts children that can, and all must use the same table.
    return !(error instanceof Deno.errors.NotFound);
  }
}
