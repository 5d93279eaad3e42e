import type { Json } from "../../../api/json_value.ts";
import { type BulkOperation, bulkResponseItem, parseBulkBody } from "../core/bulk.ts";
import { ElasticsearchError, expectString, illegalArgument, parseObject, toArray } from "../core/errors.ts";
import { ignoreOthers, urlParameters } from "../core/options.ts";
import { multiSearchQueriesMax } from "../limits.ts";
import { bodyOf, indicesOf, type Route, route, type RouteContext } from "./route.ts";

export const documentRoutes: readonly Route[] = [
  route("POST PUT", "/INDEX?/_bulk", "write", bulk, urlParameters.write),
  route("POST PUT", "/INDEX/_(doc|create)/NAME?", "write", writeOne, urlParameters.write),
  route("GET POST", "/INDEX?/_search", "read", search, urlParameters.search),
  route("GET POST", "/INDEX?/_msearch", "read", searchMany, urlParameters.search),
  route("GET POST", "/INDEX?/_count", "read", count, urlParameters.count),
  route("GET", "/INDEX/_doc/NAME", "read", (call) => {
    const [hit] = indicesOf(call).flatMap((index) => call.reader.get(index, call.name) ?? []);
    return hit
      ? { ...hit, found: true }
      : Response.json({ _index: call.index, _id: call.name, found: false }, { status: 404 });
  }, urlParameters.indices),
];

async function applyWrites({ store, query }: RouteContext, writes: readonly BulkOperation[]) {
  if (query.pipeline) throw illegalArgument("ingest pipelines are not supported");
  const outcomes = await store.write(writes);
  return writes.map((write) => ({
    write,
    outcome: outcomes.get(write) ?? illegalArgument("the document was not written"),
  }));
}

async function bulk(call: RouteContext): Promise<object> {
  const all = await applyWrites(call, parseBulkBody(call.body, call.index, call.ignore));
  return {
    errors: all.some(({ outcome }) => outcome instanceof ElasticsearchError),
    took: call.reader.tookMs,
    items: all.map(({ write, outcome }) => ({ [write.action]: bulkResponseItem(write, outcome) })),
  };
}

async function writeOne(call: RouteContext): Promise<Response> {
  const [one] = await applyWrites(call, [{
    action: "create",
    index: call.index,
    id: call.name || null,
    source: call.body,
  }]);
  if (typeof one?.outcome !== "number") throw one?.outcome;
  return Response.json({ ...bulkResponseItem(one.write, one.outcome), status: undefined }, { status: 201 });
}

/** Returns the search body, with URL parameters overriding its fields. */
function requestOf(call: RouteContext): Json {
  const { q, df, default_operator, sort, scroll, _source_includes: includes, _source_excludes: excludes } = call.query;
  if (scroll !== undefined) throw illegalArgument("[scroll] is not supported: page with search_after");
  const request = bodyOf(call);
  if (q !== undefined) request.query = { query_string: { query: q, default_field: df, default_operator } };
  if (sort) {
    request.sort = sort.split(",").map((each) => each.split(":")).map(([name = "", order = "asc"]) => ({
      [name]: order,
    }));
  }
  for (const key of ["from", "size", "timeout", "track_total_hits", "version", "seq_no_primary_term", "_source"]) {
    const text = call.query[key];
    if (text === "true" || text === "false") request[key] = text === "true";
    else if (text !== undefined) request[key] = key === "_source" ? text.split(",") : text;
  }
  if (includes || excludes) request._source = { includes: includes?.split(","), excludes: excludes?.split(",") };
  return request;
}

async function search(call: RouteContext): Promise<object> {
  if (call.query.rest_total_hits_as_int !== "true") {
    return await call.reader.search(indicesOf(call), requestOf(call), call.ignore);
  }
  const answer = await call.reader.search(indicesOf(call), { ...requestOf(call), track_total_hits: true }, call.ignore);
  return { ...answer, hits: { ...answer.hits, total: answer.hits.total?.value } };
}

async function count(call: RouteContext): Promise<object> {
  const request = { ...requestOf(call), size: 0, track_total_hits: true };
  const { hits, _shards, timed_out } = await call.reader.search(indicesOf(call), request, call.ignore);
  // A count response has no field to mark it as partial, so fail instead.
  if (timed_out) throw new ElasticsearchError(504, "timeout_exception", "not all lines were counted in time");
  return { count: hits.total?.value, _shards };
}

async function searchMany(call: RouteContext): Promise<object> {
  const lines = call.body.trimEnd().split("\n");
  if (lines.length % 2 !== 0) throw illegalArgument("[_msearch] takes two lines for each search: a header and a body");
  if (lines.length > 2 * multiSearchQueriesMax) {
    throw illegalArgument(`[_msearch] takes ${multiSearchQueriesMax} searches`);
  }
  const responses: object[] = [];
  while (lines.length > 0) {
    const [header, body = ""] = lines.splice(0, 2);
    const given = parseObject(header || "{}", "header");
    const { index: names = call.index, ignore_unavailable } = given;
    ignoreOthers(given, "header", "index ignore_unavailable", call.ignore);
    const index = toArray(names).map((each) => expectString(each, "index")).join(",");
    const query = { ...call.query, ...ignore_unavailable === true ? { ignore_unavailable: "true" } : {} };
    try {
      responses.push({ ...await search({ ...call, index, query, body }), status: 200 });
    } catch (error) {
      if (!(error instanceof ElasticsearchError)) throw error;
      responses.push(error.body);
    }
  }
  return { took: call.reader.tookMs, responses };
}
