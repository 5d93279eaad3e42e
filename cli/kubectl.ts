import { dataDirectory, layout } from "../cluster/home.ts";
import { findOnPath } from "../cluster/host/find_program.ts";
import type { ClusterSpec } from "../cluster/model/spec.ts";
import { fetchedTool, kubectlTool } from "./npm_tools.ts";

/** Runs kubectl against this cluster, the machine's own when it has one; resolves to its exit code. */
export async function kubectl(spec: ClusterSpec, args: readonly string[]): Promise<number> {
  const program = await findOnPath("kubectl") ?? await fetchedTool(kubectlTool);
  const child = new Deno.Command(program, {
    args: [...args],
    env: { KUBECONFIG: `${dataDirectory(spec.name)}/${layout.kubeconfig}` },
    stdin: "inherit",
    stdout: "inherit",
    stderr: "inherit",
  }).spawn();
  // Ctrl-C goes to the whole foreground group: kubectl ends itself, and we pass its exit code on.
  const ignore = () => {};
  Deno.addSignalListener("SIGINT", ignore);
  try {
    return (await child.status).code;
  } finally {
    Deno.removeSignalListener("SIGINT", ignore);
  }
}
