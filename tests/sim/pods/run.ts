/** Random pods on one node, under restarts of the kubelet, losses of power, crashes, resizes, deletions and evictions. */
import type { KubeObject } from "../../../api/meta.ts";
import { isPodTerminal } from "../../../api/pods.ts";
import { podDisruptionBudgets, pods, serviceAccounts } from "../../../api/resources.ts";
import { start } from "../../../apiserver/testing.ts";
import { testRandom } from "../../../platform/testing.ts";
import { chooser } from "../../kit/random.ts";
import { Faults, podNames } from "./faults.ts";
import { Invariants } from "./invariants.ts";
import { labels, randomPod } from "./random_pod.ts";
import { PodWorld } from "./world.ts";

const turns = 14;
const stepMs = 1_000;
/** The pods are left alone for at least the first time, and must settle within the second, which covers a back-off. */
const restMs = 40_000;
const settleMs = 900_000;

export class PodsFailure extends Error {
  override readonly name = "PodsFailure";
}

export interface PodsReport {
  readonly seed: number;
  readonly faults: Readonly<Record<string, number>>;
  /** A checksum of all changes in their order, which is the same for the same seed. */
  readonly checksum: number;
}

/** @throws PodsFailure with the command that replays it */
export async function runPodsSeed(
  seed: number,
  { onLog }: { onLog?: (line: string) => void } = {},
): Promise<PodsReport> {
  const random = testRandom(seed);
  const pick = chooser(random);
  await using server = await start({ seed });
  const log = (line: string) => onLog?.(`${server.time.monotonic()} ${line}`);
  await using world = new PodWorld(server, seed, log);
  const invariants = new Invariants(world);
  const minAvailable = pick(null, 1, 2);
  const faults = new Faults(world, invariants, pick, minAvailable);
  const countLive = () =>
    podNames.filter((name) => !isPodTerminal(world.pod(name) ?? { status: { phase: "Failed" } })).length;
  async function pass(ms: number): Promise<void> {
    for (let leftMs = ms; leftMs > 0 && invariants.violations.length === 0; leftMs -= stepMs) {
      const liveBefore = countLive();
      await world.advance(Math.min(leftMs, stepMs));
      await invariants.checkDeadlines();
      if (countLive() < liveBefore) await faults.fillNode();
    }
  }
  const metadata = { name: "default", namespace: "default" };
  await world.client.create(serviceAccounts, { metadata });
  if (minAvailable !== null) {
    const budget = { metadata, spec: { minAvailable, selector: { matchLabels: labels } } };
    await world.client.create<KubeObject>(podDisruptionBudgets, budget);
  }
  await world.startKubelet();
  await pass(stepMs);
  for (const name of podNames) await world.client.create(pods, randomPod(name, pick));
  for (let turn = 0; turn < turns && invariants.violations.length === 0; turn++) {
    await pass(pick(1, 2, 500, 2_500, 8_000, 25_000));
    await faults.strike();
    log(`faults so far: ${JSON.stringify(faults.counts)}`);
  }
  await pass(restMs);
  const unsettled = async () => {
    for (const name of podNames) if (!await isSettled(world, invariants, name)) return name;
    return null;
  };
  for (let ms = 0; ms < settleMs && await unsettled() !== null; ms += restMs) await pass(restMs);
  const late = await unsettled();
  invariants.expect(late === null, `${late} has not settled: ${JSON.stringify(world.pod(late ?? "")?.status)}`);
  const [violation] = invariants.violations;
  if (violation !== undefined) throw new PodsFailure(`${violation}; deno task sim --pods --seed ${seed}`);
  return { seed, faults: faults.counts, checksum: world.truth.checksum };
}

/** Returns whether a deleted pod has left nothing behind, one that fills the disk has ended, and any other runs. */
async function isSettled(world: PodWorld, invariants: Invariants, name: string): Promise<boolean> {
  const pod = world.pod(name);
  if (pod === undefined) return !(await world.runtime.listPodSandboxes()).some((sandbox) => sandbox.name === name);
  if (invariants.isDeleted(name)) return false;
  if (world.oversized.has(name)) return isPodTerminal(pod);
  if (pod.spec?.restartPolicy === "Never" && invariants.disturbed.has(name)) return true;
  return pod.status?.containerStatuses?.[0]?.ready === true || pod.status?.reason === "TaintToleration";
}
