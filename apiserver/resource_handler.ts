import type { FieldValidation } from "../api/codec/mod.ts";
import { parseFieldSelector, requiredValue } from "../api/fields.ts";
import { quote } from "../api/go_text.ts";
import type { KubeObject } from "../api/meta.ts";
import { pods } from "../api/resources.ts";
import { ApiError, badRequest, failure, notAcceptable, notFound } from "../api/status.ts";
import { type Exchange, noteDeprecation } from "./exchange.ts";
import { acceptedTypes, acceptsServedMediaType, negotiate, type NegotiatedFormat } from "./negotiate.ts";
import type { ReadDeps, WriteContext } from "./registry/context.ts";
import type { LongRunningDeps } from "./long_running.ts";
import type { ServerConfig } from "./config.ts";
import type { ApplyDeps } from "./registry/writing.ts";
import type { WatchPacers } from "./watchcache/pacer.ts";
import type { PodTimer } from "./pod_timer.ts";
import { parseBooleanParameter } from "./query.ts";
import { isApply, writeOptions } from "./write_options.ts";
import { apply } from "./registry/apply.ts";
import { create } from "./registry/create.ts";
import { deleteOptions } from "./registry/delete_options.ts";
import { remove, removeCollection } from "./registry/delete.ts";
import { list, waitForCache } from "./registry/list.ts";
import { checkRevision, parseListOptions } from "./registry/list_options.ts";
import { hasProtobuf } from "./protobuf/types.ts";
import { type OutputOptions, respondList, respondObject, watchFormat } from "./registry/output.ts";
import { patch, patchTypeOf } from "./registry/patch.ts";
import { invalidUrlNameError } from "./registry/preconditions.ts";
import { mapSelectorError, selectionOf } from "./registry/selection.ts";
import type { Strategy } from "./registry/strategy.ts";
import { update } from "./registry/update.ts";
import { startWatch } from "./registry/watch.ts";
import { keyOf } from "./registry/write.ts";
import type { ResourceRequest } from "./request_info.ts";
import { streamOverWebSocket } from "./over_web_socket.ts";
import { respondStatus } from "./respond.ts";
import { reserveLongRunningSlot } from "./long_running.ts";
import { convertedBytes } from "./watchcache/cached.ts";
import { convertAllToServed } from "./watchcache/conversion.ts";
import { preferredBatchDelayMs } from "./watchcache/pacer.ts";

export type ResourceDeps = ApplyDeps & ReadDeps & LongRunningDeps & {
  readonly config: ServerConfig;
  readonly pacers: WatchPacers;
  readonly podTimer: PodTimer;
};

/** Handles requests for objects, collections, and subresources of the same kind (such as `status`). */
export async function handleResource(
  registry: ResourceDeps,
  exchange: Exchange,
  request: ResourceRequest,
): Promise<Response> {
  const strategy = registry.strategy(request.info);
  noteDeprecation(exchange, strategy.deprecation);
  // For a PUT, a mismatch between the URL's and the body's name is reported first.
  const refusal = request.verb === "update" ? null : invalidUrlNameError(request.name);
  if (refusal !== null) throw refusal;
  switch (request.verb) {
    case "get":
      return await handleGet(registry, exchange, request, strategy);
    case "list":
      return await handleList(registry, exchange, request, strategy);
    case "watch":
      return await handleWatch(registry, exchange, request, strategy);
    case "create":
      return await handleCreate(registry, exchange, request, strategy);
    case "update":
      return await handleUpdate(registry, exchange, request, strategy);
    case "patch":
      return await handlePatch(registry, exchange, request, strategy);
    case "delete":
      return await handleDelete(registry, exchange, request, strategy);
    case "deletecollection":
      return await handleDeleteAll(registry, exchange, request, strategy);
  }
}

/** Negotiates the response's encoding and form from the Accept header. @throws ApiError 406 */
export function negotiateResponse(
  exchange: Exchange,
  options: { watch?: boolean; shapes?: boolean } = {},
): NegotiatedFormat {
  const { info } = exchange;
  const accept = exchange.request.headers.get("accept");
  const isBuiltIn = info.kind !== "resource" || hasProtobuf(info.info);
  // Upstream serves /apis/GROUP from its aggregator, which skips this router check.
  if (isBuiltIn && !acceptsServedMediaType(accept) && !/^\/apis\/[^/]+\/?$/.test(info.path)) {
    const streams = info.kind === "resource" && (info.verb === "list" || info.verb === "watch") ? streamTypes : [];
    const message = `406: Not Acceptable\n\nAvailable representations: ${[...acceptedTypes, ...streams].join(", ")}`;
    throw new ApiError(failure("NotAcceptable", message, {}));
  }
  const negotiatedFormat = negotiate(accept, {
    watch: options.watch ?? false,
    shapes: options.shapes ?? true,
    pretty: parseBooleanParameter(exchange.url.searchParams.get("pretty")),
    protobuf: isBuiltIn,
  });
  if (negotiatedFormat === null) throw notAcceptable(acceptedTypes);
  return negotiatedFormat;
}

const streamTypes = ["application/json;stream=watch", "application/vnd.kubernetes.protobuf;stream=watch"];

/** Returns the output options for a resource response. @throws ApiError 400, 406 */
export function output(
  { clock }: Pick<ApplyDeps, "clock">,
  { info, url, request }: Exchange,
  negotiated: NegotiatedFormat,
  { printer, info: resource, schemaVersion: features }: Pick<Strategy, "printer" | "info" | "schemaVersion">,
): OutputOptions {
  const include = negotiated.shape === "table" && url.searchParams.get("includeObject") || "Metadata";
  if (include !== "None" && include !== "Metadata" && include !== "Object") {
    const why = `includeObject: Invalid value: ${quote(include)}: must be 'Metadata', 'Object', 'None', or empty`;
    throw badRequest(`Unable to convert to Table as requested: ${why}`);
  }
  const verb = info.kind === "resource" ? info.verb : "get";
  const isList = verb === "list" || verb === "deletecollection";
  if (negotiated.shape === "partial" && verb !== "watch" && negotiated.asList !== isList) {
    const type = `*${resource.group.split(".")[0] || "core"}.${resource.kind}`;
    const message = isList
      ? `you requested PartialObjectMetadata, but the requested object is a list (${type}List)`
      : `you requested PartialObjectMetadataList, but the requested object is not a list (${type})`;
    throw new ApiError(failure("NotAcceptable", message));
  }
  // Upstream sets the kind only on custom resource items, but our previous release's clients need it on all.
  const typedItems = isList && (!hasProtobuf(resource) || /^sauropod-/.test(request.headers.get("user-agent") ?? ""));
  return { negotiated, include, printer, clock, typedItems, features };
}

/** Builds the WriteContext from the request's user and write options. @throws ApiError 422 */
export function writeContext(exchange: Exchange): WriteContext {
  const { dryRun, manager } = writeOptions(exchange);
  return {
    user: exchange.user,
    dryRun,
    request: exchange.info,
    warnings: exchange.warnings,
    manager,
    timing: exchange,
    progress: exchange,
    ...auditAnnotator(exchange),
  };
}

/** Returns admission's audit annotation callback. Distinct values for one key are joined with commas. */
export function auditAnnotator({ audit }: Exchange): Pick<WriteContext, "annotate"> {
  if (audit === undefined) return {};
  const { annotations } = audit;
  return {
    annotate: (key, value) => {
      const known = annotations[key];
      if (known === undefined) annotations[key] = value;
      else if (!known.split(", ").includes(value)) annotations[key] = `${known}, ${value}`;
    },
  };
}

/** @throws ApiError 422 */
export function fieldValidation(exchange: Exchange): FieldValidation {
  return writeOptions(exchange).fieldValidation;
}

function decodeBody(exchange: Exchange, { codec }: Strategy): KubeObject {
  const contentType = exchange.request.headers.get("content-type") ?? "";
  const decoded = codec.decode(exchange.body, contentType, fieldValidation(exchange));
  exchange.warnings.push(...decoded.warnings);
  return decoded.object;
}

async function handleGet(registry: ResourceDeps, exchange: Exchange, request: ResourceRequest, strategy: Strategy) {
  const negotiated = negotiateResponse(exchange);
  const { info, cache } = strategy;
  if (parseBooleanParameter(request.query.get("export"))) {
    throw badRequest("the export parameter, deprecated since v1.14, is no longer supported");
  }
  const version = request.query.get("resourceVersion") ?? "";
  if (version !== "") {
    // A resourceVersion means "not older than", so the cache can serve it once it has caught up.
    checkRevision(version);
    await waitForCache(registry.feed, Number(version));
  }
  if (version !== "" && !cache.isDetached) {
    cache.requireReadable(namespaceOf(request), request.name);
    const cached = cache.get(request.namespace, request.name);
    if (cached === undefined) throw notFound(info, request.name);
    const [served = cached] = await convertAllToServed(cache.resource, [cached]);
    return respondObject(200, request.info, served.bytes, output(registry, exchange, negotiated, strategy));
  }
  const kv = await registry.store.get(keyOf(strategy, request.namespace, request.name));
  if (kv === null) throw notFound(info, request.name);
  const bytes = await convertedBytes(cache.resource, kv.value, kv.modRevision);
  return respondObject(200, request.info, bytes, output(registry, exchange, negotiated, strategy));
}

async function handleList(registry: ResourceDeps, exchange: Exchange, request: ResourceRequest, strategy: Strategy) {
  const negotiated = negotiateResponse(exchange);
  const selection = selectionOf(strategy.cache.resource, request.query, registry.features);
  const options = parseListOptions(request.query, false, registry.features);
  const page = await list(registry, strategy.cache, namespaceOf(request), selection, options);
  const response = respondList(request.info, page, output(registry, exchange, negotiated, strategy));
  if (request.info === pods && registry.podTimer.isOn) registry.podTimer.observerFor(exchange, null).sent(page.objects);
  return response;
}

/** Returns "" for cluster-scoped resources, including Namespaces, whose path does contain a namespace. */
function namespaceOf(request: ResourceRequest): string {
  return request.info.namespaced ? request.namespace : "";
}

async function handleWatch(registry: ResourceDeps, exchange: Exchange, request: ResourceRequest, strategy: Strategy) {
  const negotiated = negotiateResponse(exchange, { watch: true });
  const query = watchQuery(request);
  const options = parseListOptions(query, true, registry.features);
  const timeoutSeconds = options.timeoutSeconds > 0 ? options.timeoutSeconds : defaultTimeoutSeconds(registry);
  const gatherMs = preferredBatchDelayMs(exchange.request.headers.get("prefer"));
  const slot = reserveLongRunningSlot(registry);
  try {
    const watcher = await startWatch(registry, {
      cache: strategy.cache,
      namespace: namespaceOf(request),
      selection: selectionOf(strategy.cache.resource, query, registry.features),
      options: { ...options, timeoutSeconds },
      format: watchFormat(request.info, output(registry, exchange, negotiated, strategy)),
      gatherMs,
      observer: request.info === pods ? registry.podTimer.observerFor(exchange, gatherMs) : undefined,
      onEnd: slot.release,
    });
    const response = new Response(watcher.body, { headers: { "content-type": negotiated.contentType } });
    return negotiated.contentType.startsWith("application/json")
      ? streamOverWebSocket(exchange, response, "lines")
      : response;
  } catch (error) {
    slot.release();
    throw error;
  }
}

/** A watch on one name is a watch on the collection with a field selector. */
function watchQuery(request: ResourceRequest): URLSearchParams {
  if (request.name === "") return request.query;
  const query = new URLSearchParams(request.query);
  const given = query.get("fieldSelector") ?? "";
  if (given === "") query.set("fieldSelector", `metadata.name=${request.name.replace(/[\\,=]/g, "\\$&")}`);
  else if (requiredValue(mapSelectorError(() => parseFieldSelector(given)), "metadata.name") !== request.name) {
    throw badRequest("fieldSelector metadata.name doesn't match requested name");
  }
  return query;
}

/** Returns a jittered timeout, so that the clients of a restarted server do not all reconnect at once. */
function defaultTimeoutSeconds(registry: ResourceDeps): number {
  const base = (registry.config.timers.watchTimeoutMs ?? 1_800_000) / 1000;
  return base * (1 + registry.random.next());
}

async function handleCreate(registry: ResourceDeps, exchange: Exchange, request: ResourceRequest, strategy: Strategy) {
  const negotiated = negotiateResponse(exchange);
  const context = writeContext(exchange);
  const object = decodeBody(exchange, strategy);
  const writeResult = await create(registry, context, strategy, namespaceOf(request), object);
  if (request.info === pods && !context.dryRun) registry.podTimer.created(object);
  return respondObject(
    writeResult.code,
    request.info,
    writeResult.bytes,
    output(registry, exchange, negotiated, strategy),
  );
}

async function handleUpdate(registry: ResourceDeps, exchange: Exchange, request: ResourceRequest, strategy: Strategy) {
  const negotiated = negotiateResponse(exchange);
  const context = writeContext(exchange);
  const object = decodeBody(exchange, strategy);
  const target = { strategy, namespace: namespaceOf(request), name: request.name, subresource: request.subresource };
  const written = await update(registry, context, target, object);
  return respondObject(written.code, request.info, written.bytes, output(registry, exchange, negotiated, strategy));
}

async function handlePatch(registry: ResourceDeps, exchange: Exchange, request: ResourceRequest, strategy: Strategy) {
  const contentType = exchange.request.headers.get("content-type") ?? "";
  patchTypeOf(contentType, request.info.type);
  const negotiated = negotiateResponse(exchange);
  const context = writeContext(exchange);
  const target = { strategy, namespace: namespaceOf(request), name: request.name, subresource: request.subresource };
  const { force, fieldValidation } = writeOptions(exchange);
  const common = { body: exchange.body, fieldValidation, warnings: exchange.warnings };
  const written = isApply(contentType)
    ? await apply(registry, context, target, { ...common, force })
    : await patch(registry, context, target, { ...common, contentType });
  return respondObject(written.code, request.info, written.bytes, output(registry, exchange, negotiated, strategy));
}

async function handleDelete(registry: ResourceDeps, exchange: Exchange, request: ResourceRequest, strategy: Strategy) {
  const negotiated = negotiateResponse(exchange);
  const contentType = exchange.request.headers.get("content-type") ?? "";
  const options = deleteOptions(exchange.body, contentType, request.query, registry.features);
  const { user, warnings } = exchange;
  const context = { user, dryRun: options.dryRun, request, warnings, progress: exchange, ...auditAnnotator(exchange) };
  const deleted = await remove(registry, context, strategy, namespaceOf(request), request.name, options);
  if (deleted.kind === "status") return respondStatus(deleted.status, negotiated.encoding);
  const code = options.cascades === true && !deleted.isGone ? 202 : 200;
  return respondObject(code, request.info, deleted.written.bytes, output(registry, exchange, negotiated, strategy));
}

async function handleDeleteAll(
  registry: ResourceDeps,
  exchange: Exchange,
  request: ResourceRequest,
  strategy: Strategy,
) {
  const negotiated = negotiateResponse(exchange);
  const contentType = exchange.request.headers.get("content-type") ?? "";
  const options = deleteOptions(exchange.body, contentType, request.query, registry.features);
  const { user, warnings } = exchange;
  const context = { user, dryRun: options.dryRun, request, warnings, progress: exchange, ...auditAnnotator(exchange) };
  const page = await removeCollection(registry, context, strategy, {
    namespace: namespaceOf(request),
    selection: selectionOf(strategy.cache.resource, request.query, registry.features),
    listOptions: parseListOptions(request.query, false, registry.features),
  }, options);
  return respondList(request.info, page, output(registry, exchange, negotiated, strategy));
}
