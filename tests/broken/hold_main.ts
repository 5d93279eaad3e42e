/** Holds one fault, and heals it. Arguments: its name, the minutes, a directory for the results, a prefix for names. */
import { must } from "../../base/assert.ts";
import { onSignals } from "../../cluster/system/processes.ts";
import { MachineNetwork, runShell } from "../../experiments/engine/subjects/machines.ts";
import { poll } from "../../platform/async/mod.ts";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { faults } from "./faults.ts";
import { type FaultResult, ratesOf } from "./report.ts";
import { type Sample, sampleAll } from "./samples.ts";

const [fault = "", minutes = "", directory = "", prefix = ""] = Deno.args;
const platform = createDenoPlatform({ component: fault });
const durationMs = Number(minutes) * 60_000;
/** Caches, histories and back-offs take this long to reach their limits. */
const warmUpMs = Math.min(5 * 60_000, durationMs / 2);
const sampleMs = Math.min(60_000, durationMs / 10);
/** Above the kubelet's longest back-off. */
const recoveryMaxMs = 6 * 60_000;

const interrupted = new AbortController();
const { signal } = interrupted;
onSignals(() => interrupted.abort());

function say(text: string): void {
  console.log(`${new Date().toISOString().slice(11, 19)} ${fault}: ${text}`);
}

async function msUntil(startedAt: number, check: () => Promise<unknown>, intervalMs: number): Promise<number> {
  let lastError: unknown;
  const succeeds = () => check().then(() => true, (error) => (lastError = error, false));
  if (!await poll(platform, { timeoutMs: recoveryMaxMs, intervalMs, signal }, succeeds)) throw lastError;
  return performance.now() - startedAt;
}

async function hold(): Promise<FaultResult> {
  const homes = `${directory}/homes`;
  await using cleanUp = new AsyncDisposableStack();
  const network = cleanUp.use(await MachineNetwork.make(homes, signal));
  const copyLogs = 'for each in */clusters/*/logs; do cp -r "$each" "../logs-$(basename "${each%/logs}")"; done';
  cleanUp.defer(async () => void await runShell(`cd '${homes}'; ${copyLogs}`).catch(() => {}));
  const broken = await must(faults[fault], "main.ts checks the name")({ network, homes, prefix, signal, cleanUp });
  const startedAt = performance.now();
  say(`held for ${minutes} minutes`);
  await Deno.writeTextFile(`${directory}/samples.jsonl`, "");
  const samples: Sample[] = [];
  for (let atMs = sampleMs; atMs <= durationMs; atMs += sampleMs) {
    await platform.timers.sleep(startedAt + atMs - performance.now(), signal);
    const taken = await sampleAll(homes);
    await Deno.writeTextFile(`${directory}/samples.jsonl`, `${JSON.stringify(taken)}\n`, { append: true });
    if (atMs >= warmUpMs) samples.push(...taken);
  }
  await broken.assertBroken();
  await broken.heal();
  const healedAt = performance.now();
  const writesMs = await msUntil(healedAt, broken.write, 50);
  const recoveredMs = await msUntil(healedAt, broken.assertRecovered, 500);
  say("healed");
  return { fault, processes: ratesOf(samples), writesMs, recoveredMs };
}

try {
  await Deno.writeTextFile(`${directory}/outcome.json`, JSON.stringify(await hold()));
} catch (error) {
  if (!signal.aborted) console.error(`${fault}:`, error);
  Deno.exit(1);
}
Deno.exit(0);
