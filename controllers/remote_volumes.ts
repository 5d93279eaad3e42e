/** Accesses another machine's local volumes: the kubelet's HTTP handler and the controller manager's client. */
import { errorMessage } from "../base/errors.ts";
import { asRecord, text } from "../base/json.ts";
import { abortAfter, raceTimeout } from "../platform/async/mod.ts";
import { grpcCode, GrpcError } from "../platform/grpc/mod.ts";
import type { HttpClient, Timers } from "../platform/mod.ts";
import * as limits from "./limits.ts";
import type { LocalVolumes } from "./local_volumes.ts";

/** The path takes the query `?operation=...&name=...&from=...`. Every operation is idempotent. */
const volumesPath = "/machine/volumes";

function operationsOf({ make, remove, copies }: LocalVolumes, name: string, from: string) {
  const names = { from, to: name };
  return new Map<string, (() => Promise<unknown>) | undefined>(Object.entries({
    make: () => make(name),
    remove: () => remove(name),
    save: copies && (() => copies.save(names)),
    restore: copies && (() => copies.restore(names)),
    clone: copies && (() => copies.clone(names)),
    sizeOf: copies && (() => copies.sizeOf(name)),
    discard: copies && (() => copies.discard(name)),
  }));
}

/** Serves volume operations. A slow one gets a 202 response, and repeating the request resumes waiting for it. */
export function serveLocalVolumes(volumes: LocalVolumes, timers: Timers): (request: Request) => Promise<Response> {
  const running = new Map<string, Promise<{ result?: unknown; error?: string }>>();
  return async (request) => {
    const { search, searchParams } = new URL(request.url);
    const { operation = "", name = "", from = "" } = Object.fromEntries(searchParams);
    const work = operationsOf(volumes, name, from).get(operation);
    if (request.method !== "POST" || work === undefined) {
      return Response.json({ error: "no such operation" }, { status: 400 });
    }
    const outcome = running.getOrInsertComputed(
      search,
      () =>
        work().then((result) => ({ result }), (error) => ({ error: errorMessage(error) }))
          .finally(() => running.delete(search)),
    );
    const body = await raceTimeout(timers, limits.remoteVolumeWaitMs, outcome, () => null);
    return Response.json(body ?? {}, { status: body === null ? 202 : body.error === undefined ? 200 : 500 });
  };
}

/** Returns a client whose calls reject with Unavailable if the outcome is unknown. @param origin the kubelet's URL */
export function connectLocalVolumes(origin: string, http: Pick<HttpClient, "fetch">, timers: Timers): LocalVolumes {
  async function post(query: URLSearchParams): Promise<{ status: number; body: unknown }> {
    using deadline = abortAfter(timers, 2 * limits.remoteVolumeWaitMs);
    try {
      const response = await http.fetch(`${origin}${volumesPath}?${query}`, {
        method: "POST",
        signal: deadline.signal,
      });
      const isJson = response.headers.get("content-type")?.includes("json");
      return { status: response.status, body: isJson ? await response.json() : { error: await response.text() } };
    } catch (cause) {
      throw new GrpcError(grpcCode.unavailable, `cannot reach ${origin}: ${errorMessage(cause)}`, { cause });
    }
  }
  async function call(operation: string, name: string, from = ""): Promise<unknown> {
    for (;;) {
      const { status, body } = await post(new URLSearchParams({ operation, name, from }));
      if (status === 200) return asRecord(body).result;
      if (status !== 202) throw new Error(text(asRecord(body).error));
    }
  }
  /** Validates the returned path, because it becomes a hostPath and a kubelet must not name an arbitrary directory. */
  async function create(operation: string, name: string, from?: string): Promise<string> {
    const path = text(await call(operation, name, from));
    if (path.endsWith(`/${name}`)) return path;
    throw new Error(`${origin} responded with ${JSON.stringify(path)}, which is not the path of ${name}`);
  }
  return {
    make: (name) => create("make", name),
    remove: async (name) => void await call("remove", name),
    copies: {
      save: ({ from, to }) => call("save", to, from).then(text),
      restore: ({ from, to }) => create("restore", to, from),
      clone: ({ from, to }) => create("clone", to, from),
      sizeOf: (name) => call("sizeOf", name).then((size) => typeof size === "number" ? size : null),
      discard: async (name) => void await call("discard", name),
    },
  };
}
