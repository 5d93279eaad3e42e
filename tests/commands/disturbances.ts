/** Runs a command up to one of its effects, and there lets something go wrong. */
import { setTimeout as delay } from "node:timers/promises";
import { fromUtf8 } from "../../base/bytes.ts";
import { root } from "../e2e/harness.ts";
import type { TestMachine } from "./machine.ts";
import { processTrees, signalAll, stateOfProcess } from "./processes.ts";

const commandTimeoutMs = 240_000;
/** A command that waits for a full disk gets its space back after this long. */
const fullDiskMs = 8_000;

interface Target {
  readonly machine: TestMachine;
  readonly cluster: string;
  /** The command's process, which leads its process group. */
  readonly pid: number;
  readonly ended: Promise<unknown>;
}

interface Disturbance {
  readonly needsOwnDisk?: true;
  /** Whether it may end containers without SIGTERM. */
  readonly endsContainers?: true;
  /** Whether the machine has restarted, so that no cluster runs. It may also follow a command that has just ended. */
  readonly restartsMachine?: true;
  apply(target: Target): Promise<void> | void;
}

const toGroup = (signal: Deno.Signal): Disturbance => ({ apply: ({ pid }) => signalAll([-pid], signal) });
/** systemd signals every process of a unit, whatever its group. */
const toTree = (signal: Deno.Signal): Disturbance => ({
  endsContainers: true,
  apply: ({ pid }) => signalAll(processTrees((each) => each === pid), signal),
});
const powerLoss = (keepsNames: boolean): Disturbance => ({
  needsOwnDisk: true,
  endsContainers: true,
  restartsMachine: true,
  apply: ({ machine }) => machine.losePower(keepsNames),
});

const all = {
  "kill": { apply: ({ pid }) => signalAll([pid], "SIGKILL") },
  "interrupt-group": toGroup("SIGINT"),
  "hang-up-group": toGroup("SIGHUP"),
  "terminate-tree": toTree("SIGTERM"),
  "kill-tree": toTree("SIGKILL"),
  "kill-supervisor": { apply: ({ machine, cluster }) => machine.killSupervisor(cluster) },
  "full-disk": {
    needsOwnDisk: true,
    endsContainers: true, // Kubelets evict pods.
    async apply({ machine, pid, ended }) {
      await machine.fillDisk();
      signalAll([pid], "SIGCONT");
      const expiry = new AbortController();
      await Promise.race([ended, delay(fullDiskMs, null, expiry).catch(() => {})]);
      expiry.abort();
      await machine.freeDisk();
    },
  },
  "power-loss": powerLoss(false),
  "power-loss-after-commit": powerLoss(true),
} as const satisfies Record<string, Disturbance>;

export type DisturbanceName = keyof typeof all;
export const disturbances: Readonly<Record<DisturbanceName, Disturbance>> = all;

export function isDisturbanceName(name: string): name is DisturbanceName {
  return Object.hasOwn(all, name);
}

export interface Interruption {
  readonly kind: DisturbanceName;
  /** The effect before which it comes, from 1. */
  readonly step: number;
  /** For this long before it, the command is stopped while the cluster goes on. */
  readonly delayMs?: number;
  /** Whether the user first runs `start`, which must give a working cluster without the command's repetition. */
  readonly startsFirst?: boolean;
}

export interface DisturbedRun {
  readonly code: number;
  readonly output: string;
  /** False if the command ended before that step, and the disturbance cannot follow it. */
  readonly wasDisturbed: boolean;
  /** The number of the command's effects, or 0 if it was killed. */
  readonly effects: number;
}

/** @param interruption null lets the command run to its end */
export async function runDisturbed(
  { machine, cluster }: Pick<Target, "machine" | "cluster">,
  command: readonly string[],
  interruption: Interruption | null,
): Promise<DisturbedRun> {
  const preload = ["--preload", new URL("pause_at.ts", import.meta.url).pathname];
  const [program = "", ...args] = machine.test.commandLine(command, preload);
  const env = { NO_COLOR: "1", ...machine.test.env, PAUSE_AT: String(interruption?.step ?? 0) };
  const streams = { stdin: "null", stdout: "piped", stderr: "piped" } as const;
  const child = new Deno.Command(program, { args, env, cwd: root, detached: true, ...streams }).spawn();
  const { pid } = child;
  const timer = setTimeout(() => signalAll([pid], "SIGKILL"), commandTimeoutMs);
  const ended = child.output().finally(() => clearTimeout(timer));
  let wasDisturbed = false;
  if (interruption !== null) {
    const disturbance = disturbances[interruption.kind];
    while (![null, "T"].includes(stateOfProcess(pid))) await delay(20);
    wasDisturbed = stateOfProcess(pid) !== null || disturbance.restartsMachine === true;
    if (wasDisturbed) {
      await delay(interruption.delayMs ?? 0);
      await disturbance.apply({ machine, cluster, pid, ended });
      if (stateOfProcess(pid) === "T") signalAll([pid], "SIGCONT");
    }
  }
  const { code, stdout, stderr } = await ended;
  const output = fromUtf8(stdout) + fromUtf8(stderr);
  return { code, output, wasDisturbed, effects: Number(/^effects: (\d+)$/m.exec(output)?.[1] ?? 0) };
}
