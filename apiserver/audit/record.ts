import { parseWithBigints } from "../../api/codec/json.ts";
import { formatMicroTime } from "../../api/time.ts";
import { parseYaml } from "../../api/codec/mod.ts";
import { decodeMsgpack } from "../../api/codec/msgpack.ts";
import { apiVersionOf, type ResourceInfo } from "../../api/resources.ts";
import type { Status } from "../../api/status.ts";
import { fromUtf8 } from "../../base/bytes.ts";
import { userInfo } from "../authn/user.ts";
import { getPath, isRecord, type Json, text } from "../../api/json_value.ts";
import type { AuditRecord, Exchange } from "../exchange.ts";
import { decodeProtobuf } from "../protobuf/decode.ts";
import type { AuditDecision, Stage } from "./policy.ts";

export interface AuditedResponse {
  readonly status: Json;
  readonly responseObject?: unknown;
}

/** An audit.k8s.io/v1 Event. @param now milliseconds since 1970 */
export function buildAuditEvent(
  audited: AuditRecord,
  stage: Stage,
  now: number,
  outcome: AuditedResponse | null,
): Json {
  const { verdict, exchange, user, impersonated, annotations } = audited;
  const { request, url, info } = exchange;
  const agent = request.headers.get("user-agent") ?? "";
  const requestObject = stage === "RequestReceived" ? undefined : requestObjectOf(audited);
  const withBodies = info.kind === "resource";
  const requestBody = withBodies && verdict.level !== "Metadata" ? requestObject : undefined;
  const responseBody = withBodies && verdict.level === "RequestResponse" ? outcome?.responseObject : undefined;
  return {
    kind: "Event",
    apiVersion: "audit.k8s.io/v1",
    level: verdict.level,
    auditID: exchange.auditId,
    stage,
    requestURI: url.pathname + url.search,
    verb: info.kind === "resource" ? info.verb : info.method.toLowerCase(),
    user: user === null ? {} : userInfo(user),
    ...(impersonated === undefined ? {} : { impersonatedUser: userInfo(impersonated) }),
    sourceIPs: sourceIpsOf(exchange),
    ...(agent === "" ? {} : { userAgent: agent }),
    ...(info.kind === "resource" ? { objectRef: referenceOf(info, requestObject) } : {}),
    ...(outcome === null ? {} : { responseStatus: outcome.status }),
    ...(requestBody === undefined ? {} : { requestObject: trimmed(requestBody, verdict) }),
    ...(responseBody === undefined ? {} : { responseObject: trimmed(responseBody, verdict) }),
    requestReceivedTimestamp: formatMicroTime(audited.receivedAt),
    stageTimestamp: formatMicroTime(now),
    ...(Object.keys(annotations).length === 0 ? {} : { annotations: { ...annotations } }),
  };
}

/** Returns the source IPs. All but the last come from request headers and can be spoofed. */
function sourceIpsOf({ request, context }: Exchange): string[] {
  const forwarded = (request.headers.get("x-forwarded-for") ?? "").split(",").map((it) => it.trim()).filter(Boolean);
  const realIp = request.headers.get("x-real-ip") ?? "";
  const all = [...forwarded, ...(realIp === "" || forwarded.includes(realIp) ? [] : [realIp])];
  return all.at(-1) === context.remoteAddress ? all : [...all, context.remoteAddress];
}

function referenceOf(info: Extract<Exchange["info"], { kind: "resource" }>, object: unknown): Json {
  const meta = getPath(object, "metadata");
  const apiVersion = apiVersionOf(info.info);
  const name = info.name !== "" ? info.name : info.verb === "create" ? text(getPath(meta, "name")) : "";
  const fields: Json = {
    resource: info.info.resource,
    namespace: info.namespace,
    name,
    uid: text(getPath(meta, "uid")),
    apiGroup: info.info.group,
    apiVersion: apiVersion.slice(apiVersion.indexOf("/") + 1),
    resourceVersion: text(getPath(meta, "resourceVersion")),
    subresource: info.subresource,
  };
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== ""));
}

function requestObjectOf({ body, exchange }: AuditRecord): unknown {
  if (body === undefined || body.length === 0 || exchange.info.kind !== "resource") return undefined;
  return decodeBodyForAudit(body, exchange.request.headers.get("content-type") ?? "", exchange.info.info);
}

/** Decodes a body for the audit log. Invalid ones and protobuf of another kind, such as a list, give undefined. */
export function decodeBodyForAudit(bytes: Uint8Array, contentType: string, { type, kind }: ResourceInfo): unknown {
  const media = contentType.split(";", 1)[0]?.trim().toLowerCase() ?? "";
  try {
    if (media.endsWith("yaml")) return parseYaml(fromUtf8(bytes)).value;
    if (media.endsWith("msgpack")) return decodeMsgpack(bytes);
    if (!media.endsWith("protobuf")) return parseWithBigints(fromUtf8(bytes));
    const decoded = decodeProtobuf(bytes, type);
    return (decoded["kind"] ?? kind) === kind ? decoded : undefined;
  } catch {
    return undefined;
  }
}

function trimmed(object: unknown, { omitManagedFields }: AuditDecision): unknown {
  if (!omitManagedFields || !isRecord(object)) return object;
  const list = object["items"];
  const all = Array.isArray(list) ? { items: list.map(withoutManagedFields) } : {};
  return { ...withoutManagedFields(object) as Json, ...all };
}

function withoutManagedFields(object: unknown): unknown {
  if (!isRecord(object) || !isRecord(object["metadata"])) return object;
  const { managedFields: _managed, ...metadata } = object["metadata"];
  return { ...object, metadata };
}

export function failureStatus({ message, reason, code }: Status): Json {
  return { metadata: {}, status: "Failure", message, ...(reason === undefined ? {} : { reason }), code };
}
