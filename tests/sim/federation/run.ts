/**
 * One seed of a hub and three members under faults. Nothing is deleted from a member that a policy names, divided replicas add
 * up once all is quiet, nothing moves unless one member alone is silent, and a failback costs no ready replica.
 */
import type { StatefulSet } from "../../../api/gen/types.ts";
import { configMaps, deployments, statefulSets } from "../../../api/resources.ts";
import { fromUtf8 } from "../../../base/bytes.ts";
import { errorMessage } from "../../../base/errors.ts";
import { type Prng, prng } from "../../../base/prng.ts";
import type { SimCluster, SimOptions } from "../../../cluster/sim/mod.ts";
import type { ResourceBinding } from "../../../federation/mod.ts";
import { historyOf } from "../cluster_checks.ts";
import { ClusterFailure } from "../cluster_run.ts";
import { deployment } from "../cluster_story.ts";
import { divided, FederationWorld, namespace, selecting } from "./world.ts";

export interface FederationReport {
  readonly seed: number;
  readonly faults: readonly string[];
  /** The longest time from a member's silence until its replicas were ready elsewhere. */
  readonly failoverMs: number;
  readonly traceHash: string;
}

const rounds = 2;
const failoverLimitMs = 8_000;
const failover = { cluster: { failbackAfterSeconds: 2 } };
/** `web` is divided and `spread` duplicated in two members; both fail over. `plain` has no failover, and `db` has state. */
const bindings = ["web-deployment", "spread-deployment", "plain-deployment", "db-statefulset"];

function sum(counts: readonly (number | null)[]): number {
  return counts.reduce<number>((total, count) => total + (count ?? 0), 0);
}

class Faults {
  readonly log: string[] = [];
  failoverMs = 0;
  readonly #world: FederationWorld;
  readonly #random: Prng;
  readonly #note: (line: string) => void;
  #replicas = 3;

  constructor(world: FederationWorld, random: Prng, note: (line: string) => void) {
    this.#world = world;
    this.#random = random;
    this.#note = note;
  }

  async deploy(): Promise<void> {
    const world = this.#world;
    const web = deployment("web", this.#replicas);
    // Simulated pods start at once, which would hide a dip.
    Object.assign(web.spec ?? {}, { minReadySeconds: 1 });
    Object.assign(web.spec?.template.spec ?? {}, { volumes: [{ name: "settings", configMap: { name: "settings" } }] });
    const { metadata, spec } = deployment("db", 2);
    const db = { apiVersion: "apps/v1", kind: "StatefulSet", metadata, spec } as StatefulSet;
    await world.hub.client.create(configMaps, { metadata: { name: "settings", namespace } });
    await world.hub.apply([web, deployment("spread", 1), deployment("plain", 3), db]);
    await world.policy("web", { placement: divided, failover, propagateDeps: true });
    await world.policy("spread", { placement: { spreadConstraints: [{ minGroups: 2, maxGroups: 2 }] }, failover });
    await world.policy("plain", { placement: divided });
    await world.policy("db", { resourceSelectors: [selecting(statefulSets, "db")], placement: divided, failover });
    await this.#quiet();
  }

  async round(): Promise<void> {
    const { hub, names, federation } = this.#world;
    await hub.clock.advance(this.#random.int(1_000));
    const victim = names[this.#random.int(names.length)] ?? "";
    const member = this.#world.member(victim);
    const others = names.filter((name) => name !== victim);
    const lasts = () => hub.clock.advance(3_000 + this.#random.int(9_000));
    const faults: Record<string, () => Promise<void>> = {
      "power off": () => this.#lose(victim, () => this.#world.powerOff(member)),
      "cut off": () => this.#lose(victim, async () => federation.cutOff([victim])),
      "flap": () => this.#flap(victim),
      "hub cut off": () => this.#movesNothing(async () => (federation.cutOff(names), await lasts())),
      "all silent but": () => this.#movesNothing(async () => (federation.cutOff(others), await lasts())),
      "hub cut off soon after": () =>
        this.#movesNothing(async () => {
          federation.cutOff([victim]);
          await hub.clock.advance(this.#random.int(3_000));
          federation.cutOff(others);
          await lasts();
        }),
      "hub power off": () => this.#movesNothing(async () => (await this.#world.powerOff(hub), await lasts())),
      "hub suspended": () =>
        this.#movesNothing(async () => {
          for (const { name } of hub.machines) await hub.chaos.pause(name, 7_000);
          await hub.clock.advance(7_000);
        }),
      "election and upgrade": () =>
        this.#movesNothing(async () => {
          await member.chaos.crash({ kind: "store", leader: true });
          await member.until(() => member.machines.every(({ ready }) => ready));
          await member.upgrade();
        }),
      "slow link": () =>
        this.#movesNothing(async () => {
          federation.slowDown(victim, 300);
          await lasts();
          federation.slowDown(victim, 1);
        }),
    };
    const kinds = ["power off", "cut off", "flap", ...Object.keys(faults)];
    const kind = kinds[this.#random.int(kinds.length)] ?? "";
    this.log.push(`${kind} ${victim}`);
    this.#note(`${kind} ${victim}`);
    await faults[kind]?.();
  }

  /** One member is silent until its replicas are ready elsewhere. Then it returns, and so do they. */
  async #lose(victim: string, silence: () => Promise<void>): Promise<void> {
    const world = this.#world;
    const { hub } = world;
    const others = world.names.filter((name) => name !== victim);
    const ready = async (name: string, members = world.names) =>
      sum(await world.replicas(name, "ready", deployments, members));
    const startMs = hub.clock.nowMs;
    await silence();
    const isDisturbed = this.#random.int(2) === 0;
    if (isDisturbed) await this.#disturb(7_000);
    await hub.until(async () => await ready("web", others) === this.#replicas && await ready("spread", others) === 2);
    if (!isDisturbed) this.failoverMs = Math.max(this.failoverMs, Math.round(hub.clock.nowMs - startMs));
    if (this.failoverMs > failoverLimitMs) throw new Error(`the failover took ${this.failoverMs} ms`);
    await hub.clock.advance(this.#random.int(2_000));
    await world.heal();
    await this.#quiet(async () => {
      const count = await ready("web");
      if (count < this.#replicas) {
        throw new Error(`only ${count} of ${this.#replicas} replicas were ready in the failback`);
      }
    });
  }

  /** A member comes and goes around the time of a failover and of a failback. */
  async #flap(victim: string): Promise<void> {
    const { hub, federation } = this.#world;
    for (let times = 0; times < 2; times++) {
      federation.cutOff([victim]);
      await this.#disturb(8_000);
      hub.chaos.heal();
      await hub.clock.advance(this.#random.int(4_000));
    }
    await this.#world.heal();
    await this.#quiet();
  }

  /** At some moment within `ms` the workload is scaled, or the hub's controllers crash. */
  async #disturb(ms: number): Promise<void> {
    const { hub } = this.#world;
    await hub.clock.advance(this.#random.int(ms));
    const leader = hub.machines.find(({ kind, leads }) => kind === "federation" && leads);
    if (leader !== undefined && this.#random.int(2) === 0) return void await hub.chaos.crash(leader.name);
    this.#replicas = 3 + this.#random.int(4);
    await this.#world.change(deployments, "web", { spec: { replicas: this.#replicas } });
  }

  async #movesNothing(fault: () => Promise<void>): Promise<void> {
    const generations = async () =>
      String(await Promise.all(bindings.map(async (name) => (await this.#world.binding(name)).metadata?.generation)));
    const before = await generations();
    await fault();
    await this.#world.heal();
    await this.#world.hub.clock.advance(this.#random.int(4_000));
    await this.#quiet();
    const after = await generations();
    if (after !== before) throw new Error(`the generations of ${bindings} went from ${before} to ${after}`);
  }

  /** Waits until every member runs what its bindings say, with nothing on its way, and checks that this adds up. */
  async #quiet(meanwhile: () => Promise<void> = async () => {}): Promise<void> {
    const world = this.#world;
    const isAtRest = ({ spec }: ResourceBinding) =>
      spec.gracefulEvictionTasks === undefined && spec.homeClusters === undefined;
    await world.hub.until(async () => {
      await meanwhile();
      return (await Promise.all(bindings.map((name) => world.binding(name)))).every(isAtRest) &&
        sum(await world.replicas("web")) === this.#replicas &&
        sum(await world.replicas("web", "ready")) === this.#replicas;
    });
    const web = await world.replicas("web");
    if (Math.max(...web.map(Number)) - Math.min(...web.map(Number)) > 1) throw new Error(`web is divided ${web}`);
    await world.settles("plain", [1, 1, 1]);
    await world.settles("spread", [1, 1], deployments, ["member1", "member2"]);
    await world.hub.until(async () => !(await world.replicas("spread"))[2]);
    for (const name of ["web", "plain"]) await world.hub.ready(`deploy/${name}`);
  }
}

/** The members' stores have never deleted a propagated object, and have never changed the replicas that may not move. */
async function checkMember(name: string, member: SimCluster): Promise<void> {
  const watched = /^\/registry\/(?:deployments|statefulsets|configmaps)\/default\/(\w+)$/;
  let checked = 0;
  for (const { type, kv } of await historyOf(member)) {
    const object = watched.exec(fromUtf8(kv.key))?.[1];
    if (object === undefined) continue;
    if (type === "delete") throw new Error(`${object} was deleted from ${name}`);
    if (object !== "plain" && object !== "db") continue;
    const { spec }: StatefulSet = JSON.parse(fromUtf8(kv.value));
    if (spec?.replicas !== 1) throw new Error(`${object} had ${spec?.replicas} replicas in ${name}`);
    checked++;
  }
  if (checked === 0) throw new Error(`the history of ${name} has no write of plain or db`);
}

/** @throws ClusterFailure */
export async function runFederationSeed(
  seed: number,
  options: Pick<SimOptions, "onLog"> = {},
): Promise<FederationReport> {
  const random = prng(seed).fork();
  // One seed in three has a highly available cluster, which costs as much as the other three together.
  const highlyAvailable = ["hub", "member1"][random.int(6)];
  const controlPlanes = highlyAvailable === undefined ? {} : { [highlyAvailable]: 3 };
  await using world = await FederationWorld.start({ seed, controlPlanes, ...options });
  const faults = new Faults(
    world,
    random,
    (line) => options.onLog?.(`-- ${world.hub.clock.nowMs.toFixed(0)} ms: ${line}\n`),
  );
  try {
    await faults.deploy();
    for (let round = 0; round < rounds; round++) await faults.round();
    for (const [name, member] of world.federation.members) await checkMember(name, member);
  } catch (cause) {
    throw new ClusterFailure(seed, `${faults.log.join(", ")}: ${errorMessage(cause)}`, {
      cause,
      flags: " --federation",
    });
  }
  return { seed, faults: faults.log, failoverMs: faults.failoverMs, traceHash: world.hub.traceHash() };
}
