import { clone } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { apiVersionOf, type ResourceInfo } from "../../../api/resources.ts";
import { replaceContents } from "../../../base/objects.ts";
import type { Strategy } from "../../registry/strategy.ts";
import type { AdmissionAttributes, AdmissionDeps, DynamicWrite } from "../plugin.ts";
import { type ObjectReader, readerOfKind } from "../object_reader.ts";
import { isStored } from "../../unstored_resources.ts";

/** The other versions under which a resource's objects are served. */
export function equivalentResources(needs: AdmissionDeps, info: ResourceInfo): readonly ResourceInfo[] {
  // Only resources with several versions (HPAs and custom resources) have `convertTo`.
  if (!isStored(info) || needs.strategy(info).convertTo === undefined) return [];
  return needs.catalog.resources.filter((each) =>
    each !== info && each.group === info.group && each.resource === info.resource
  );
}

/** Returns the write with its objects converted to the API version of `info`. */
export async function convertRequest(
  needs: AdmissionDeps,
  it: DynamicWrite,
  info: ResourceInfo,
): Promise<DynamicWrite> {
  if (info === it.info) return it;
  // A subresource's own kind, such as Scale, is the same in every version of its parent.
  if (it.kind !== undefined) return { ...it, info, requested: it.info };
  const convert = async (object: KubeObject | null) =>
    object === null ? null : await converted(needs.strategy(it.info), object, info);
  return { ...it, info, requested: it.info, object: await convert(it.object), old: await convert(it.old) };
}

/** Converts the object that a webhook or a policy has changed back into the version that is to be stored. */
export async function convertToStoredVersion(
  needs: AdmissionDeps,
  it: AdmissionAttributes,
  shown: AdmissionAttributes,
): Promise<void> {
  if (it.object === null || shown.object === null || shown.object === it.object) return;
  const convertedBack = await converted(needs.strategy(shown.info), shown.object, it.info);
  const strategy = readerOf(needs, it);
  const { object } = strategy.codec.decodeValue(convertedBack, "Ignore");
  replaceContents(it.object, object);
  strategy.setDefaults(it.object);
}

async function converted(strategy: Strategy, object: KubeObject, to: ResourceInfo): Promise<KubeObject> {
  return await strategy.convertTo?.(clone(object), apiVersionOf(to)) ?? object;
}

/** Returns what decodes the object of a write after a change. */
export function readerOf(needs: AdmissionDeps, it: AdmissionAttributes): ObjectReader {
  return it.kind === undefined ? needs.strategy(it.info) : readerOfKind(it.kind);
}
