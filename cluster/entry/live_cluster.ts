/**
 * Runs `Cluster.up()` for a Node program (cluster/npm/child_cluster.ts). argv: the options as JSON. The cluster is
 * removed when stdin closes, which also happens if that program is killed.
 */
import { errorMessage } from "../../base/errors.ts";
import { CliError } from "../system/errors.ts";
import { onSignals } from "../system/processes.ts";
import { startLiveCluster } from "../request/live_cluster.ts";
import type { ChildMessage } from "../npm/child_cluster.ts";

function send(message: ChildMessage): void {
  try {
    console.log(JSON.stringify(message));
  } catch {
    // The parent has exited, but the cluster must still be removed.
  }
}

if (import.meta.main) {
  const ended = Promise.withResolvers<void>();
  Deno.stdin.readable.pipeTo(new WritableStream()).then(ended.resolve, ended.resolve);
  onSignals(ended.resolve);
  try {
    const options = JSON.parse(Deno.args[0] ?? "{}");
    await using cluster = await startLiveCluster({ ...options, onProgress: (progress) => send({ progress }) });
    send({ ready: { name: cluster.name, kubeconfig: cluster.kubeconfig } });
    await ended.promise;
  } catch (error) {
    const hint = error instanceof CliError && error.hint !== undefined ? `\n${error.hint}` : "";
    console.error(errorMessage(error) + hint);
    Deno.exit(1);
  }
  Deno.exit(0);
}
