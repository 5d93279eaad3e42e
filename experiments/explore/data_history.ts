/** Follows claims and passwords through one run, because a replaced one looks like the original in a comparison of two runs. */
import { asRecord, getPath, items, type Json, text } from "../../api/json_value.ts";

/** `-----BEGIN` in base64. Correct operators issue certificates again, and nothing is lost by that. */
const pemPrefix = "LS0tLS1CRUdJT";

export class DataHistory {
  /** The value that each field of each object had at the end of the step in which it appeared. */
  #originals = new Map<string, unknown>();
  /** The Secrets that exist before the first step. An operator may write its own anew at each start. */
  #initialSecrets: ReadonlySet<string> | undefined;

  /** Notes the objects at the end of the operator's start, and then at the end of each step. */
  endStep(objects: readonly Json[]): void {
    const skipped = this.#initialSecrets ??= new Set(objects.filter(({ kind }) => kind === "Secret").map(nameOf));
    const data = objects.filter((object) => !skipped.has(nameOf(object))).flatMap(dataOf);
    this.#originals = new Map(data.map(({ key, value }) => [key, this.#originals.get(key) ?? value]));
  }

  /** Returns the paths of the fields that still have their original value from an earlier step. */
  keptFields(object: Json): string[] {
    return dataOf(object).filter(({ key, value }) => this.#originals.get(key) === value).map(({ field }) => field);
  }
}

function nameOf({ kind, metadata }: Json): string {
  return `${kind} ${getPath(metadata, "namespace")}/${getPath(metadata, "name")}`;
}

function dataOf(object: Json): { key: string; field: string; value: unknown }[] {
  const entry = (field: string, value: unknown) => ({ key: `${nameOf(object)} ${field}`, field, value });
  if (object.apiVersion !== "v1") return [];
  if (object.kind === "Secret") {
    return Object.entries(asRecord(object.data)).filter(([, value]) => !text(value).startsWith(pemPrefix))
      .map(([name, value]) => entry(`data.${name}`, value));
  }
  const { uid, ownerReferences } = asRecord(object.metadata);
  const isEphemeral = items(ownerReferences).some((owner) => getPath(owner, "kind") === "Pod");
  return object.kind === "PersistentVolumeClaim" && !isEphemeral ? [entry("metadata.uid", uid)] : [];
}
