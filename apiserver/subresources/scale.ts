import { utf8 } from "../../base/bytes.ts";
import type { ApplyDeps } from "../registry/writing.ts";
import { decodeRequest } from "../request_body.ts";
import { applyTypeOf } from "../../api/apply/mod.ts";
import { decodeValue } from "../../api/codec/mod.ts";
import { invalid as invalidField } from "../../api/field_errors.ts";
import type { CustomResourceSubresourceScale as ScalePaths } from "../../api/gen/types.ts";
import { asRecord, clone, getPath, isRecord, type Json, numberOrZero, setPath, text } from "../../api/json_value.ts";
import { formatSelector, trySelectorFromObject } from "../../api/labels.ts";
import type { KubeObject } from "../../api/meta.ts";
import { apiVersionOf, defineResource } from "../../api/resources.ts";
import { validateMeta } from "../../api/rules/meta.ts";
import { conflict, invalid, notFound } from "../../api/status.ts";
import { age } from "../../api/table/cells.ts";
import { columns, type Printer } from "../../api/table/columns.ts";
import { scaleFieldNames } from "../crd/json_path.ts";
import type { Exchange } from "../exchange.ts";
import { isApply, writeOptions } from "../write_options.ts";
import { decodeApplyConfig, mergeIntoExisting } from "../registry/apply.ts";
import type { WriteContext } from "../registry/context.ts";
import { checkNamespace } from "../registry/create.ts";
import { checkName, checkWritePreconditions, mismatchText, unmetPrecondition } from "../registry/preconditions.ts";
import { respondObject } from "../registry/output.ts";
import { readPatch } from "../registry/patch.ts";
import type { Strategy } from "../registry/strategy.ts";
import { runUpdate, type SubresourceView, type UpdateTarget } from "../registry/update.ts";
import { keyOf, readCurrent } from "../registry/write.ts";
import type { ResourceRequest } from "../request_info.ts";
import { negotiateResponse, output, writeContext } from "../resource_handler.ts";
import { parseCachedJson } from "../table/table.ts";

const scales = defineResource("autoscaling", "v1", "Scale", "scale");
const scaleType = scales.type;

const printer: Printer = {
  columns: columns("Name", "Desired#", "Available#", "Age").map((column) => ({ ...column, format: "" })),
  cells: (scale, now) => [
    text(getPath(scale, "metadata", "name")),
    numberOrZero(getPath(scale, "spec", "replicas")),
    numberOrZero(getPath(scale, "status", "replicas")),
    age(scale, now),
  ],
};

/** Handles GET, PUT and PATCH of `/scale`, which exposes spec.replicas as an autoscaling/v1 Scale. */
export async function handleScale(
  registry: ApplyDeps,
  exchange: Exchange,
  request: ResourceRequest,
): Promise<Response> {
  const options = output(registry, exchange, negotiateResponse(exchange), { printer, info: scales });
  const strategy = registry.strategy(request.info);
  const respond = (object: KubeObject) =>
    respondObject(200, scales, utf8(JSON.stringify(scaleOf(object, strategy.scale))), options);
  if (request.verb === "get") {
    const key = keyOf(strategy, request.namespace, request.name);
    const { object } = await readCurrent(registry, key, strategy.cache.resource);
    if (object === null) throw notFound(strategy.info, request.name);
    return respond(object);
  }
  const context = writeContext(exchange);
  const target: UpdateTarget = {
    strategy,
    namespace: request.namespace,
    name: request.name,
    subresource: "",
    ownedThrough: "scale",
    face: scaleViewOf(strategy),
  };
  const contentType = exchange.request.headers.get("content-type") ?? "";
  if (request.verb === "patch" && isApply(contentType)) {
    const desired = applyScale(registry, exchange, context, target);
    return respond(parseCachedJson(await runUpdate(registry, context, { ...target, applied: true }, desired)));
  }
  const requested = readRequestedScale(exchange, context, target);
  return respond(
    parseCachedJson(await runUpdate(registry, context, target, (old) => withScale(old, requested(old), target))),
  );
}

/** `reader` is the parent's strategy with a codec for Scale. */
function scaleViewOf(strategy: Strategy): SubresourceView & { readonly reader: Strategy } {
  return {
    subresource: "scale",
    kind: { group: "autoscaling", version: "v1", kind: "Scale" },
    reader: {
      ...strategy,
      applyType: applyTypeOf(scaleType),
      codec: {
        decode: (body, contentType, fieldValidation) =>
          decodeRequest<KubeObject>(body, contentType, scaleType, { fieldValidation }),
        decodeValue: (value, fieldValidation) => decodeValue<KubeObject>(value, scaleType, { fieldValidation }),
      },
      setDefaults: () => {},
    },
    show: (object) => scaleOf(object, strategy.scale) as KubeObject,
    take: (object, scale) => {
      const replicas = numberOrZero(getPath(scale, "spec", "replicas"));
      setPath(object as Json, scaleFieldNames(strategy.scale?.specReplicasPath ?? ".spec.replicas"), replicas);
    },
  };
}

/** Translates a server-side apply of a Scale into an apply of the parent's replicas field. */
function applyScale(
  registry: ApplyDeps,
  exchange: Exchange,
  context: WriteContext,
  target: UpdateTarget,
): (current: KubeObject) => KubeObject | Promise<KubeObject> {
  const { strategy } = target;
  const { force, fieldValidation } = writeOptions(exchange);
  const { warnings, body } = exchange;
  const scale = decodeApplyConfig(scaleViewOf(strategy).reader, scales, { body, force, fieldValidation, warnings });
  const { name, namespace, uid, resourceVersion } = scale.metadata ?? {};
  const metadata = { name, namespace, uid, resourceVersion };
  const config: Json = { apiVersion: apiVersionOf(strategy.info), kind: strategy.info.kind, metadata };
  const replicas = getPath(scale, "spec", "replicas");
  if (replicas !== undefined) {
    setPath(config, scaleFieldNames(strategy.scale?.specReplicasPath ?? ".spec.replicas"), replicas);
  }
  const owned = { ...target, subresource: "scale" };
  return (current) => mergeIntoExisting(registry, context, owned, current, config as KubeObject, force);
}

function readRequestedScale(
  exchange: Exchange,
  context: WriteContext,
  target: UpdateTarget,
): (current: KubeObject) => KubeObject {
  const { strategy, name, namespace } = target;
  const { codec } = scaleViewOf(strategy).reader;
  const { body, warnings, request } = exchange;
  const contentType = request.headers.get("content-type") ?? "";
  const { fieldValidation } = writeOptions(exchange);
  const validateScale = (scale: KubeObject) => {
    checkNamespace(strategy, scale, namespace);
    checkName(scale, name);
    return scale;
  };
  if (request.method === "PATCH") {
    const apply = readPatch({ body, contentType, fieldValidation, warnings }, scaleType, codec);
    return (current) => {
      const scale = validateScale(apply(scaleOf(current, strategy.scale)));
      const mismatch = unmetPrecondition({ uid: scale.metadata?.uid || undefined }, current);
      if (mismatch === undefined) return scale;
      throw conflict(
        { group: strategy.info.group, resource: `${strategy.info.resource}/scale` },
        name,
        mismatchText(mismatch),
      );
    };
  }
  const decoded = codec.decode(body, contentType, fieldValidation);
  warnings.push(...decoded.warnings);
  const scale = validateScale(decoded.object);
  return (current) => {
    checkWritePreconditions(strategy, context, { uid: scale.metadata?.uid || undefined }, current);
    return scale;
  };
}

function withScale(current: KubeObject, scale: KubeObject, { strategy, name }: UpdateTarget): KubeObject {
  const replicas = numberOrZero(getPath(scale, "spec", "replicas"));
  const problems = validateMeta(scale.metadata, {
    namespaced: strategy.info.namespaced,
    name: () => [],
    anyFinalizer: true,
  });
  if (replicas < 0) problems.push(invalidField("spec.replicas", replicas, "must be greater than or equal to 0"));
  // A custom resource's own validation covers its replicas.
  if (problems.length > 0 && strategy.scale === undefined) throw invalid(scales, name, problems);
  const { uid, resourceVersion } = scale.metadata ?? {};
  const metadata = { ...current.metadata };
  if (uid !== undefined) metadata.uid = uid;
  if (resourceVersion) metadata.resourceVersion = resourceVersion;
  const next = clone(current);
  setPath(next as Json, scaleFieldNames(strategy.scale?.specReplicasPath ?? ".spec.replicas"), replicas);
  return Object.assign(next, { metadata });
}

function scaleOf(object: KubeObject | Json, paths: ScalePaths | undefined): Json {
  if (paths !== undefined) return customScale(object, paths);
  const meta = asRecord(getPath(object, "metadata"));
  const selector = getPath(object, "spec", "selector");
  return {
    kind: "Scale",
    apiVersion: "autoscaling/v1",
    metadata: {
      name: meta["name"],
      namespace: meta["namespace"],
      uid: meta["uid"],
      resourceVersion: meta["resourceVersion"],
      creationTimestamp: meta["creationTimestamp"],
    },
    spec: specOf(getPath(object, "spec", "replicas")),
    status: {
      replicas: numberOrZero(getPath(object, "status", "replicas")),
      selector: isRecord(selector) ? selectorText(object, selector) : text(selector),
    },
  };
}

/** Builds a Scale's spec, omitting zero replicas as Go's omitempty does. */
function specOf(replicas: unknown): Json {
  return numberOrZero(replicas) === 0 ? {} : { replicas };
}

function customScale(object: KubeObject | Json, paths: ScalePaths): Json {
  const at = (path: string) => getPath(object, ...scaleFieldNames(path));
  const { name, namespace, uid, resourceVersion, creationTimestamp } = asRecord(getPath(object, "metadata"));
  const selector = paths.labelSelectorPath === undefined ? "" : text(at(paths.labelSelectorPath));
  return {
    kind: "Scale",
    apiVersion: "autoscaling/v1",
    metadata: { name, namespace, uid, resourceVersion, creationTimestamp },
    spec: specOf(at(paths.specReplicasPath)),
    status: { replicas: numberOrZero(at(paths.statusReplicasPath)), ...(selector === "" ? {} : { selector }) },
  };
}

/** Formats the pod selector as a label selector string, such as `a=b,c in (d,e)`. */
function selectorText(object: KubeObject | Json, selector: Json): string {
  // A ReplicationController's selector is a plain map of labels.
  const plain = getPath(object, "kind") === "ReplicationController";
  const parsed = trySelectorFromObject(plain ? { matchLabels: selector as Record<string, string> } : selector);
  return parsed === undefined ? "" : formatSelector(parsed);
}
