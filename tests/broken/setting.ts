/** This module defines the input and the result of every lasting fault. */
import assert from "node:assert/strict";
import type { ConfigMap } from "../../api/gen/types.ts";
import { configMaps } from "../../api/resources.ts";
import type { RestClient } from "../../client/types.ts";
import { apiPort, Machine, type MachineNetwork } from "../../experiments/engine/subjects/machines.ts";

export interface Setting {
  readonly network: MachineNetwork;
  /** The directory of the machines' homes. */
  readonly homes: string;
  readonly prefix: string;
  readonly signal: AbortSignal;
  readonly cleanUp: AsyncDisposableStack;
}

/** A fault that has begun. Its checks reject when they fail. */
export interface Broken {
  /** Checks that the fault is still in effect, so that a fault that never worked does not pass. */
  assertBroken(): Promise<unknown>;
  heal(): Promise<unknown>;
  /** One write, by the way that the fault affects. */
  write(): Promise<unknown>;
  assertRecovered(): Promise<unknown>;
}

export type Fault = (setting: Setting) => Promise<Broken>;

export const namespace = "default";

/** A machine in this process's own network, so that it reaches this process's servers on the loopback. */
export async function localMachine({ homes, prefix, signal }: Setting): Promise<Machine> {
  const home = `${homes}/${prefix}`;
  await Deno.mkdir(home, { recursive: true, mode: 0o700 });
  return new Machine({ name: prefix, address: "127.0.0.1", home }, Deno.pid, signal);
}

export async function localCluster(setting: Setting, controlPlanes = 1): Promise<[Machine, RestClient]> {
  const machine = await localMachine(setting);
  const size = ["--control-planes", `${controlPlanes}`, "--workers", "1"];
  await machine.ok("up", "--runtime", "container", "--port", `${apiPort}`, "--wait", "180s", ...size);
  return [machine, setting.cleanUp.use(machine.client())];
}

export function writeTo(client: RestClient, labels: Record<string, string> = {}): Promise<ConfigMap> {
  return client.create<ConfigMap>(configMaps, { metadata: { generateName: "write-", namespace, labels } });
}

/** A write through a new connection, which gives up soon so that the next one can be tried. */
export async function writeThrough(machine: Machine): Promise<void> {
  using client = machine.client(1_000);
  await writeTo(client);
}

export async function assertNoWrites(machine: Machine): Promise<void> {
  await assert.rejects(writeThrough(machine));
}

/** Starts `work` at each period, whatever became of it before, until the result is disposed of. */
export function keepDoing(periodMs: number, work: () => Promise<unknown>): Disposable {
  const timer = setInterval(() => void work().catch(() => {}), periodMs);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
