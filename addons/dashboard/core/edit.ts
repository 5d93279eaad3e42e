import { asRecord, equalJson, getPath, isRecord, type Json } from "../../../api/json_value.ts";

/** Strips the fields that the cluster updates by itself, which would otherwise make every edit conflict. */
export function withoutServerFields(object: unknown): Json {
  const { status: _status, ...rest } = asRecord(object);
  const { managedFields: _fields, resourceVersion: _version, generation: _count, ...metadata } = asRecord(
    rest.metadata,
  );
  return { ...rest, metadata };
}

/**
 * Builds an update conditional on the resourceVersion of `current`. It includes the status, which a kind without a
 * status subresource would otherwise lose.
 */
export function conditionalUpdateBody(edited: unknown, current: Json): Json {
  const { metadata, ...rest } = asRecord(edited);
  const resourceVersion = getPath(current, "metadata", "resourceVersion");
  return { status: current.status, ...rest, metadata: { ...asRecord(metadata), resourceVersion } };
}

export interface MergeInputs {
  readonly base: unknown;
  readonly mine: unknown;
  readonly theirs: unknown;
}

/** Performs a three-way merge. On a conflict `mine` wins and the path is reported. Lists are atomic. */
export function threeWayMerge(versions: MergeInputs): { value: unknown; clashes: string[] } {
  const conflicts: string[] = [];
  function merge({ base, mine, theirs }: MergeInputs, path: readonly string[]): unknown {
    if (equalJson(mine, base) || equalJson(mine, theirs)) return theirs;
    if (equalJson(theirs, base)) return mine;
    if (!isRecord(mine) || !isRecord(theirs)) {
      conflicts.push(path.join("."));
      return mine;
    }
    return Object.fromEntries(
      Object.keys({ ...theirs, ...mine }).flatMap((key) => {
        const value = merge({ base: getPath(base, key), mine: getPath(mine, key), theirs: getPath(theirs, key) }, [
          ...path,
          key,
        ]);
        return value === undefined ? [] : [[key, value]];
      }),
    );
  }
  return { value: merge(versions, []), clashes: conflicts };
}
