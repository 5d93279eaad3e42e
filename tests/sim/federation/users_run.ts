/**
 * One seed of a hub and two members whose users delete, orphan and edit every kind at random, while the hub's controllers
 * crash, members are cut off, and any cluster returns with old state. Nothing may disappear or be overwritten unasked. At
 * the end every policy is fulfilled, and every object that the hub has left behind is reported.
 */
import { isBeingDeleted } from "../../../api/meta.ts";
import { errorMessage } from "../../../base/errors.ts";
import { type Prng, prng } from "../../../base/prng.ts";
import { ApiError, nullIfNotFound } from "../../../client/mod.ts";
import type { SimOptions } from "../../../cluster/sim/mod.ts";
import * as federation from "../../../federation/mod.ts";
import { ClusterFailure } from "../cluster_run.ts";
import { Ledger, originOf, titleOf } from "./ledger.ts";
import { type Actions, attempt, placeOf, policyKindOf, slots, titleOfSlot, Users } from "./users.ts";
import { FederationWorld } from "./world.ts";

export interface UsersReport {
  readonly seed: number;
  readonly actions: number;
  /** How many objects left a member. */
  readonly deletions: number;
  readonly unaccounted: number;
  readonly traceHash: string;
}

const steps = 30;
const stepsBetweenRests = 15;
const restLimitMs = 40_000;

class Run {
  readonly log: string[] = [];
  readonly ledger: Ledger;
  readonly #world: FederationWorld;
  readonly #random: Prng;
  readonly #users: Users;
  /** In one seed of four nobody harms what the hub has derived, and no cluster is restored. */
  readonly #isTame: boolean;
  readonly #backups = new Map<string, () => void>();

  constructor(world: FederationWorld, random: Prng) {
    this.#world = world;
    this.#random = random;
    this.#isTame = random.int(4) === 0;
    this.ledger = new Ledger(world.names);
    this.#users = new Users(world, this.ledger, random);
    for (const name of world.names) this.ledger.follow(name, world.member(name));
  }

  readonly #faults: Actions = {
    "crash": () => this.#world.hub.chaos.crash("hub/federation-0"),
    "pause": () => this.#world.hub.chaos.pause("hub/federation-0", 200 + this.#random.int(1_500)),
    "cut off": async () => {
      const member = this.#users.pick(this.#world.names);
      this.#world.federation.cutOff([member]);
      return member;
    },
    "heal": async () => (this.#world.hub.chaos.heal(), ""),
  };

  async play(note: (line: string) => void): Promise<void> {
    const { hub } = this.#world;
    const users = this.#users;
    if (hub.seed % 3 === 0) await users.settleInMember();
    await users.deploy();
    await hub.clock.advance(300);
    await users.deploy();
    await hub.clock.advance(700);
    const rough: Actions = this.#isTame
      ? {}
      : { ...users.destructive, "back up or restore": () => this.#backUpOrRestore() };
    const deletions = Object.entries(users.ordinary).filter(([name]) => ["deploy", "delete", "orphan"].includes(name));
    const actions = [...Object.entries({ ...users.ordinary, ...this.#faults, ...rough }), ...deletions];
    if (!this.#isTame) await this.#backUpOrRestore();
    for (let step = 1; step <= steps; step++) {
      const [name, act] = users.pick(actions);
      this.log.push(`${name} ${await act()}`.trim());
      note(this.log.at(-1) ?? "");
      await hub.clock.advance(users.pick([0, 0, 5, 60, 60, 300, 1_200]) * (0.5 + this.#random.next()));
      this.#requireNoViolation();
      if (step % stepsBetweenRests === 0) await this.#rest();
    }
  }

  async #backUpOrRestore(): Promise<string> {
    const world = this.#world;
    const [name, restore] = [...this.#backups][0] ?? [this.#users.pick(["hub", ...world.names])];
    if (restore === undefined) {
      const putBack = world.federation.backUp(name);
      const placements = new Map(this.ledger.placements);
      const moved = [...this.ledger.moved];
      this.#backups.set(name, () => {
        putBack();
        if (name !== "hub") return;
        for (const each of moved) this.ledger.moved.add(each);
        for (const [title, members] of placements) this.ledger.place(title, members);
      });
      return `: back up ${name}`;
    }
    this.#backups.clear();
    const cluster = name === "hub" ? world.hub : world.member(name);
    await world.powerOff(cluster);
    // The hub's informers must not go on from revisions that the member hands out again.
    if (name !== "hub") await cluster.clock.advance(3_200);
    restore();
    for (const machine of cluster.machines) await cluster.chaos.restart(machine.name);
    await cluster.until(() =>
      cluster.members().length > 0 && cluster.machines.some(({ kind, ready }) => kind === "apiserver" && ready)
    );
    if (name !== "hub") this.ledger.follow(name, cluster);
    return `: restore ${name}`;
  }

  #requireNoViolation(): void {
    if (this.ledger.violations.length > 0) throw new Error(this.ledger.violations.join("; "));
  }

  /** Ends all faults, and waits until the hub has done what it has to. */
  async #rest(): Promise<void> {
    const { hub, names } = this.#world;
    hub.chaos.heal();
    await this.#until("the federation does not come to rest", async () => {
      for (const name of names) {
        const cluster = await hub.client.get(federation.clusters, name).catch(nullIfNotFound);
        if (cluster === null) await this.#world.federation.register(name);
      }
      return await this.#openWork();
    });
    this.ledger.rest();
  }

  /** @param problem resolves with undefined when all is well */
  async #until(failure: string, problem: () => Promise<string | undefined>): Promise<void> {
    const { clock } = this.#world.hub;
    const deadlineMs = clock.nowMs + restLimitMs;
    for (let pauseMs = 300;; pauseMs = Math.min(2 * pauseMs, 2_000)) {
      await clock.advance(pauseMs);
      this.#requireNoViolation();
      const found = await problem().catch((error) => error instanceof ApiError ? error.message : Promise.reject(error));
      if (found === undefined) return;
      if (clock.nowMs > deadlineMs) throw new Error(`${failure}: ${found}`);
    }
  }

  async #openWork(): Promise<string | undefined> {
    const { hub } = this.#world;
    for (const info of [federation.clusters, federation.resourceBindings, federation.clusterResourceBindings]) {
      const stuck = (await hub.client.list(info)).items.find(isBeingDeleted);
      if (stuck !== undefined) return `${info.kind} ${stuck.metadata?.name} is terminating`;
    }
    const { items: works } = await hub.client.list<federation.Work>(federation.works);
    const removing = works.find(({ spec }) => spec.removing);
    if (removing !== undefined) {
      return `Work ${removing.metadata?.namespace}/${removing.metadata?.name} is being removed`;
    }
    for (const slot of slots) {
      const { namespace } = placeOf(slot.info, slot.name);
      const template = await attempt(hub.client.get(slot.info, slot.name, namespace));
      if (template !== undefined && isBeingDeleted(template)) return `${slot.name} is terminating on the hub`;
      const policy = template &&
        await attempt(hub.client.get<federation.PropagationPolicy>(policyKindOf(slot), slot.name, namespace));
      // A member may lack the CRD of a widget.
      const wanted = slot.name === "w" ? [] : policy?.spec.placement?.clusterAffinity?.clusterNames ?? [];
      const lacking = wanted.find((name) =>
        !this.ledger.objectsIn(name).some((each) => titleOf(each) === titleOfSlot(slot))
      );
      if (lacking !== undefined) return `${lacking} lacks ${slot.name}`;
    }
    return undefined;
  }

  /** Resolves with the number of objects that are reported. */
  async checkLeftovers(): Promise<number> {
    const { hub, names } = this.#world;
    const hubId = await federation.clusterIdOf(hub.client) ?? "";
    let count = 0;
    await this.#until("an object is lost track of", async () => {
      let open: string | undefined;
      count = 0;
      for (const name of names) {
        const reported = await new federation.Inventory(this.#world.member(name).client, hubId).unaccounted(
          hub.client,
          name,
        );
        const { items: works } = await hub.client.list<federation.Work>(federation.works, {
          namespace: `karmada-es-${name}`,
        });
        const known = [
          ...reported.map(({ kind, ...metadata }) => titleOf({ kind, metadata })),
          ...works.map(({ spec }) => titleOf(spec.workload.manifests[0] ?? {})),
        ];
        count += reported.length;
        for (
          const object of this.ledger.objectsIn(name).filter((each) => ![undefined, "other"].includes(originOf(each)))
        ) {
          const isKept = object.metadata?.annotations?.["sauropod.dev/kept-for"] !== undefined;
          if (!known.includes(titleOf(object))) open = `${titleOf(object)} in ${name} is not reported`;
          else if (
            this.#isTame && !isKept &&
            !works.some(({ spec }) => originOf(spec.workload.manifests[0] ?? {}) === originOf(object))
          ) {
            open = `${titleOf(object)} was left in ${name}`;
          }
        }
      }
      return open;
    });
    return count;
  }
}

/** @throws ClusterFailure */
export async function runUsersSeed(seed: number, options: Pick<SimOptions, "onLog"> = {}): Promise<UsersReport> {
  await using world = await FederationWorld.start({ seed, members: 2, isNodeless: true, ...options });
  const run = new Run(world, prng(seed).fork());
  try {
    await run.play((line) => options.onLog?.(`-- ${world.hub.clock.nowMs.toFixed(0)} ms: ${line}\n`));
    const unaccounted = await run.checkLeftovers();
    return {
      seed,
      actions: run.log.length,
      deletions: run.ledger.deletions,
      unaccounted,
      traceHash: world.hub.traceHash(),
    };
  } catch (cause) {
    throw new ClusterFailure(seed, `${run.log.join(", ")}: ${errorMessage(cause)}`, {
      cause,
      flags: " --federation --users",
    });
  }
}
