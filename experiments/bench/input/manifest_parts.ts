/** Reads the pods and nodes of a file of manifests, and notes what it leaves out. */
import { ValueError } from "../../../base/values/mod.ts";
import { usageError } from "../../../cluster/system/mod.ts";
import type { Input } from "../../input/mod.ts";
import { suspensionsOf } from "../../objects/workloads.ts";
import { type ManifestParts, partsOf } from "./manifests.ts";

export function readParts(file: string, { objects: read }: Input, notes: string[]): ManifestParts {
  const objects = read.map(({ object }) => object);
  try {
    const parts = partsOf(objects);
    if (parts.ignoredKinds.length > 0) notes.push(`Left out of ${file}: ${parts.ignoredKinds.join(", ")}.`);
    notes.push(...suspensionsOf(objects).map(({ object, assumed }) => `${object}: ${assumed}`), ...parts.gangNotes);
    return parts;
  } catch (cause) {
    throw cause instanceof ValueError ? usageError(`Cannot use ${file}: ${cause.message}`, { cause }) : cause;
  }
}
