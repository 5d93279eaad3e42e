import type { Edge } from "./import_rules.ts";

/** These files make system calls that only Linux has. */
export const linuxOnlyPathPattern =
  /^(containers\/(launch|network|confinement|build)|kubelet\/runtime\/(container|cri))\/|^platform\/deno\/(libc\.ts$|crash_test\/)/;

/** These must start on any system: the library, the CLI, and the processes of clusters without real containers. */
const portableEntries =
  /^(mod|client\/mod|platform\/node\/mod|cli\/(frame|verbs\/mod)|cluster\/(main|entry\/(up|supervisor|shared|envtest|envtest_etcd|all_in_one|store|etcd|apiserver|balancer|controller_manager|scheduler|kubelet|proxy|hollow_nodes)))\.ts$/;

/** Returns each portable entry's shortest static chain to Linux-only code. Dynamic imports load only when needed. */
export function linuxOnlyImportChains(edges: readonly Edge[]): string[][] {
  const staticEdges = edges.filter(({ typeOnly, dynamic }) => typeOnly !== true && dynamic !== true);
  const imports = Map.groupBy(staticEdges, ({ from }) => from);
  return [...new Set(edges.map(({ from }) => from))].filter((file) => portableEntries.test(file)).flatMap((start) => {
    const paths = new Map([[start, [start]]]);
    for (const [file, path] of paths) {
      if (linuxOnlyPathPattern.test(file)) return [path];
      for (const { to } of imports.get(file) ?? []) if (!paths.has(to)) paths.set(to, [...path, to]);
    }
    return [];
  });
}
