import { getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import type { ResourceInfo } from "../../../api/resources.ts";
import { fromUtf8, prefixEnd, utf8 } from "../../../base/bytes.ts";
import { crc32c } from "../../../base/crc32c.ts";
import type { LocalStore } from "../../../store/mod.ts";
import { keyOf } from "../../../client/mod.ts";

/** One object's step; `before` or `after` is undefined where it comes or goes. */
export type Listener<T> = (before: T | undefined, after: T | undefined) => void;

/** Kubernetes too rewords why a pod is unschedulable only when it tries the pod again. */
function isOnlyReport(before: KubeObject | undefined, after: KubeObject): boolean {
  const essence = (pod: KubeObject | undefined) =>
    JSON.stringify(
      [getPath(pod, "spec"), getPath(pod, "status")],
      (name, value) => name === "message" ? undefined : value,
    );
  return after.kind === "Event" ||
    after.kind === "Pod" && !getPath(after, "spec", "nodeName") && essence(before) === essence(after);
}

/** The store's content, revision by revision, read past the apiserver. Objects are named `namespace/name`. */
export class Truth {
  /** Changes so far, and a checksum of them all. Leases, which are renewed for ever, are left out. */
  changes = 0;
  checksum = 0;
  readonly #objects = new Map<string, Map<string, KubeObject>>();
  readonly #listeners: { kind: string; listener: Listener<KubeObject> }[] = [];
  #watched: string[] | undefined;

  constructor(store: LocalStore, log: (line: string) => void) {
    const key = utf8("/registry/");
    store.watch({ key, rangeEnd: prefixEnd(key), prevKv: true }, {
      onEvents: (events) => {
        for (const { type, kv, prevKv } of events) {
          const text = fromUtf8((type === "put" ? kv : prevKv ?? kv).value);
          const object: KubeObject = JSON.parse(text);
          if (object.kind === undefined || object.kind === "Lease") continue;
          const line = `${type} ${object.kind} ${keyOf(object)}`;
          log(`${line} ${JSON.stringify({ ...object, metadata: { ...object.metadata, managedFields: undefined } })}`);
          this.changes++;
          const before = this.#objects.get(object.kind)?.get(keyOf(object));
          if (this.#watched && (type !== "put" || !isOnlyReport(before, object))) this.#watched.push(line);
          this.checksum = crc32c(utf8(`${this.checksum} ${line}`));
          this.#apply(object.kind, keyOf(object), type === "put" ? object : undefined);
        }
      },
      onProgress() {},
      onClose() {},
    });
  }

  // An object of a kind has that kind's type, here and below.
  get<T extends KubeObject>({ kind }: ResourceInfo, key: string): T | undefined {
    return this.#objects.get(kind)?.get(key) as T | undefined;
  }

  /** @param prefix of their keys */
  list<T extends KubeObject>({ kind }: ResourceInfo, prefix = ""): T[] {
    return [...this.#objects.get(kind) ?? []].flatMap(([key, object]) => key.startsWith(prefix) ? [object as T] : []);
  }

  /** Returns a list to which each later change is added, except for mere reports. */
  watchChanges(): readonly string[] {
    return this.#watched = [];
  }

  on<T extends KubeObject>({ kind }: ResourceInfo, listener: Listener<T>): void {
    this.#listeners.push({ kind, listener: listener as Listener<KubeObject> });
  }

  #apply(kind: string, key: string, after: KubeObject | undefined): void {
    const objects = this.#objects.get(kind) ?? new Map<string, KubeObject>();
    this.#objects.set(kind, objects);
    const before = objects.get(key);
    if (after === undefined) objects.delete(key);
    else objects.set(key, after);
    for (const each of this.#listeners) if (each.kind === kind) each.listener(before, after);
  }
}
