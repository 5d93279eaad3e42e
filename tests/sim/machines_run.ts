/** Whole machines lose power or are cut off, under the `network` timers. No connection is ever closed for them. */
import { hasCondition } from "../../api/conditions.ts";
import type { Node } from "../../api/gen/types.ts";
import { configMaps } from "../../api/resources.ts";
import { fromUtf8 } from "../../base/bytes.ts";
import { errorMessage } from "../../base/errors.ts";
import { type Prng, prng } from "../../base/prng.ts";
import type { RestClient } from "../../client/mod.ts";
import { type SimCluster, type SimOptions, startSimCluster } from "../../cluster/sim/mod.ts";
import { checkHistory, historyOf } from "./cluster_checks.ts";
import { ClusterFailure } from "./cluster_run.ts";
import { deployment, podsOf } from "./cluster_story.ts";
import { checkContainers, startTolerantPods } from "./container_checks.ts";
import { checkRestart } from "./restart_check.ts";

export interface MachinesReport {
  readonly seed: number;
  readonly faults: readonly string[];
  /** The longest times from the loss of one machine to an acknowledged write, and to leading controllers. */
  readonly writeMs: number;
  readonly controllersMs: number;
  readonly traceHash: string;
}

const rounds = 2;
const controlPlanes = [0, 1, 2];
/** A split vote costs a second election timeout. */
const writeLimitMs = 3_000;
const controllersLimitMs = 16_000;
/** Beyond twice the nodes' grace, which is how long the controller waits when it hears none. */
const faultMsMax = 30_000;
/** A follower without watchers applies an entry a heartbeat later. */
const revisionLagMax = 10;

/** Each of the first three machines has a control plane and a node. `worker-4` is a machine that never fails. */
function processesOf(machine: number): string[] {
  const kinds = ["store", "apiserver", "controller-manager", "scheduler"];
  return [...kinds.map((kind) => `${kind}-${machine}`), nodeOf(machine)];
}

function nodeOf(machine: number): string {
  return `worker-${machine + 1}`;
}

class MachineLosses {
  readonly faults: string[] = [];
  writeMs = 0;
  controllersMs = 0;
  readonly #cluster: SimCluster;
  readonly #random: Prng;
  readonly #note: (line: string) => void;
  readonly #acknowledged: string[] = [];
  #writes = 0;
  #checkedRevision = 0;

  constructor(cluster: SimCluster, note: (line: string) => void) {
    this.#cluster = cluster;
    this.#random = prng(cluster.seed).fork();
    this.#note = note;
  }

  async round(): Promise<void> {
    const { chaos, clock, client } = this.#cluster;
    await startTolerantPods(this.#cluster, `round-${this.faults.length}`);
    await clock.advance(this.#random.int(2_000));
    const podsBefore = await podsOf(this.#cluster);
    const lost = this.#victims();
    const isCut = this.#random.int(2) === 0;
    const forMs = 500 + this.#random.int(faultMsMax);
    const fault = `${isCut ? "cut off" : "power off"} ${lost} for ${forMs} ms`;
    this.faults.push(fault);
    await this.#write(client);
    this.#note(fault);
    const startMs = clock.nowMs;
    const processes = lost.flatMap(processesOf);
    if (isCut) lost.forEach((machine) => chaos.partition(processesOf(machine)));
    else for (const name of processes) await chaos.kill(name, { silent: true });
    if (lost.length === 1) await this.#failOver(processes, startMs);
    await clock.advance(Math.max(0, startMs + forMs - clock.nowMs));
    this.#note("healed");
    chaos.heal();
    for (const name of processes) await chaos.restart(name);
    await this.#converge();
    await this.#check(lost.map(nodeOf));
    const wrong = await checkContainers(this.#cluster, podsBefore, isCut ? [] : lost.map(nodeOf));
    if (wrong.length > 0) throw new Error(wrong.join("; "));
  }

  /** Mostly one machine, and then one that leads something. Sometimes the quorum goes too. */
  #victims(): number[] {
    const draw = this.#random.int(8);
    if (draw === 0) return controlPlanes;
    const kind = draw % 2 === 0 ? "store" : "controller-manager";
    const first = Number(this.#cluster.machines.find((each) => each.kind === kind && each.leads)?.name.at(-1) ?? 0);
    return draw === 1 ? [first, (first + 1) % 3] : [first];
  }

  async #failOver(lost: readonly string[], startMs: number): Promise<void> {
    const cluster = this.#cluster;
    const survivors = cluster.machines.filter(({ name }) => !lost.includes(name));
    const client = cluster.clientOf(survivors.find(({ kind }) => kind === "apiserver")?.name ?? "");
    await cluster.until(() => this.#write(client));
    this.writeMs = Math.max(this.writeMs, Math.round(cluster.clock.nowMs - startMs));
    await cluster.until(() => survivors.some(({ kind, leads }) => kind === "controller-manager" && leads));
    this.controllersMs = Math.max(this.controllersMs, Math.round(cluster.clock.nowMs - startMs));
    if (this.writeMs > writeLimitMs) throw new Error(`writes worked again after ${this.writeMs} ms`);
    if (this.controllersMs > controllersLimitMs) throw new Error(`controllers led after ${this.controllersMs} ms`);
  }

  async #write(client: RestClient): Promise<true> {
    const name = `write-${this.#writes++}`;
    await client.create(configMaps, { metadata: { name, namespace: "default" } });
    this.#acknowledged.push(name);
    return true;
  }

  async #converge(): Promise<void> {
    const cluster = this.#cluster;
    await cluster.until(() => cluster.machines.every(({ ready }) => ready));
    await cluster.until(() => cluster.machines.some(({ kind, leads }) => kind === "controller-manager" && leads));
    // Long enough for every client to have left its dead connections, and for a wrong verdict to be written.
    await cluster.clock.advance("8s");
    for (const { kind, name } of cluster.machines) if (kind === "worker") await cluster.ready(`node/${name}`);
    await cluster.ready("deploy/web");
  }

  async #check(lostNodes: readonly string[]): Promise<void> {
    const revisions = this.#cluster.members().map((member) => member.status().revision);
    if (Math.max(...revisions) - Math.min(...revisions) > revisionLagMax) {
      throw new Error(`a member lags: ${revisions}`);
    }
    const history = await historyOf(this.#cluster);
    const wrong = new Set(checkHistory(history));
    const keys = new Set(history.map(({ kv }) => fromUtf8(kv.key)));
    for (const name of this.#acknowledged) {
      if (!keys.has(`/registry/configmaps/default/${name}`)) wrong.add(`${name} was acknowledged and lost`);
    }
    for (const { kv } of history) {
      if (kv.modRevision <= this.#checkedRevision || !fromUtf8(kv.key).startsWith("/registry/minions/")) continue;
      const node: Node = JSON.parse(fromUtf8(kv.value));
      const name = node.metadata?.name ?? "";
      if (!hasCondition(node, "Ready") && !lostNodes.includes(name)) wrong.add(`healthy ${name} was called NotReady`);
    }
    this.#checkedRevision = history.at(-1)?.kv.modRevision ?? 0;
    if (wrong.size > 0) throw new Error([...wrong].join("; "));
  }
}

/** @throws ClusterFailure */
export async function runMachinesSeed(
  seed: number,
  options: Pick<SimOptions, "onLog" | "logLevel"> = {},
): Promise<MachinesReport> {
  await using cluster = await startSimCluster({ seed, workers: 4, timers: "network", ...options });
  const note = (line: string) => options.onLog?.(`-- ${cluster.clock.nowMs.toFixed(0)} ms: ${line}\n`);
  const losses = new MachineLosses(cluster, note);
  try {
    await cluster.apply(deployment("web", 4));
    await cluster.ready("deploy/web");
    for (let round = 0; round < rounds; round++) await losses.round();
    const [missed] = await checkRestart(cluster);
    if (missed !== undefined) throw new Error(missed);
  } catch (cause) {
    throw new ClusterFailure(seed, `${losses.faults.join(", ")}: ${errorMessage(cause)}`, {
      cause,
      flags: " --machines",
    });
  }
  const { faults, writeMs, controllersMs } = losses;
  return { seed, faults, writeMs, controllersMs, traceHash: cluster.traceHash() };
}
