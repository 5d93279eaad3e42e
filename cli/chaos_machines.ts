/** Creates and removes the network namespaces that serve as machines in `chaos run machine-loss`. */
import { resolve } from "node:path";
import { failedError, findOnPath, onSignals, requireLinux } from "../cluster/system/mod.ts";
import { denoRunCommand, ensureHome, ownProgram } from "../cluster/directory/mod.ts";
import { engineFlags } from "../cluster/model/mod.ts";
import { Network, removeMachines } from "../experiments/engine/subjects/machines.ts";
import { printNote } from "./output.ts";

/** The environment variable that passes the parent command's network namespace to the experiment's process. */
const outerNetworkVariable = "SAUROPOD_OUTER_NETWORK";

function ownNetwork(): string {
  return Deno.readLinkSync("/proc/self/ns/net");
}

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
  const outer = Deno.env.get(outerNetworkVariable);
  if (outer !== undefined && outer !== ownNetwork()) {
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

/** Locks the machines' directory, and removes what a run that was killed has left there. @throws CliError */
async function claimDirectory(): Promise<{ directory: string; lock: Deno.FsFile }> {
  // The leading dot keeps this from colliding with a cluster name.
  const directory = resolve(await ensureHome(), ".machine-loss");
  const lock = await Deno.open(`${directory}.lock`, { create: true, write: true, mode: 0o600 });
  if (!await lock.tryLock(true)) throw failedError("Another machine-loss experiment is running, or still cleaning up");
  await removeMachines(directory);
  return { directory, lock };
}

export async function withMachineNetwork<T>(signal: AbortSignal, body: (network: Network) => Promise<T>): Promise<T> {
  const { directory, lock } = await claimDirectory();
  using _lock = lock;
  printNote(`making three machines in ${directory}`);
  await using network = await Network.make(directory, signal);
  return await body(network);
}
