/** Gives an experiment on machines, such as `chaos run machine-loss`, a network namespace of its own. */
import { failedError, findOnPath, onSignals, requireLinux } from "../cluster/system/mod.ts";
import { denoRunCommand, ownProgram } from "../cluster/directory/mod.ts";
import { engineFlags } from "../cluster/model/mod.ts";
import {
  claimDirectory,
  hasOwnNetwork,
  outerNetworkVariable,
  ownNetwork,
} from "../experiments/engine/subjects/three_machines.ts";

/**
 * Re-executes this command in a new network namespace, so that the host's network is never touched. The child has its
 * own session and cleans up when its stdin closes, even if the parent or its process group is killed.
 * @returns the child's exit code, or null when called in the child
 */
export async function reexecInOwnNetwork(): Promise<number | null> {
  requireLinux("machine-loss");
  if (Deno.uid() !== 0) {
    throw failedError("machine-loss makes machines of network namespaces, which needs root on Linux", {
      hint: "use sudo; the other scenarios need no root",
    });
  }
  if (hasOwnNetwork()) {
    const interrupt = () => Deno.kill(Deno.pid, "SIGTERM");
    Deno.stdin.readable.pipeTo(new WritableStream()).then(interrupt, interrupt);
    return null;
  }
  for (const name of ["unshare", "nsenter", "ip"]) {
    if (await findOnPath(name) !== null) continue;
    throw failedError(`machine-loss needs the program ${name}`, { hint: "install util-linux and iproute2" });
  }
  const { program, args } = denoRunCommand(ownProgram, [engineFlags], ownProgram.file("cluster/main.ts"), ...Deno.args);
  const env = { [outerNetworkVariable]: ownNetwork() };
  const child = new Deno.Command("unshare", { args: ["--net", program, ...args], env, stdin: "piped", detached: true })
    .spawn();
  using _signals = onSignals(() => void child.stdin.close().catch(() => {}));
  const { code, signal } = await child.status;
  if (signal !== null) (await claimDirectory()).lock.close();
  return code;
}
