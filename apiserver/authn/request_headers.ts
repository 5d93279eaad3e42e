import { forbidden } from "../../api/status.ts";
import { percentDecoded } from "../../base/percent_encoding.ts";
import { hasHeaderWithPrefix, type HeaderLine, headerLines } from "../../platform/header_lines.ts";
import type { Exchange } from "../exchange.ts";
import { decodeUtf8Header } from "./header_text.ts";
import { type User, withAuthenticatedGroup } from "./user.ts";

const prefix = "x-remote-";
const extraPrefix = "x-remote-extra-";

export const defaultProxyNames: readonly string[] = ["front-proxy-client"];

export function hasIdentityHeaders(headers: Headers): boolean {
  return hasHeaderWithPrefix(headers, prefix);
}

/**
 * Reads the user from the `X-Remote-User`, `-Uid`, `-Group` and `-Extra-` headers. Returns null if there is no user
 * name, or unless the client certificate is signed by the front proxy CA and has a common name in `names` (empty allows
 * any).
 * @throws ApiError 403 if the headers are ambiguous
 * @see kubernetes staging/src/k8s.io/apiserver/pkg/authentication/request/headerrequest
 */
export function userInHeaders({ request, context }: Exchange, names: readonly string[]): User | null {
  const proxy = context.proxyPeer ?? null;
  if (proxy === null || (names.length > 0 && !names.includes(proxy.commonName))) return null;
  if (!request.headers.has("x-remote-user")) return null;
  const lines = headerLines(request.headers);
  if (lines === null) throw ambiguous("cannot be told apart");
  const name = singleValue(lines, "x-remote-user");
  if (name === "") return null;
  const givenGroups = valuesOf(lines, "x-remote-group").filter((group) => group !== "");
  return {
    name,
    uid: singleValue(lines, "x-remote-uid"),
    groups: withAuthenticatedGroup(name, givenGroups),
    extra: extraOf(lines),
  };
}

function extraOf(lines: readonly HeaderLine[]): Record<string, string[]> {
  const extra: Record<string, string[]> = Object.create(null);
  for (const [header, value] of lines) {
    const name = header.toLowerCase();
    if (name.startsWith(extraPrefix)) (extra[percentDecoded(name.slice(extraPrefix.length))] ??= []).push(text(value));
  }
  return extra;
}

function valuesOf(lines: readonly HeaderLine[], wanted: string): string[] {
  return lines.filter(([name]) => name.toLowerCase() === wanted).map(([, value]) => text(value));
}

/** Returns a header's only value. Duplicates are rejected because one may have been injected by the client. */
function singleValue(lines: readonly HeaderLine[], wanted: string): string {
  const values = valuesOf(lines, wanted);
  if (values.length > 1) throw ambiguous(`come more than once (${wanted})`);
  return values[0] ?? "";
}

function text(value: string): string {
  const decoded = decodeUtf8Header(value);
  if (decoded === null) throw ambiguous("are not UTF-8");
  return decoded;
}

function ambiguous(why: string): Error {
  return forbidden({ group: "", resource: "" }, "", `the front proxy's headers ${why}`);
}

/** Builds the 403 for identity headers from a non-proxy. Ignoring them would act as an unintended user. */
export function untrustedHeadersError(): Error {
  const why = "X-Remote- headers are only taken from a front proxy, and this client is none";
  return forbidden({ group: "", resource: "" }, "", why);
}
