import type { Edge } from "./import_rules.ts";

/** These files make system calls that only Linux has. */
export const needsLinux =
  /^(containers\/(launch|network|confinement|build)|kubelet\/runtime\/(container|cri))\/|^platform\/deno\/libc\.ts$/;

/**
 * These entry points must start on any system: the library, the CLI, and the processes of clusters whose containers are
 * processes or simulated.
 */
const starts =
  /^(mod|client\/mod|platform\/node\/mod|cli\/(frame|verbs\/mod)|cluster\/(main|entry\/(up|supervisor|envtest|envtest_etcd|all_in_one|store|etcd|apiserver|balancer|controller_manager|scheduler|kubelet|proxy|hollow_nodes)))\.ts$/;

/**
 * The ways by which what starts anywhere loads what needs Linux before anybody asked for it: the shortest from each start,
 * file by file. Code behind `await import()` is loaded when a cluster has isolated containers.
 */
export function linuxOnly(edges: readonly Edge[]): string[][] {
  const atOnce = edges.filter(({ typeOnly, dynamic }) => typeOnly !== true && dynamic !== true);
  const imports = Map.groupBy(atOnce, ({ from }) => from);
  return [...new Set(edges.map(({ from }) => from))].filter((file) => starts.test(file)).flatMap((start) => {
    const paths = new Map([[start, [start]]]);
    for (const [file, path] of paths) {
      if (needsLinux.test(file)) return [path];
      for (const { to } of imports.get(file) ?? []) if (!paths.has(to)) paths.set(to, [...path, to]);
    }
    return [];
  });
}
