import { limits } from "./limits.ts";

export interface MediaClause {
  /** Lower case, e.g. `application/json`. */
  readonly type: string;
  readonly parameters: ReadonlyMap<string, string>;
  readonly q: number;
}

/** Parses an Accept header. Clauses are sorted by q value, then non-wildcards first, then header order. */
export function parseAccept(header: string): MediaClause[] {
  const clauses: MediaClause[] = [];
  for (const part of header.split(",").slice(0, 32)) {
    const [type = "", ...rest] = part.split(";");
    const parameters = new Map<string, string>();
    let q = 1;
    for (const item of rest) {
      const equals = item.indexOf("=");
      if (equals < 0) continue;
      const name = item.slice(0, equals).trim().toLowerCase();
      const value = item.slice(equals + 1).trim().replace(/^"(.*)"$/, "$1");
      if (name === "q") q = Number(value);
      else parameters.set(name, value);
    }
    if (type.trim() !== "") clauses.push({ type: type.trim().toLowerCase(), parameters, q });
  }
  return clauses.sort((a, b) => b.q - a.q || Number(a.type.endsWith("*")) - Number(b.type.endsWith("*")));
}

export type Encoding = "json" | "yaml" | "msgpack" | "protobuf";
/** The form that the object is converted to before it is encoded. */
export type ResponseShape = "object" | "table" | "partial";

export interface NegotiatedFormat {
  readonly encoding: Encoding;
  readonly shape: ResponseShape;
  /** `v1` or `v1beta1` of meta.k8s.io, for tables and partial objects. */
  readonly metaVersion: string;
  /** Whether PartialObjectMetadataList was requested, rather than a single partial object. */
  readonly asList?: boolean;
  readonly contentType: string;
  readonly pretty: boolean;
  /** Whether the client asked to omit managedFields (KEP-5958). */
  readonly unmanaged?: boolean;
}

export const acceptedTypes = ["application/json", "application/yaml", "application/vnd.kubernetes.protobuf"] as const;

const encodings: Readonly<Record<string, Encoding>> = {
  "application/json": "json",
  "application/yaml": "yaml",
  "application/vnd.msgpack": "msgpack",
  "application/vnd.kubernetes.protobuf": "protobuf",
  "*/*": "json",
  "application/*": "json",
};

/**
 * Picks the first Accept clause that can be served. Returns null if the response should be 406.
 * @param request.shapes false if there is no Table or partial form, as for Scale or TokenRequest
 * @param request.protobuf false for kinds that have no protobuf form
 */
export function negotiate(
  accept: string | null,
  request: { watch: boolean; shapes: boolean; pretty: boolean; protobuf?: boolean },
): NegotiatedFormat | null {
  for (const clause of clausesOf(accept ?? "")) {
    const encoding = Object.hasOwn(encodings, clause.type) ? encodings[clause.type] : undefined;
    if (encoding === undefined || (request.watch && encoding === "yaml")) continue;
    if (encoding === "protobuf" && request.protobuf === false) continue;
    const shape = shapeOf(clause);
    if (shape === null || (shape.shape !== "object" && !request.shapes)) continue;
    // A Table has no protobuf encoding, because its cells are arbitrary JSON values.
    if (shape.shape === "table" && encoding === "protobuf") continue;
    if (clause.parameters.has("stream") && clause.parameters.get("stream") !== "watch") continue;
    const dropsManagedFields = clause.parameters.get("drop") === "metadata.managedFields";
    return {
      encoding,
      ...shape,
      contentType: contentType(encoding, request.watch),
      pretty: request.pretty,
      unmanaged: dropsManagedFields,
    };
  }
  return null;
}

/** Returns whether any clause has a supported media type, ignoring parameters, as upstream's router checks. */
export function acceptsServedMediaType(accept: string | null): boolean {
  return clausesOf(accept ?? "").some(({ type }) => type !== "application/*" && Object.hasOwn(encodings, type));
}

/** Caches parsed Accept headers. A cluster's clients use only a few distinct ones. */
const clauseCache = new Map<string, readonly MediaClause[]>();

function clausesOf(accept: string): readonly MediaClause[] {
  let clauses = clauseCache.get(accept);
  if (clauses !== undefined) return clauses;
  clauses = parseAccept(accept.trim() === "" ? "application/json" : accept);
  if (clauseCache.size >= limits.knownAcceptHeaders) clauseCache.clear();
  clauseCache.set(accept, clauses);
  return clauses;
}

function shapeOf(clause: MediaClause): Pick<NegotiatedFormat, "shape" | "metaVersion" | "asList"> | null {
  const as = clause.parameters.get("as");
  if (clause.parameters.has("sv")) return null;
  if (as === undefined && !clause.parameters.has("g") && !clause.parameters.has("v")) {
    return { shape: "object", metaVersion: "" };
  }
  const version = clause.parameters.get("v") ?? "";
  if (clause.parameters.get("g") !== "meta.k8s.io" || (version !== "v1" && version !== "v1beta1")) return null;
  if (as === "Table") return { shape: "table", metaVersion: version };
  if (as === "PartialObjectMetadata" || as === "PartialObjectMetadataList") {
    return { shape: "partial", metaVersion: version, asList: as.endsWith("List") };
  }
  return null;
}

function contentType(encoding: Encoding, watch: boolean): string {
  switch (encoding) {
    case "json":
      return "application/json";
    case "yaml":
      return "application/yaml";
    case "msgpack":
      return watch ? "application/vnd.msgpack;stream=watch" : "application/vnd.msgpack";
    case "protobuf":
      return watch ? "application/vnd.kubernetes.protobuf;stream=watch" : "application/vnd.kubernetes.protobuf";
  }
}
