import type { CustomResourceDefinitionVersion } from "../../api/gen/types.ts";
import { versionInfo } from "../../api/custom_resources.ts";
import { clone, equalJson, type Json } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { apiVersionOf, type ResourceInfo } from "../../api/resources.ts";
import { ApiError, methodNotAllowed } from "../../api/status.ts";
import type { Strategy } from "../registry/strategy.ts";
import { type StoredResource, storedResource } from "../watchcache/cached.ts";
import { type Converter, LazyConversion } from "../watchcache/conversion.ts";
import { ResourceCache } from "../watchcache/resource_cache.ts";
import { customCodec } from "./codec.ts";
import { customPrinter } from "./columns.ts";
import { dropNulls, setDefaults } from "./default.ts";
import { findFirst, tryJsonPath } from "./json_path.ts";
import { prune } from "./prune.ts";
import type { Schema } from "./schema.ts";
import type { DefinitionSource } from "./source.ts";
import { resourceValidation } from "./validate_resource.ts";
import type { Convert } from "./webhook_conversion.ts";
import { type ChangesByVersion, compareValues, ownableFields } from "../../api/apply/mod.ts";
import { compareVersions } from "../discovery/versions.ts";

export interface VersionInput {
  readonly source: DefinitionSource;
  /** The version without its schema, which is available from `source`. */
  readonly version: CustomResourceDefinitionVersion;
  /** Null for the None conversion strategy, which changes only `apiVersion`. */
  readonly convert: Convert | null;
}

export function customStrategy(parts: VersionInput): Strategy {
  const { source, version, convert } = parts;
  const info = versionInfo(source.outline, version);
  const compiled = () => source.compiled(version.name);
  const cache = new ResourceCache(storedCustom(parts, info));
  const hasStatus = info.subresources.includes("status");
  return {
    info,
    cache,
    codec: customCodec(info, () => compiled().schema),
    printer: customPrinter(version.additionalPrinterColumns),
    get applyType() {
      return compiled().applyType;
    },
    ...(source.outline.spec.versions.length === 1 ? {} : {
      convertTo: async (object: KubeObject, apiVersion: string) =>
        (await convert?.([object], apiVersion))?.[0] ?? { ...object, apiVersion },
    }),
    ...(convert === null ? {} : { changesElsewhere: (old, next) => changesElsewhere(source, convert, old, next) }),
    createsOnUpdate: false,
    updatesUnconditionally: false,
    returnsDeleted: false,
    prepare: () => source.prepare(version.name),
    setDefaults: (object) => setDefaults(object, compiled().schema),
    prepareForCreate: (object) => {
      if (source.outline.metadata?.deletionTimestamp !== undefined) throw createRefused(info);
      if (hasStatus) delete fields(object)["status"];
      object.metadata = { ...object.metadata, generation: 1 };
    },
    prepareForUpdate: (object, old) => {
      if (hasStatus) restoreField(object, old, "status");
      const same = equalJson(generationFields(object, hasStatus), generationFields(old, hasStatus));
      const generation = old.metadata?.generation ?? 0;
      object.metadata = { ...object.metadata, generation: same ? generation : generation + 1 };
    },
    prepareForStatusUpdate: (object, old) => {
      const status = fields(object)["status"];
      // Keep the new managedFields, in which an apply may have recorded the status's owner.
      const { managedFields } = object.metadata ?? {};
      for (const name of Object.keys(object)) delete fields(object)[name];
      Object.assign(object, clone(old));
      object.metadata = { ...object.metadata, ...(managedFields === undefined ? {} : { managedFields }) };
      if (status === undefined) delete fields(object)["status"];
      else fields(object)["status"] = status;
    },
    ...resourceValidation(compiled, info.namespaced, version.subresources?.scale, source.features),
    ...(info.subresources.includes("scale") ? { scale: version.subresources?.scale } : {}),
    ...warningOf(source, info, version),
  };
}

async function changesElsewhere(
  source: DefinitionSource,
  convert: Convert,
  old: KubeObject,
  next: KubeObject,
): Promise<ChangesByVersion> {
  const changes = new Map<string, ReturnType<typeof compareValues>>();
  const usedVersions = new Set(old.metadata?.managedFields?.map(({ apiVersion }) => apiVersion));
  for (const { name } of source.outline.spec.versions) {
    const apiVersion = `${source.outline.spec.group}/${name}`;
    if (apiVersion === old.apiVersion || !usedVersions.has(apiVersion)) continue;
    const [before, after] = (await convert([old, next], apiVersion)).map(ownableFields);
    changes.set(apiVersion, compareValues(before, after, source.compiled(name).applyType));
  }
  return changes;
}

function fields(object: KubeObject): Json {
  // The cast is safe because custom resources are plain JSON records.
  return object as Json;
}

function restoreField(object: KubeObject, old: KubeObject, name: string): void {
  const before = fields(old)[name];
  if (before === undefined) delete fields(object)[name];
  else fields(object)[name] = clone(before);
}

function generationFields(object: KubeObject, hasStatus: boolean): Json {
  const { metadata: _metadata, status, ...rest } = fields(object);
  return hasStatus ? rest : { ...rest, status };
}

function createRefused(info: ResourceInfo): ApiError {
  const { status } = methodNotAllowed(info, "create");
  const message = "create not allowed while custom resource definition is terminating";
  return new ApiError({ ...status, message });
}

function warningOf(
  source: DefinitionSource,
  info: ResourceInfo,
  version: CustomResourceDefinitionVersion,
): Pick<Strategy, "deprecation"> {
  if (version.deprecated !== true) return {};
  const [best] = source.outline.spec.versions.filter(({ served, deprecated }) => served && deprecated !== true)
    .map(({ name }) => name).sort(compareVersions);
  const isNewer = best !== undefined && compareVersions(best, version.name) < 0;
  const advice = isNewer ? `; use ${info.group}/${best} ${info.kind}` : "";
  const warning = version.deprecationWarning ?? `${apiVersionOf(info)} ${info.kind} is deprecated${advice}`;
  return { deprecation: { warning, removedRelease: "" } };
}

/** Describes a custom resource's storage. Keys match upstream's `/registry/GROUP/PLURAL/[NAMESPACE/]NAME`. */
function storedCustom({ source, version, convert }: VersionInput, info: ResourceInfo): StoredResource {
  const storage = source.outline.spec.versions.find((each) => each.storage) ?? version;
  const storageInfo = versionInfo(source.outline, storage);
  const selectable = (version.selectableFields ?? []).map(({ jsonPath }) => ({
    name: jsonPath.replace(/^\./, ""),
    path: tryJsonPath(jsonPath),
  }));
  const select = (object: KubeObject) =>
    Object.fromEntries(selectable.map(({ name, path }) => [name, fieldText(findFirst(path, object))]));
  const conversion = convert === null ? undefined : new LazyConversion(converterOf(source, info, storageInfo, convert));
  return storedResource(info, `/registry/${info.group}/${info.resource}/`, select, {
    info: storageInfo,
    ...(conversion === undefined ? {} : { conversion }),
    read(stored) {
      if (conversion?.isForeign(stored) === true) return stored;
      const object = fields(stored);
      const { schema } = source.compiled(version.name);
      if (conversion !== undefined) return normalizeBySchema(stored, schema);
      const { schema: storageSchema } = source.compiled(storage.name);
      normalizeBySchema(stored, storageSchema);
      // With the None strategy, only the served version's defaults and pruning need to be applied.
      if (storageSchema !== schema) {
        setDefaults(object, schema);
        prune(object, schema);
      }
      object["apiVersion"] = apiVersionOf(info);
      return stored;
    },
  });
}

/** Drops nulls, sets defaults and prunes by the version's schema, as is done to every object that is served. */
function normalizeBySchema(object: KubeObject, schema: Schema): KubeObject {
  dropNulls(object, schema);
  setDefaults(object, schema);
  prune(fields(object), schema);
  return object;
}

/** Creates a converter that calls the CRD's webhook, first defaulting each object in its own version. */
function converterOf(
  source: DefinitionSource,
  info: ResourceInfo,
  storageInfo: ResourceInfo,
  convert: Convert,
): Converter {
  const servedVersion = apiVersionOf(info);
  const schemaOf = (apiVersion: string): Schema | undefined =>
    apiVersion.startsWith(`${info.group}/`) ? source.find(apiVersion.slice(info.group.length + 1))?.schema : undefined;
  return {
    isForeign: (stored) => stored.apiVersion !== servedVersion,
    async toServed(stored) {
      for (const object of stored) {
        const own = schemaOf(object.apiVersion ?? "");
        if (own !== undefined) normalizeBySchema(object, own);
      }
      return (await convert(stored, servedVersion)).map((object) =>
        normalizeBySchema(object, source.compiled(info.version).schema)
      );
    },
    async toStored(object) {
      const storage = apiVersionOf(storageInfo);
      if (storage === servedVersion) return object;
      const [converted = object] = await convert([object], storage);
      return converted;
    },
  };
}

function fieldText(value: unknown): string {
  if (typeof value === "string") return value;
  return typeof value === "number" || typeof value === "bigint" || typeof value === "boolean" ? String(value) : "";
}
