import { fileURLToPath } from "node:url";
import { shellWord } from "../../base/shell.ts";
import type { Behaviour } from "./known_scheduler.ts";

export function ownFile(name: string): string {
  return fileURLToPath(new URL(name, import.meta.url));
}

function denoCommand(file: string, ...args: readonly string[]): string {
  return [Deno.execPath(), "run", "--allow-all", "--no-check", ownFile(file), ...args].map(shellWord).join(" ");
}

/** Returns the `--scheduler-command` of a known scheduler. */
export function schedulerCommand(behaviour: Behaviour): string {
  return denoCommand("slow_scheduler.ts", JSON.stringify(behaviour));
}

/** Returns a command that first delays each sync of the store. The kubeconfig's directory has the cluster's name. */
export function withSlowStore(ms: number, command: string): string {
  const chaos = denoCommand("../../cluster/main.ts", "chaos", "slow-disk", "store-0", `--by=${ms}ms`);
  return `${chaos} --name "$(basename "$(dirname "$KUBECONFIG")")" && exec ${command}`;
}
