/** Watches, lists and informers follow ConfigMaps, which are written alone, in transactions and by range deletes. */
import type { KubeObject } from "../../../api/meta.ts";
import { configMaps } from "../../../api/resources.ts";
import { limits } from "../../../apiserver/limits.ts";
import type { Prng } from "../../../base/prng.ts";
import { createInformer, type InformerOptions, isExpired, type RestClient } from "../../../client/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { storeLimits } from "../../../store/limits.ts";
import { pick } from "../../kit/random.ts";
import { ControlPlane, Violation } from "./control_plane.ts";
import { describeObjects, describeStored, ExpectedEvents, type Group } from "./expected_events.ts";
import type { FailoverJudge } from "./judge.ts";
import { tryInformer } from "./informer_trials.ts";
import { Nemesis } from "./nemesis.ts";
import { writeUntil } from "./object_writes.ts";

export const judgeWatches: FailoverJudge = async (world, log) => {
  using _limits = shrinkLimits(world.random);
  const plane = new ControlPlane(world, log, { tickMs: 40 });
  await plane.start(2);
  const { random, history } = plane;
  const readers = new Readers(plane);
  const hosts = ["c1", "c2"].map((host) => {
    const platform = plane.addClientHost(host);
    return { platform, client: plane.restClient(plane.transport(platform)) };
  });
  const informers = hosts.map(({ client, platform }) => {
    const group = drawGroup(random);
    const options: InformerOptions<KubeObject> = {
      ...selectionOf(group),
      watchList: random.int(2) === 0,
      ...random.int(2) === 0 && { gatherMs: 50 },
    };
    const informer = createInformer(client, configMaps, options, platform);
    informer.start();
    plane.background(readers.readUntilHealed(client, platform));
    plane.background(readers.readUntilHealed(client, platform));
    return { informer, group };
  });
  const writing = writeUntil(plane, () => readers.isHealed);
  plane.background(writing);
  const nemesis = new Nemesis(plane);
  await nemesis.run({ durationMs: 5_000, faultMsMax: pick(random, [500, 2_000, 3_000]) });
  readers.isHealed = true;
  await plane.finish(writing, "the last write");
  await plane.eventually(() => readers.active === 0 ? null : "a resumed watch does not advance");
  await plane.eventually(() => {
    for (const { informer, group } of informers) {
      const cached = describeObjects(informer.list());
      const stored = describeStored(history, Infinity, group);
      if (cached !== stored) return `an informer has [${cached}], and the store [${stored}]`;
    }
    return null;
  });
  const { platform } = world.host("operator");
  for (const apiServer of plane.apiServers) {
    const client = plane.restClient(plane.transport(platform, undefined, [apiServer]));
    await plane.finish(readers.listUntilAnswered(client, platform, undefined), `a list of ${apiServer}`);
    const resumed = readers.watchUntilCaughtUp(client, platform, readers.drawOldRevision(), undefined);
    await plane.finish(resumed, `a watch of ${apiServer} from an old revision`);
  }
  await tryInformer(plane);
  return { judged: readers.judged, faults: nemesis.counts };
};

/** Lowers the servers' bounds, so that a transaction of twenty keys is as huge for them as one of 20,000 is live. */
function shrinkLimits(random: Prng): Disposable {
  const before = { ...limits };
  const small = {
    ringEvents: 4 + random.int(12),
    ringEventsMin: 2,
    ringRevisions: random.int(20),
    watcherPendingBytes: 1_000 + random.int(4_000),
    watcherPendingEvents: 4 + random.int(20),
    rangePageKeys: 8 + random.int(16),
    chunkBytes: 500,
  };
  Object.assign(limits, Object.fromEntries(Object.entries(small).filter(() => random.int(4) > 0)));
  const { watchDeliveryEventsMax } = storeLimits;
  if (random.int(4) > 0) Object.assign(storeLimits, { watchDeliveryEventsMax: 1 + random.int(20) });
  return {
    [Symbol.dispose]() {
      Object.assign(limits, before);
      Object.assign(storeLimits, { watchDeliveryEventsMax });
    },
  };
}

function drawGroup(random: Prng): Group {
  return random.int(3) === 0 ? "a" : undefined;
}

function selectionOf(group: Group): { namespace: string; labelSelector?: string } {
  return { namespace: "default", ...group && { labelSelector: `group=${group}` } };
}

/** Clients that list and watch by hand, and compare each response with the store's history. */
class Readers {
  isHealed = false;
  readonly judged = { lists: 0, events: 0, "410s": 0 };
  active = 0;
  readonly #plane: ControlPlane;

  constructor(plane: ControlPlane) {
    this.#plane = plane;
  }

  async readUntilHealed(client: RestClient, platform: Platform): Promise<void> {
    const { random } = this.#plane;
    this.active++;
    while (!this.isHealed) {
      const group = drawGroup(random);
      const from = random.int(2) === 0 ? this.drawOldRevision() : await this.listUntilAnswered(client, platform, group);
      await this.watchUntilCaughtUp(client, platform, from, group, random.next() * 2_000);
      await platform.timers.sleep(random.next() * 300);
    }
    this.active--;
  }

  /** Returns any earlier revision, but often one next to the compact revision. */
  drawOldRevision(): number {
    const { random, history } = this.#plane;
    const compacted = history.compactRevision;
    const revisions = [...new Set(history.changes.map(({ revision }) => revision))];
    const nearCompaction = revisions[revisions.indexOf(compacted) - 2 + random.int(3)];
    return compacted > 0 && random.int(2) === 0 && nearCompaction || pick(random, revisions);
  }

  /** Makes a consistent list, perhaps in pages, and returns its revision. @throws Violation */
  async listUntilAnswered(client: RestClient, { timers }: Platform, group: Group): Promise<number> {
    const { random, history } = this.#plane;
    for (;; await timers.sleep(200)) {
      const revisionBefore = history.revision;
      const options = { ...selectionOf(group), ...random.int(3) === 0 && { limit: 10 } };
      const objects: KubeObject[] = [];
      let page = await client.list(configMaps, options).catch(() => null);
      while (page?.metadata.continue) {
        objects.push(...page.items);
        const pageRevision = Number(page.metadata.resourceVersion);
        page = await client.list(configMaps, { ...options, continue: page.metadata.continue }).catch((error) => {
          if (isExpired(error)) this.#judgeExpiry("the next page of a list", pageRevision);
          return null;
        });
      }
      if (page === null) continue;
      const revision = Number(page.metadata.resourceVersion);
      const listed = describeObjects([...objects, ...page.items]);
      const stored = describeStored(history, revision, group);
      if (revision < revisionBefore) throw new Violation(`a list that began at ${revisionBefore} is at ${revision}`);
      if (listed !== stored) throw new Violation(`a list at ${revision} has [${listed}], and the store [${stored}]`);
      this.judged.lists++;
      return revision;
    }
  }

  /** The store has the state at its compact revision and every change after it, so only older revisions are gone. */
  #judgeExpiry(what: string, revision: number): void {
    const { compactRevision } = this.#plane.history;
    this.judged["410s"]++;
    if (revision < compactRevision) return;
    this.#plane.violated(`${what} got 410 at ${revision}, although the compact revision is ${compactRevision}`);
  }

  /** Watches and resumes until a 410, or until `minMs` have passed and nothing is owed. @throws Violation */
  async watchUntilCaughtUp(client: RestClient, platform: Platform, from: number, group: Group, minMs = 0) {
    const { world, history } = this.#plane;
    const endMs = world.nowMs + minMs;
    for (let revision = from;; await platform.timers.sleep(100)) {
      const name = `a watch from ${revision}${group === undefined ? "" : " with a selector"}`;
      const expected = new ExpectedEvents(history, revision, group);
      if (expected.next === null && world.nowMs >= endMs) return;
      this.#plane.log(`${name} waits for ${expected.next?.text ?? "nothing"}`);
      const options = { resourceVersion: String(revision), allowWatchBookmarks: true, timeoutSeconds: 1 };
      const require = (problem: string | null) => problem === null || this.#plane.violated(`${name} ${problem}`);
      try {
        for await (const change of client.watch(configMaps, { ...selectionOf(group), ...options })) {
          if (change.type === "ERROR" && change.object.code === 410) return this.#judgeExpiry(name, revision);
          if (change.type === "ERROR") return void require(`got ${JSON.stringify(change.object)}`);
          require(expected.received(change.type, change.object));
          this.judged.events++;
          revision = Number(change.object.metadata?.resourceVersion);
        }
        require(expected.ended());
      } catch (error) {
        if (isExpired(error)) return this.#judgeExpiry(name, revision);
        this.#plane.log(`${name} broke: ${error}`);
      }
    }
  }
}
