/** Asks the apiserver about the objects that an update may really produce, which have the fields that others have set. */
import type { KubeObject } from "../../../api/meta.ts";
import type { StatusCause } from "../../../api/status.ts";
import { editsOf } from "../../input/field_origins.ts";
import { nameOf } from "../../objects/objects.ts";
import { ownerOf } from "../helm/releases.ts";
import { type Mention, type Remark, remarkOn } from "../remark.ts";
import type { DryRun, InMemoryApiServer } from "./in_memory_apiserver.ts";
import { sendable } from "./manifest_refusals.ts";
import { explanationsOf, invalidFieldsOf } from "./refusal_text.ts";
import { withServerFields } from "./server_fields.ts";
import type { ObjectUpdate } from "./updated_objects.ts";

/** @param updates by their manifests */
export async function mergeRemarks(
  server: InMemoryApiServer,
  updates: ReadonlyMap<KubeObject, ObjectUpdate>,
): Promise<Remark[]> {
  const certain: Mention[] = [];
  const possible: Mention[] = [];
  const unproven: Mention[] = [];
  for (const [manifest, { before, merges }] of updates) {
    // Admission has added to a running pod, so `conflicts.ts` compares it by other means.
    if (manifest.kind === "Pod") continue;
    const reasons: (string | undefined)[] = [];
    for (const each of merges) {
      reasons.push(await addedRefusalOf(server, each, manifest, before));
    }
    const reason = reasons.find(Boolean);
    if (reason === undefined) continue;
    const isCertain = reasons.every(Boolean) && areEditsSureToStay(before);
    (editsOf(before) === null ? unproven : isCertain ? certain : possible).push({ object: nameOf(manifest), reason });
  }
  return [
    ...remarkOn("does not fit", "kept-field-refused", certain),
    ...remarkOn("unknown", "kept-field-perhaps-refused", possible),
    ...remarkOn("unknown", "omitted-field-perhaps-refused", unproven),
  ];
}

/**
 * Helm 3 removes an edited field that its earlier manifest had, which no dump shows. Other programs than Helm that
 * use server-side apply, such as Flux, may take over the fields of kubectl. `kubectl apply` records its manifest.
 */
function areEditsSureToStay(before: KubeObject): boolean {
  const isOfHelm = ownerOf(before) !== undefined;
  return editsOf(before)?.isApplied ? isOfHelm : !isOfHelm;
}

/** Returns the API's objections to the merged object, without those that come from the manifest or from placeholders. */
async function addedRefusalOf(
  server: InMemoryApiServer,
  merged: KubeObject,
  manifest: KubeObject,
  before: KubeObject,
): Promise<string | undefined> {
  const send = (object: KubeObject) => server.update(sendable(withServerFields(object, before)), sendable(before));
  const causes = causesOf(await send(merged));
  if (causes.length === 0) return undefined;
  const known = new Set([await send(manifest), await send(before)].flatMap(causesOf).map(textOf));
  return explanationsOf(causes.filter((each) => !known.has(textOf(each))));
}

function causesOf({ refusal }: DryRun): StatusCause[] {
  return refusal === undefined ? [] : invalidFieldsOf(refusal);
}

/** A kept item may have another index in the merged list, and a message may quote the whole merged value. */
function textOf(cause: StatusCause): string | undefined {
  return explanationsOf([cause])?.replace(/\[\d+\]/g, "[]");
}
