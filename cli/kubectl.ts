import { clusterPaths, dataDirectory } from "../cluster/directory/mod.ts";
import { findOnPath } from "../cluster/system/mod.ts";
import type { ClusterSpec } from "../cluster/model/mod.ts";
import { runInForeground } from "./foreground.ts";
import { fetchedTool, kubectlTool } from "./npm_tools.ts";

/** Runs kubectl against the cluster, preferring the one on the PATH, and resolves to its exit code. */
export async function kubectl(spec: ClusterSpec, args: readonly string[]): Promise<number> {
  const { program, env } = await kubectlFor(spec);
  return await runInForeground(program, args, env);
}

export async function kubectlFor(spec: ClusterSpec): Promise<{ program: string; env: Record<string, string> }> {
  const program = await findOnPath("kubectl") ?? await fetchedTool(kubectlTool);
  return { program, env: { KUBECONFIG: `${dataDirectory(spec.name)}/${clusterPaths.kubeconfig}` } };
}
