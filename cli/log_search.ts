import { logsPath } from "../addons/logging/mod.ts";
import { asRecord, getPath, items, type Json, numberOrZero, text } from "../api/json_value.ts";
import { utf8 } from "../base/bytes.ts";
import type { Transport } from "../client/mod.ts";
import { adminTransport, cliPlatform } from "../cluster/host/access/mod.ts";
import { CliError, exitCode, notReadyError, usageError } from "../cluster/system/mod.ts";
import type { ClusterSpec } from "../cluster/model/mod.ts";
import { adminApiClient } from "./addons.ts";
import { print, printNote } from "./output.ts";
import { escapeForTerminal } from "../base/printable.ts";

export interface LogSearch {
  readonly query: string;
  readonly since: number | undefined;
  readonly tail: number;
  readonly follow: boolean;
  readonly output: "text" | "json";
}

/** A page of this many lines fits in one response even if all have the maximum length. */
const pageSize = 400;
/** The range of sequence numbers searched per request, so that catching up does not sort the whole backlog. */
const followWindow = 4_000;
const pollMs = 250;

/** Implements `cluster logs --query`: prints the newest matching lines, oldest first. */
export async function searchLogs(spec: ClusterSpec, options: LogSearch): Promise<void> {
  await adminApiClient(spec);
  const platform = cliPlatform();
  const transport = adminTransport(spec, platform);
  const filter = [
    { query_string: { query: options.query.trim() || "*", default_operator: "and" } },
    { range: { "@timestamp": { gte: options.since === undefined ? null : platform.clock.now() - options.since } } },
  ];
  const matching = (arrivals: Json, rest: Json) =>
    search(transport, { query: { bool: { filter: [...filter, { range: { _seq_no: arrivals } }] } }, ...rest });
  const show = (hit: unknown) => print(lineOf(asRecord(getPath(hit, "_source")), options.output));

  let { last } = await matching({}, { size: 0 });
  const newest: unknown[] = [];
  while (newest.length < options.tail) {
    const size = Math.min(pageSize, options.tail - newest.length);
    const sort = [{ "@timestamp": "desc" }, { _seq_no: "desc" }];
    const { hits } = await matching({ lte: last }, { size, sort, search_after: getPath(newest.at(-1), "sort") });
    newest.push(...hits);
    if (hits.length < size) break;
  }
  newest.reverse().forEach(show);
  if (newest.length === 0 && !options.follow) printNote("No lines match");

  // Follow by sequence number rather than timestamp, because a recovered collector delivers old lines.
  for (let isUnavailable = false; options.follow;) {
    try {
      const until = last + followWindow;
      const found = await matching({ gt: last, lte: until }, { size: pageSize, sort: "_seq_no" });
      found.hits.forEach(show);
      last = found.hits.length < pageSize
        ? Math.min(until, found.last)
        : numberOrZero(items(getPath(found.hits.at(-1), "sort"))[0]);
      isUnavailable = false;
      if (last < found.last) continue;
    } catch (error) {
      if (!(error instanceof LogStoreUnavailableError)) throw error;
      if (!isUnavailable) printNote("The log store does not respond: waiting for it");
      isUnavailable = true;
    }
    await platform.timers.sleep(pollMs);
  }
}

class LogStoreUnavailableError extends CliError {
  constructor(why: string) {
    super(exitCode.notReady, `The log store does not respond: ${why}`, { hint: "deno task cluster addons list" });
  }
}

/** Runs one search. Returns the hits and the sequence number of the newest line in the log store. */
async function search(transport: Transport, request: Json): Promise<{ hits: readonly unknown[]; last: number }> {
  const body = utf8(JSON.stringify({ ...request, track_total_hits: false }));
  const init = { method: "POST", headers: { "content-type": "application/json" }, body };
  const [status, responseText] = await transport(`${logsPath}/_search`, init)
    .then(async (response) => [response.status, await response.text()] as const)
    .catch((error) => [503, String(error)] as const);
  if (status === 404) {
    throw notReadyError("This cluster does not store pod logs", { hint: "deno task cluster addons enable logging" });
  }
  if (status !== 200 && status !== 400) throw new LogStoreUnavailableError(responseText.trim().slice(0, 200));
  const answer: unknown = JSON.parse(responseText);
  if (status === 400) {
    throw usageError(text(getPath(answer, "error", "reason")), {
      hint: `for example: --query 'ns:web AND level:error AND "timed out"'`,
    });
  }
  if (getPath(answer, "timed_out") === true) {
    printNote("The search took too long, so lines may be missing: narrow it with --since");
  }
  return { hits: items(getPath(answer, "hits", "hits")), last: numberOrZero(getPath(answer, "max_seq_no")) };
}

function lineOf(source: Json, output: LogSearch["output"]): string {
  if (output === "json") return escapeForTerminal(JSON.stringify(source));
  const { "@timestamp": time, kubernetes, tag, ...rest } = source;
  const names = ["namespace_name", "pod_name", "container_name"].map((key) => text(getPath(kubernetes, key)));
  const message = [rest.message, rest.log].find((each) => typeof each === "string") ?? JSON.stringify(rest);
  const when = text(time).replace(/(\.\d{3})\d+/, "$1");
  return escapeForTerminal(`${when || "-"} ${names.filter(Boolean).join("/") || text(tag) || "-"} ${message}`);
}
