import type { FlagSources } from "../cluster/model/mod.ts";
import { clusterDirectories, directoryState } from "../cluster/directory/mod.ts";
import { hostPlatform } from "../cluster/system/mod.ts";

/**
 * Returns the cluster that a non-destructive command applies to. Without `--name` that is `default` if it exists, else
 * the only cluster, else kubectl's current context. Destructive commands never guess.
 */
export async function chosenCluster(name: string, sources: FlagSources): Promise<string> {
  if (sources.has("name")) return name;
  // A damaged cluster counts too, or a command meant for it would silently apply to another.
  const state = await directoryState(name, hostPlatform.disk).catch(() => "unreadable");
  if (state !== "absent" && state !== "discardable") return name;
  const names = await clusterDirectories(hostPlatform.disk);
  if (names.includes(name)) return name;
  if (names.length === 0) {
    // Pick a running cluster whose directory is gone, so that the command can report that.
    return (await import("../cluster/operations/control/mod.ts")).listDirectoryProblems()[0]?.name ?? name;
  }
  if (names.length === 1) return names[0] ?? name;
  // Imported lazily, because it loads the YAML library.
  const { contextNameOf, currentContext } = await import("../cluster/host/kubeconfig/mod.ts");
  const current = await currentContext();
  for (const each of names) if (await contextNameOf(each) === current) return each;
  return name;
}
