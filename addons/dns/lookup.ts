import type { Platform } from "../../platform/mod.ts";
import { reverseName } from "./core/addresses.ts";
import { buildQuery, internetClass, parseType, rcodes, recordTypes } from "./core/message.ts";
import { type Name, nameText, parseName } from "./core/names.ts";
import { recordText } from "./core/record_text.ts";
import { type DnsServer, exchange, type ExchangeDeps } from "./exchange.ts";
import * as limits from "./limits.ts";

export interface LookupRequest {
  /** A domain name as a program in a pod would write it, or an IP address. */
  readonly name: string;
  /** The record type, such as `SRV`. It defaults to A for a name and PTR for an address. */
  readonly type: string | undefined;
  /** The search domains of the pod's resolv.conf. */
  readonly searches: readonly string[];
  readonly server: DnsServer;
}

export interface LookupResult {
  /** The records in dig's format. Empty if the name has none of this type. */
  readonly answers: readonly string[];
  /** The names that were queried, in order. On success the last one is the match. */
  readonly tried: readonly string[];
  readonly outcome: "found" | "noData" | "nameError" | "failed";
}

const ndots = 5;

/**
 * Resolves a name as a pod would: names with few dots try the search path first (`options ndots:5`).
 * @throws {TypeError} if the name or type is invalid
 * @throws {NetworkError} if the server does not respond
 */
export async function lookUp(
  { name, type, searches, server }: LookupRequest,
  deps: ExchangeDeps & Pick<Platform, "random">,
): Promise<LookupResult> {
  const reverse = reverseName(name);
  const queryType = type === undefined ? (reverse === null ? recordTypes.A : recordTypes.PTR) : parseType(type);
  if (queryType === null) throw new TypeError(`"${type}" is no type of records: A, AAAA, SRV, PTR, CNAME, TXT`);
  const plain = reverse ?? parseName(name);
  if (plain === null) throw new TypeError(`"${name}" is no domain name`);
  const triedNames: string[] = [];
  let hasName = false;
  let hasFailed = false;
  for (const each of reverse === null ? candidates(plain, name.endsWith("."), searches) : [plain]) {
    triedNames.push(nameText(each));
    const question = { name: each, type: queryType, class: internetClass };
    // Use TCP, because a Service does not reply to datagrams from a socket bound to the wildcard address.
    const exchangeOptions = { overTcp: true, timeoutMs: limits.forwardTimeoutMs + 500 };
    const { message } = await exchange(
      server,
      buildQuery(deps.random.int(0x10000), question, null),
      exchangeOptions,
      deps,
    );
    if (message.answers.length > 0) {
      return { answers: message.answers.map(recordText), tried: triedNames, outcome: "found" };
    }
    if (message.rcode === rcodes.noError) hasName = true;
    else if (message.rcode !== rcodes.nameError) hasFailed = true;
  }
  return { answers: [], tried: triedNames, outcome: hasName ? "noData" : hasFailed ? "failed" : "nameError" };
}

function candidates(name: Name, isAbsolute: boolean, searches: readonly string[]): Name[] {
  if (isAbsolute) return [name];
  const searched = searches.flatMap((search) => {
    const full = parseName(`${name.join(".")}.${search}`);
    return full === null ? [] : [full];
  });
  return name.length - 1 >= ndots ? [name, ...searched] : [...searched, name];
}
