/** An informer that ends up right may still be stuck for a while, or cost its server too much. These trials ask for more. */
import type { KubeObject } from "../../../api/meta.ts";
import { configMaps } from "../../../api/resources.ts";
import { utf8 } from "../../../base/bytes.ts";
import { createInformer, type Informer, type RestClient, type WatchOptions } from "../../../client/mod.ts";
import { pick } from "../../kit/random.ts";
import { type ControlPlane, Violation } from "./control_plane.ts";
import { describeObjects, describeStored } from "./expected_events.ts";
import { objectsMax, putObjects, writeSurely } from "./object_writes.ts";

/** With the least jitter, an informer's back-off allows seven watches in this time, and one more after a 410. */
const brokenMs = 1_500;
const watchesMax = 8;

/** A new informer of one apiserver, whose requests are counted, and whose watches can be held back or broken. */
class Subject {
  readonly informer: Informer<KubeObject>;
  lists = 0;
  watches = 0;
  /** Watches begin once this has resolved. */
  reachable = Promise.resolve();
  /** A watch fails in place of any event after this revision, as it does with a broken conversion webhook. */
  brokenAfter = Infinity;
  readonly #plane: ControlPlane;

  constructor(plane: ControlPlane) {
    const { platform } = plane.world.host("operator");
    const inner = plane.restClient(plane.transport(platform, undefined, [pick(plane.random, plane.apiServers)]));
    const client: RestClient = {
      ...inner,
      list: (info, options) => {
        if (options?.limit === undefined) this.lists++;
        return inner.list(info, options);
      },
      watch: (_, options) => this.#watch(inner, options),
    };
    this.#plane = plane;
    this.informer = createInformer(client, configMaps, { namespace: "default", gatherMs: 0 }, platform);
    this.informer.start();
  }

  async *#watch<T extends KubeObject>(client: RestClient, options: WatchOptions) {
    this.watches++;
    await this.reachable;
    for await (const change of client.watch<T>(configMaps, options)) {
      const isBroken = change.type !== "ERROR" && Number(change.object.metadata?.resourceVersion) > this.brokenAfter;
      yield isBroken ? { type: "ERROR", object: { code: 500 } } as const : change;
    }
  }

  /** Writes that many objects in one transaction. @throws Violation */
  write(objects: number): Promise<void> {
    return writeSurely(this.#plane, putObjects(this.#plane.random, objects));
  }

  /** @throws Violation */
  requireCurrent(): Promise<void> {
    return this.#plane.eventually(() => {
      const cached = describeObjects(this.informer.list());
      const stored = describeStored(this.#plane.history, Infinity, undefined);
      return this.informer.hasSynced && cached === stored ? null : `a new informer stands at [${cached}]`;
    });
  }
}

/** The informer's watch begins so late that it must read huge revisions from the store's history. */
async function catchesUp(plane: ControlPlane, subject: Subject): Promise<void> {
  const reachable = Promise.withResolvers<void>();
  subject.reachable = reachable.promise;
  await plane.finish(subject.informer.synced, "an informer's list");
  for (const objects of [objectsMax, objectsMax, 1]) await subject.write(objects);
  reachable.resolve();
  await subject.requireCurrent();
}

async function backsOff(plane: ControlPlane, subject: Subject): Promise<void> {
  await subject.requireCurrent();
  await subject.write(1);
  await subject.requireCurrent();
  subject.brokenAfter = plane.history.revision;
  await subject.write(1);
  subject.watches = 0;
  await plane.pass(brokenMs);
  if (subject.watches > watchesMax) {
    throw new Violation(`an informer opened a failing watch ${subject.watches} times in ${brokenMs} ms`);
  }
  subject.brokenAfter = Infinity;
  await subject.requireCurrent();
}

/** The store's revision rises, but the informer's watch has no event to show it. */
async function confirmsWithoutList(plane: ControlPlane, subject: Subject): Promise<void> {
  const { informer } = subject;
  await subject.requireCurrent();
  await subject.write(1);
  await subject.requireCurrent();
  await writeSurely(plane, [{ kind: "put", key: utf8("/elsewhere"), value: utf8("") }]);
  const { revision } = plane.history;
  subject.lists = 0;
  // It rejects while the store elects a leader.
  while (!await plane.finish(informer.caughtUp().then(() => true, () => false), "caughtUp()"));
  if (Number(informer.resourceVersion) < revision) {
    throw new Violation(`caughtUp() began at ${revision}, and resolved at ${informer.resourceVersion}`);
  }
  if (subject.lists > 0) throw new Violation("caughtUp() listed everything again, although the watch was only quiet");
}

/** Runs one of the trials in a control plane without faults. @throws Violation */
export async function tryInformer(plane: ControlPlane): Promise<void> {
  const subject = new Subject(plane);
  await pick(plane.random, [catchesUp, backsOff, confirmsWithoutList])(plane, subject);
  subject.informer.stop();
}
