import type { KubeObject } from "../../../api/meta.ts";
import { configMapPrefix } from "./counter_clients.ts";
import type { StoreChange, StoredValue, StoreHistory } from "./history.ts";

/** The ConfigMaps of the namespace `default` with this value of the label `group`, or all of them. */
export type Group = "a" | undefined;

function isSelected(value: StoredValue | null, group: Group): boolean {
  return value !== null && (group === undefined || JSON.parse(value.text).metadata.labels?.group === group);
}

/** Describes objects by name and resourceVersion, for comparing. */
export function describeObjects(objects: readonly KubeObject[]): string {
  return objects.map(({ metadata }) => `${metadata?.name}@${metadata?.resourceVersion}`).sort().join(" ");
}

/** Returns what {@linkcode describeObjects} must give for a list at `revision`. */
export function describeStored(history: StoreHistory, revision: number, group: Group): string {
  return [...history.at(revision, configMapPrefix)].filter(([, value]) => isSelected(value, group))
    .map(([key, { modRevision }]) => `${key.slice(configMapPrefix.length)}@${modRevision}`).sort().join(" ");
}

/** The events that one watch request must deliver. Each method returns a violation, or null. */
export class ExpectedEvents {
  readonly #changes: readonly StoreChange[];
  readonly #group: Group;
  readonly #after: number;
  #index = 0;
  #deliveredRevision = 0;

  constructor({ changes }: StoreHistory, after: number, group: Group) {
    this.#changes = changes;
    this.#after = after;
    this.#group = group;
  }

  /** The next event that is owed. After a restore, only a 410 is right. */
  get next(): { readonly text: string; readonly revision: number } | null {
    for (let change; (change = this.#changes[this.#index]) !== undefined; this.#index++) {
      const { revision, key, before, after, isRestore } = change;
      if (revision <= this.#after) continue;
      if (isRestore) return { text: `a 410 for the restore at ${revision}`, revision };
      if (!key.startsWith(configMapPrefix)) continue;
      const wasSelected = isSelected(before, this.#group);
      const type = isSelected(after, this.#group) ? wasSelected ? "MODIFIED" : "ADDED" : wasSelected && "DELETED";
      if (type) return { text: `${type} ${key.slice(configMapPrefix.length)}@${revision}`, revision };
    }
    return null;
  }

  received(type: string, { metadata }: KubeObject): string | null {
    const { next } = this;
    const revision = Number(metadata?.resourceVersion);
    if (type === "BOOKMARK") {
      return next !== null && next.revision <= revision ? `got a bookmark at ${revision} before ${next.text}` : null;
    }
    const text = `${type} ${metadata?.name}@${revision}`;
    if (text !== next?.text) return `got ${text} in place of ${next?.text ?? "nothing"}`;
    this.#index++;
    this.#deliveredRevision = revision;
    return null;
  }

  /** A client resumes after its last event's revision, so a server must not end a watch within a revision. */
  ended(): string | null {
    const { next } = this;
    return next?.revision === this.#deliveredRevision ? `was ended within a revision, before ${next.text}` : null;
  }
}
