import { dig, equalJson, isRecord, type Json, record } from "../../../api/json_value.ts";

/** An object without what the cluster keeps changing by itself, which would make every edit a conflict. */
export function editable(object: unknown): Json {
  const { status: _status, ...rest } = record(object);
  const { managedFields: _fields, resourceVersion: _version, generation: _count, ...metadata } = record(rest.metadata);
  return { ...rest, metadata };
}

/**
 * Builds the object that replaces exactly `current`. It keeps the status, which a kind without that subresource would
 * lose.
 */
export function replacement(edited: unknown, current: Json): Json {
  const { metadata, ...rest } = record(edited);
  const resourceVersion = dig(current, "metadata", "resourceVersion");
  return { status: current.status, ...rest, metadata: { ...record(metadata), resourceVersion } };
}

export interface Versions {
  readonly base: unknown;
  readonly mine: unknown;
  readonly theirs: unknown;
}

/** Both sides' changes. Where they clash mine stays, and the path is named. A list is one value. */
export function rebase(versions: Versions): { value: unknown; clashes: string[] } {
  const clashes: string[] = [];
  function merge({ base, mine, theirs }: Versions, path: readonly string[]): unknown {
    if (equalJson(mine, base) || equalJson(mine, theirs)) return theirs;
    if (equalJson(theirs, base)) return mine;
    if (!isRecord(mine) || !isRecord(theirs)) {
      clashes.push(path.join("."));
      return mine;
    }
    return Object.fromEntries(
      Object.keys({ ...theirs, ...mine }).flatMap((key) => {
        const value = merge({ base: dig(base, key), mine: dig(mine, key), theirs: dig(theirs, key) }, [...path, key]);
        return value === undefined ? [] : [[key, value]];
      }),
    );
  }
  return { value: merge(versions, []), clashes };
}
