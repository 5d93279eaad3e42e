/** Records what users have asked for, and judges by it every change in the members' stores. It reads no binding and no Work. */
import { getPath, items } from "../../../api/json_value.ts";
import { isBeingDeleted } from "../../../api/meta.ts";
import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import type { SimCluster } from "../../../cluster/sim/mod.ts";
import type { Template } from "../../../federation/mod.ts";

/** A member cannot be searched and changed in one step, so an object that is younger may be overlooked. */
const raceMs = 500;
const watchedKinds = [
  "Namespace",
  "CustomResourceDefinition",
  "Deployment",
  "ConfigMap",
  "PersistentVolumeClaim",
  "Widget",
];

interface Stored {
  readonly object: Template;
  readonly atMs: number;
  readonly createdMs: number;
}

export function originOf({ metadata }: Template): string | undefined {
  return metadata?.annotations?.["resourcetemplate.karmada.io/uid"];
}

export function titleOf({ kind, metadata }: Template): string {
  return `${kind} ${metadata?.namespace ?? ""}/${metadata?.name}`;
}

export class Ledger {
  readonly violations: string[] = [];
  /** The uids of templates that a user has deleted without orphaning or preserving them. */
  readonly deleted = new Set<string>();
  /** The members that the last policy for each template has named, by title. */
  placements = new Map<string, readonly string[]>();
  /** `MEMBER TITLE` for each object that a policy has left out of a member since everything was last at rest. */
  moved = new Set<string>();
  /** The titles of templates whose policy has asked to overwrite. */
  readonly overwriting = new Set<string>();
  deletions = 0;
  readonly #members: readonly string[];
  readonly #stores = new Map<string, Map<string, Stored>>();
  /** The time at which a namespace or a CRD began to terminate, by `MEMBER NAME`. */
  readonly #cascades = new Map<string, number>();

  constructor(members: readonly string[]) {
    this.#members = members;
  }

  place(title: string, members: readonly string[]): void {
    this.placements.set(title, members);
    for (const member of this.#members) if (!members.includes(member)) this.moved.add(`${member} ${title}`);
  }

  /** Earlier placements have been carried out, and excuse no later deletion. */
  rest(): void {
    this.moved = new Set();
    for (const [title, members] of this.placements) this.place(title, members);
  }

  objectsIn(member: string): Template[] {
    return [...this.#stores.get(member)?.values() ?? []].map(({ object }) => object);
  }

  /** Follows the member's store from now on. It has to be called again after each start of that store. */
  follow(name: string, cluster: SimCluster): void {
    const [member] = cluster.members();
    if (member === undefined) throw new Error(`the store of ${name} does not run`);
    const store = new Map<string, Stored>();
    this.#stores.set(name, store);
    const { revision } = member.status();
    member.store.watch({ key: utf8("/"), rangeEnd: new Uint8Array([0]), startRevision: 1 }, {
      onEvents: (batch) => {
        for (const { type, kv } of batch) {
          const key = fromUtf8(kv.key);
          if (!/namespaces|definitions|deployments|configmaps|claims|widgets/.test(key)) continue;
          const old = store.get(key);
          const atMs = cluster.clock.nowMs;
          const object: Template | undefined = type === "delete" ? undefined : JSON.parse(fromUtf8(kv.value));
          if (object !== undefined && !watchedKinds.includes(object.kind ?? "")) continue;
          if (old !== undefined && kv.modRevision > revision) this.#judge(name, old, object, atMs);
          if (object === undefined) store.delete(key);
          else store.set(key, { object, atMs, createdMs: old?.createdMs ?? atMs });
        }
      },
      onClose: () => {},
    });
  }

  #judge(member: string, old: Stored, object: Template | undefined, nowMs: number): void {
    const title = titleOf(old.object);
    if (isBeingDeleted(old.object) || old.object.metadata?.name === "kube-root-ca.crt") return;
    if (object !== undefined && !isBeingDeleted(object)) {
      const owner = old.object.metadata?.annotations?.["owner"];
      const mayChange = owner === undefined || originOf(old.object) !== undefined && owner === "member" ||
        (owner === "member" && this.overwriting.has(title));
      const marks = (each: Template) =>
        JSON.stringify([each["data"], each.metadata?.labels, each.metadata?.annotations]);
      if (!mayChange && marks(object) !== marks(old.object)) {
        this.violations.push(`${title} of ${owner} was written in ${member}`);
      }
      return;
    }
    this.deletions++;
    this.#cascades.set(`${member} ${old.object.metadata?.name}`, nowMs);
    if (!this.#mayGo(member, old, nowMs)) {
      this.violations.push(`${title} was deleted from ${member} at ${nowMs.toFixed(0)} ms`);
    }
  }

  #mayGo(member: string, { object, createdMs }: Stored, nowMs: number): boolean {
    const containers = [object.metadata?.namespace, object.kind === "Widget" && "widgets.example.com"];
    if (
      containers.some((name) => Math.abs(createdMs - (this.#cascades.get(`${member} ${name}`) ?? Infinity)) < raceMs)
    ) return true;
    const origin = originOf(object);
    if (origin === undefined || object.metadata?.annotations?.["owner"] === "another hub") return false;
    const title = titleOf(object);
    if (this.deleted.has(origin)) return true;
    if (object.kind !== "ConfigMap") return this.moved.has(`${member} ${title}`);
    const isUsed = [...this.#stores.get(member)?.values() ?? []].some(({ object: user, atMs }) =>
      user.metadata?.namespace === object.metadata?.namespace && nowMs - atMs > raceMs &&
      items(getPath(user, "spec", "template", "spec", "volumes")).some((each) =>
        getPath(each, "configMap", "name") === object.metadata?.name
      )
    );
    return this.moved.has(`${member} ${title}`) || (!isUsed && !this.placements.has(title));
  }
}
