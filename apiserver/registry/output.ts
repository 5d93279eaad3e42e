import { stringifyWithBigints } from "../../api/codec/json.ts";
import { withGoNulls } from "../../api/nulls.ts";
import { invariant } from "../../base/assert.ts";
import { shortLivedPool } from "../../base/byte_pool.ts";
import { type Bytes, concatBytes, utf8 } from "../../base/bytes.ts";
import { slicesWithoutMember } from "../../base/json_peek.ts";
import { apiVersionOf, listKindOf, type ResourceInfo } from "../../api/resources.ts";
import type { ApiError } from "../../api/status.ts";
import type { Clock } from "../../platform/mod.ts";
import { encodeMsgpack, encodeYaml } from "../../api/codec/mod.ts";
import { asRecord, type Json, text } from "../../api/json_value.ts";
import type { Encoding, NegotiatedFormat } from "../negotiate.ts";
import { encodeEnvelope, encodeListMessage, encodeProtobuf, encodeRaw, encodeWatchFrame } from "../protobuf/encode.ts";
import { typeOfKind } from "../protobuf/types.ts";
import { BackwardWriter } from "../../base/protobuf_writer.ts";
import { respondBytes, respondParts } from "../respond.ts";
import type { Printer } from "../../api/table/columns.ts";
import {
  type IncludeObject,
  parseCachedJson,
  partialMetadata,
  table,
  type TableOptions,
  tableRow,
} from "../table/table.ts";
import { type CachedObject, type ChangeType, jsonFrame } from "../watchcache/cached.ts";
import { storedJsonPrefix } from "../watchcache/splice.ts";
import type { Page } from "./list.ts";
import type { WatchFormat } from "./watch.ts";
import type { Features } from "../../api/versions/mod.ts";

export interface OutputOptions {
  readonly negotiated: NegotiatedFormat;
  readonly include: IncludeObject;
  readonly printer: Printer;
  readonly clock: Clock;
  /** Whether list items include their kind and apiVersion. */
  readonly typedItems: boolean;
  readonly features?: Features | undefined;
}

function tableOptions(options: OutputOptions): TableOptions {
  return {
    printer: options.printer,
    apiVersion: `meta.k8s.io/${options.negotiated.metaVersion}`,
    include: options.include,
    now: options.clock.now(),
  };
}

const managedFieldsPath = ["metadata", "managedFields"];

/** Returns the object's JSON as byte slices, without managedFields if the client asked to drop them. */
function responseParts(bytes: Bytes, { unmanaged }: NegotiatedFormat): Bytes[] {
  return unmanaged === true ? slicesWithoutMember(bytes, managedFieldsPath) : [bytes];
}

function responseBytes(bytes: Bytes, negotiated: NegotiatedFormat): Bytes {
  const parts = responseParts(bytes, negotiated);
  return parts.length === 1 ? bytes : shortLivedPool.concat(parts);
}

/** Returns an object parser that adds Go's explicit nulls for JSON and YAML, but not for binary encodings. */
function reader(
  info: ResourceInfo,
  { negotiated, features }: OutputOptions,
): (object: Pick<CachedObject, "bytes">) => Json {
  const { encoding, shape } = negotiated;
  const hasNulls = shape === "object" && (encoding === "json" || encoding === "yaml");
  return ({ bytes }) => {
    const object = parseCachedJson({ bytes: responseBytes(bytes, negotiated) });
    return hasNulls ? withGoNulls(object, info.type, features) : object;
  };
}

/** Builds the response for one object. Plain JSON is sent without re-encoding. */
export function respondObject(code: number, info: ResourceInfo, whole: Bytes, options: OutputOptions): Response {
  const { negotiated } = options;
  const bytes = responseBytes(whole, negotiated);
  if (negotiated.shape === "object" && negotiated.encoding === "json" && !negotiated.pretty) {
    return respondBytes(code, negotiated.contentType, bytes);
  }
  const object = reader(info, options)({ bytes });
  if (negotiated.shape === "object" && negotiated.encoding === "protobuf") {
    return respondBytes(code, negotiated.contentType, encodeProtobuf(object, info.type));
  }
  switch (negotiated.shape) {
    case "object":
      return respondValue(code, object, negotiated);
    case "table": {
      const { resourceVersion } = asRecord(object["metadata"]);
      return respondValue(code, table([object], { resourceVersion }, tableOptions(options)), negotiated);
    }
    case "partial":
      return respondValue(code, partialMetadata(object, `meta.k8s.io/${negotiated.metaVersion}`), negotiated);
  }
}

export function respondValue(code: number, value: unknown, negotiated: NegotiatedFormat): Response {
  return respondBytes(code, negotiated.contentType, encodeValue(value, negotiated));
}

function encodeValue(value: unknown, negotiated: NegotiatedFormat): Bytes {
  switch (negotiated.encoding) {
    case "json":
      return utf8(`${stringifyWithBigints(value, negotiated.pretty ? 2 : undefined)}\n`);
    case "yaml":
      return utf8(encodeYaml(value));
    case "msgpack":
      return encodeMsgpack(value);
    case "protobuf":
      return protobufOf(value);
  }
}

function protobufOf(value: unknown): Bytes {
  const object = asRecord(value);
  const kind = text(object["kind"]);
  const apiVersion = text(object["apiVersion"]);
  if (kind === "PartialObjectMetadata") return encodeEnvelope(apiVersion, kind, partialMessage(object));
  const type = typeOfKind(apiVersion, kind);
  invariant(type !== undefined, `${apiVersion} ${kind} has a protobuf form`);
  return encodeProtobuf(object, type);
}

const objectMeta = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta";

/** Encodes a PartialObjectMetadata message, whose field 1 is the metadata. */
function partialMessage(object: Json): Bytes {
  const writer = new BackwardWriter();
  writer.bytesField(1, encodeRaw(asRecord(object["metadata"]), objectMeta));
  return writer.finish();
}

/** Builds a list response. For plain JSON, the cached bytes of the objects are concatenated. */
export function respondList(info: ResourceInfo, page: Page, options: OutputOptions): Response {
  const { negotiated } = options;
  const read = reader(info, options);
  const meta: Json = {
    resourceVersion: String(page.revision),
    ...(page.continueToken === "" ? {} : { continue: page.continueToken }),
    ...(page.remaining === undefined ? {} : { remainingItemCount: page.remaining }),
  };
  const metaVersion = `meta.k8s.io/${negotiated.metaVersion}`;
  if (negotiated.shape === "table") {
    const rows = page.objects.map(read);
    return respondValue(200, table(rows, meta, tableOptions(options)), negotiated);
  }
  if (negotiated.shape === "partial") {
    const objects = page.objects.map((object) => partialMetadata(read(object), metaVersion));
    if (negotiated.encoding === "protobuf") {
      const message = encodeListMessage(meta, objects.map(partialMessage));
      return respondBytes(
        200,
        negotiated.contentType,
        encodeEnvelope(metaVersion, "PartialObjectMetadataList", message),
      );
    }
    const list = {
      kind: "PartialObjectMetadataList",
      apiVersion: metaVersion,
      metadata: meta,
      items: objects.length === 0 ? null : objects,
    };
    return respondValue(200, list, negotiated);
  }
  const head = { kind: listKindOf(info), apiVersion: apiVersionOf(info), metadata: meta };
  if (negotiated.encoding === "protobuf") {
    const message = encodeListMessage(meta, page.objects.map((object) => encodeRaw(read(object), info.type)));
    return respondBytes(200, negotiated.contentType, encodeEnvelope(head.apiVersion, head.kind, message));
  }
  if (negotiated.encoding !== "json" || negotiated.pretty) {
    const items = page.objects.map(read);
    return respondValue(200, { ...head, items: options.typedItems ? items : items.map(withoutTypeMeta) }, negotiated);
  }
  return respondParts(
    200,
    negotiated.contentType,
    jsonList(head, page.objects, negotiated, options.typedItems ? 0 : typeLength(info)),
  );
}

function withoutTypeMeta({ kind: _kind, apiVersion: _apiVersion, ...rest }: Json): Json {
  return rest;
}

/** Returns the length of the text that precedes the metadata in every cached object. */
function typeLength(info: ResourceInfo): number {
  return storedJsonPrefix(info).length - '"metadata":{'.length;
}

const openers = [utf8("{"), utf8(",{")] as const;
const listEnd = utf8("]}\n");

/** @param skipped the number of leading bytes (kind and apiVersion) to omit from each object */
function jsonList(
  head: Json,
  objects: readonly CachedObject[],
  negotiated: NegotiatedFormat,
  skipped: number,
): Bytes[] {
  const parts: Bytes[] = [utf8(`${JSON.stringify(head).slice(0, -1)},"items":[`)];
  for (const [index, object] of objects.entries()) {
    const [first = object.bytes, ...rest] = responseParts(object.bytes, negotiated);
    parts.push(openers[index === 0 ? 0 : 1], first.subarray(Math.max(1, skipped)), ...rest);
  }
  parts.push(listEnd);
  return parts;
}

/** Returns a watch's event encoder. Frames of full objects are shared between watchers; others are not. */
export function watchFormat(info: ResourceInfo, options: OutputOptions): WatchFormat {
  const { negotiated } = options;
  const read = reader(info, options);
  const line = frameOf[negotiated.encoding];
  const bookmarkObject = (revision: number, initialEnd: boolean): Json => ({
    kind: info.kind,
    apiVersion: apiVersionOf(info),
    metadata: {
      resourceVersion: String(revision),
      creationTimestamp: null,
      ...(initialEnd ? { annotations: { "k8s.io/initial-events-end": "true" } } : {}),
    },
  });
  const error = (failure: ApiError) => line("ERROR", failure.status);
  if (negotiated.shape === "object") {
    return {
      encode: negotiated.encoding === "json"
        ? (type, { bytes }) => jsonFrame(type, ...responseParts(bytes, negotiated))
        : (type, object) => line(type, read(object)),
      sharedAs: negotiated.unmanaged === true ? `${negotiated.encoding} unmanaged` : negotiated.encoding,
      bookmark: (revision, initialEnd) => line("BOOKMARK", bookmarkObject(revision, initialEnd)),
      error,
    };
  }
  const shape = negotiated.shape === "table" ? tableShape(options) : partialShape(negotiated.metaVersion);
  return {
    encode: (type, object) => line(type, shape(read(object))),
    sharedAs: undefined,
    bookmark: (revision, initialEnd) => line("BOOKMARK", shape(bookmarkObject(revision, initialEnd), true)),
    error,
  };
}

type Reshape = (object: Json, bookmark?: boolean) => unknown;

function tableShape(options: OutputOptions): Reshape {
  let first = true;
  return (object, bookmark = false) => {
    const now = tableOptions(options);
    const { resourceVersion } = asRecord(object["metadata"]);
    const whole = table([], { resourceVersion }, now);
    // A bookmark's row carries the annotation that ends the initial events.
    const rows = bookmark ? [{ cells: [], object: partialMetadata(object, now.apiVersion) }] : [tableRow(object, now)];
    const { columnDefinitions, ...later } = whole;
    const columns = first ? { columnDefinitions } : {};
    first = false;
    return { ...later, ...columns, rows };
  };
}

function partialShape(metaVersion: string): Reshape {
  return (object) => partialMetadata(object, `meta.k8s.io/${metaVersion}`);
}

type FrameType = ChangeType | "BOOKMARK" | "ERROR";

const frameOf: Readonly<Record<Encoding, (type: FrameType, object: unknown) => Bytes>> = {
  json: jsonLine,
  // Unreachable: YAML is never negotiated for a watch.
  yaml: jsonLine,
  msgpack: msgpackFrame,
  protobuf: (type, object) => encodeWatchFrame(type, protobufOf(object)),
};

function jsonLine(type: FrameType, object: unknown): Bytes {
  return utf8(`${stringifyWithBigints({ type, object })}\n`);
}

function msgpackFrame(type: FrameType, object: unknown): Bytes {
  const body = encodeMsgpack({ type, object });
  const length = new Uint8Array(4);
  new DataView(length.buffer).setUint32(0, body.length);
  return concatBytes([length, body]);
}
