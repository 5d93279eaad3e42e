import type { Json } from "../../../api/json_value.ts";
import { bulkDocumentsMax } from "../limits.ts";
import {
  ElasticsearchError,
  expectObject,
  expectSingleEntry,
  expectString,
  illegalArgument,
  oneOf,
  parseObject,
} from "./errors.ts";
import { type Ignore, ignoreOthers } from "./options.ts";

export interface BulkOperation {
  readonly action: "create" | "index" | "update" | "delete";
  readonly index: string;
  /** The document ID, or null to have the store generate one. */
  readonly id: string | null;
  readonly source: string;
}

/** The stored document's sequence number, or the error. */
export type BulkItemResult = number | ElasticsearchError;

export const singleShardStats = { total: 1, successful: 1, failed: 0 };

/** Parses a `_bulk` body but not its documents, so an invalid one fails only its item. @throws ElasticsearchError */
export function parseBulkBody(body: string, defaultIndex: string, ignore: Ignore = () => {}): BulkOperation[] {
  if (!body.endsWith("\n")) throw illegalArgument("a bulk request must end with a newline");
  const writes: BulkOperation[] = [];
  let at = 0;
  const nextLine = () => body.slice(at, (at = body.indexOf("\n", at) + 1) - 1);
  while (at < body.length) {
    const line = nextLine();
    if (line.trim() === "") continue;
    const what = `action ${writes.length + 1}`;
    const [verb, target] = expectSingleEntry(parseObject(line, what), what);
    const action = oneOf(verb, what, ["create", "index", "update", "delete"]);
    const metadata = expectObject(target, what);
    const { _index = defaultIndex, _id = null, pipeline } = metadata;
    ignoreOthers(metadata, action, "_index _id pipeline", ignore);
    if (pipeline) throw illegalArgument("ingest pipelines are not supported");
    if (action !== "delete" && at === body.length) throw illegalArgument(`[${what}] has no document`);
    const id = _id === null ? null : expectString(_id, "_id");
    writes.push({ action, index: expectString(_index, "_index"), id, source: action === "delete" ? "" : nextLine() });
    if (writes.length > bulkDocumentsMax) {
      throw illegalArgument(`a bulk request may have ${bulkDocumentsMax} documents`);
    }
  }
  return writes;
}

/** @throws ElasticsearchError */
export function checkBulkOperation({ action, id }: BulkOperation): void {
  if (action === "update" || action === "delete") {
    throw illegalArgument(`cannot [${action}] a document: logs are append-only`);
  }
  if (id !== null && (!/^\P{C}{1,512}$/u.test(id) || sequenceNumberFromId(id) !== null)) {
    throw illegalArgument("[_id] must have 1 to 512 printable characters, and not be ~ with a number");
  }
}

/** Derives a generated ID from the sequence number, so that the ID need not be stored. */
export function idFromSequenceNumber(arrival: number): string {
  return `~${arrival}`;
}

export function sequenceNumberFromId(id: string): number | null {
  return /^~\d{1,15}$/.test(id) ? Number(id.slice(1)) : null;
}

export function bulkResponseItem({ index: _index, id }: BulkOperation, outcome: BulkItemResult): Json {
  if (outcome instanceof ElasticsearchError) {
    return { _index, _id: id, status: outcome.status, error: { type: outcome.type, reason: outcome.message } };
  }
  const _id = id ?? idFromSequenceNumber(outcome);
  return {
    _index,
    _id,
    _version: 1,
    result: "created",
    _shards: singleShardStats,
    _seq_no: outcome,
    _primary_term: 1,
    status: 201,
  };
}
