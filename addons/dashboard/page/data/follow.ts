import { parseWithBigints } from "../../../../api/codec/json.ts";
import { errorFromBody } from "../../../../api/status.ts";
import { fromUtf8 } from "../../../../base/bytes.ts";
import { lineSplitter } from "../../../../client/wire.ts";
import { api, codeOf, listen, messageOf, pause, type Query, withQuery } from "./api.ts";

export interface Source {
  readonly path: string;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
  /** Requests Table rows, as `kubectl get` does, instead of objects. */
  readonly asTable?: boolean;
  /** The store revision to list at, or null to follow the live state. */
  readonly at: number | null;
}

export interface Column {
  readonly name: string;
  readonly priority?: number;
}

export interface Sink<T> {
  /** Called when a new list starts. The sink must discard its items. */
  reset(columns: readonly Column[]): void;
  put(item: T, isGone: boolean): void;
  /** Called with "" when the sink is fully synced, or with an error message. */
  settled(error: string): void;
}

interface ListPage<T> {
  readonly kind?: string;
  readonly apiVersion?: string;
  readonly metadata?: { readonly resourceVersion?: string; readonly continue?: string };
  readonly columnDefinitions?: readonly Column[];
  readonly items?: readonly T[];
  readonly rows?: readonly T[];
}

const pageSize = 2_000;
const retryMs = 1_000;
/** Resources that cannot be watched are polled at this interval. */
const pollMs = 5_000;
const watchSeconds = 120;

export function atRevision(at: number | null): Query {
  return at === null ? {} : { resourceVersion: at, resourceVersionMatch: "Exact" };
}

/** Lists and watches until `signal` aborts or the request fails permanently. Unlike an informer, it has no cache. */
export async function listAndWatch<T>(source: Source, sink: Sink<T>, signal: AbortSignal): Promise<void> {
  const { path, at, asTable, ...selectors } = source;
  const accept = asTable ? "application/json;as=Table;v=v1;g=meta.k8s.io,application/json" : "application/json";
  let version = "";

  async function list(): Promise<void> {
    let part: ListPage<T> | undefined;
    do {
      const from = part === undefined ? atRevision(at) : { continue: part.metadata?.continue };
      const next = await api<ListPage<T>>(withQuery(path, { ...selectors, ...from, limit: pageSize }), {
        accept,
        signal,
      });
      if (part === undefined) sink.reset(next.columnDefinitions ?? []);
      part = next;
      // List items lack the apiVersion and kind that watch events carry.
      const type = { apiVersion: part.apiVersion, kind: part.kind?.replace(/List$/, "") };
      for (const item of part.rows ?? part.items?.map((each) => ({ ...type, ...each })) ?? []) sink.put(item, false);
    } while (part.metadata?.continue);
    version = part.metadata?.resourceVersion ?? "";
  }

  function watch(): Promise<void> {
    const lines = lineSplitter();
    const query = { watch: true, resourceVersion: version, allowWatchBookmarks: true, timeoutSeconds: watchSeconds };
    return listen("stream", {
      path: withQuery(path, { ...selectors, ...query }),
      accept,
      // The client needs its own timeout because a frozen apiserver never ends the watch.
      signal: AbortSignal.any([signal, AbortSignal.timeout((watchSeconds + 10) * 1000)]),
      onBytes(bytes) {
        for (const line of lines.push(bytes)) {
          const { type, object } = parseWithBigints(fromUtf8(line)) as { type: string; object: T & ListPage<T> };
          if (type === "ERROR") throw errorFromBody(500, object);
          version = object.metadata?.resourceVersion || version;
          if (type === "BOOKMARK") continue;
          for (const item of (asTable && object.rows) || [object]) sink.put(item, type === "DELETED");
        }
      },
    });
  }

  let isBroken = false;
  while (!signal.aborted) {
    try {
      if (version === "") await list();
      // Probe with a list: an idle watch does not show recovery, and a refused WebSocket gives no reason.
      else if (isBroken) await api(withQuery(path, { ...selectors, limit: 1 }), { signal });
      isBroken = false;
      sink.settled("");
      if (at !== null) return;
      await (version === "" ? pause(pollMs) : watch());
    } catch (error) {
      if (signal.aborted) return;
      const code = codeOf(error);
      if (version !== "" && [403, 405, 410].includes(code)) {
        version = "";
        if (code !== 410) await pause(pollMs);
        continue;
      }
      if (isBroken || version === "") sink.settled(messageOf(error));
      if (version === "" && (at !== null || [400, 403, 404, 405].includes(code))) return;
      isBroken = true;
    }
    await pause(retryMs);
  }
}
