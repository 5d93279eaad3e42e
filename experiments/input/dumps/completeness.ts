/** Keeps the gaps of a cluster in the dump that is written of it, as an annotation of the List, which kubectl ignores. */
import { asRecord, getPath, isRecord } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { usageError } from "../../../cluster/system/portable.ts";
import type { Completeness, Gap } from "../types.ts";

const annotation = "sauropod.dev/completeness";

/** Returns the List's `metadata`, or undefined if there is nothing to keep. */
export function listMetadataOf(
  { gaps = [], isListed = false, arePoliciesListed }: Completeness,
): KubeObject["metadata"] {
  return gaps.length > 0 || isListed
    ? { annotations: { [annotation]: JSON.stringify({ isListed, arePoliciesListed, gaps }) } }
    : undefined;
}

/** @throws CliError if the annotation is damaged */
export function completenessOf(list: KubeObject, file: string): Completeness & { readonly gaps: readonly Gap[] } {
  const written = getPath(list, "metadata", "annotations", annotation);
  if (written === undefined) return { gaps: [], isListed: false };
  try {
    const { gaps, isListed, arePoliciesListed } = asRecord(JSON.parse(String(written)));
    if (Array.isArray(gaps) && gaps.every(isGap)) {
      return { gaps, isListed: isListed === true, ...arePoliciesListed === true && { arePoliciesListed } };
    }
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  throw usageError(`Cannot use ${file}: the annotation ${annotation} of its list is damaged`);
}

function isGap(value: unknown): value is Gap {
  return isRecord(value) && typeof value["text"] === "string" && typeof (value["resource"] ?? "") === "string";
}
