import * as limits from "./limits.ts";
import type { LiveRegisterAction, OperationResult, Registers } from "./registers.ts";
import type { OpenWatch } from "./watchers.ts";

/** etcd's JSON gateway mirrors its gRPC API, with bytes in base64 and 64-bit numbers as strings. */

function base64(text: string): string {
  return btoa(text); // our keys and values are ASCII
}

type Json = Readonly<Record<string, unknown>>;

function fieldsOf(value: unknown): Json {
  return typeof value === "object" && value !== null ? value as Json : {};
}

function listOf(value: unknown): readonly Json[] {
  return Array.isArray(value) ? value.map(fieldsOf) : [];
}

/** Sends one request to one member. @throws TypeError if the member is unreachable or times out */
export async function callEtcd(
  url: string,
  path: string,
  body: Json,
  timeoutMs = limits.requestTimeoutMs,
): Promise<Json> {
  const limit = new AbortController();
  const timer = setTimeout(() => limit.abort(new DOMException("No answer in time", "TimeoutError")), timeoutMs);
  try {
    const init = { method: "POST", body: JSON.stringify(body), signal: limit.signal };
    const response = await fetch(`${url}${path}`, init);
    const responseBody = fieldsOf(await response.json());
    if (!response.ok) throw new EtcdError(String(responseBody.error ?? response.status));
    return responseBody;
  } finally {
    clearTimeout(timer);
  }
}

class EtcdError extends Error {
  override readonly name = "EtcdError";
}

/** Implements registers as etcd keys. A refused connection has sent nothing, so it is retried on the next member. */
export function etcdRegisters(urls: readonly string[], prefix: string): Registers {
  let at = 0;

  async function call(path: string, body: Json): Promise<Json> {
    for (let attempt = 0;; attempt++) {
      try {
        return await callEtcd(urls[at % urls.length] ?? "", path, body);
      } catch (error) {
        const refused = error instanceof TypeError && /refused|\(Connect\)/.test(`${error.message} ${error.cause}`);
        if (!(error instanceof EtcdError)) at++;
        if (!refused || attempt >= urls.length) throw error;
      }
    }
  }

  return {
    async perform(name, action) {
      const key = base64(`${prefix}${name}`);
      try {
        if (action.kind === "get") {
          const [kv] = listOf((await call("/v3/kv/range", { key })).kvs);
          const known = kv === undefined ? null : { value: atob(String(kv.value)), version: String(kv.mod_revision) };
          return { kind: "done", known, version: null };
        }
        const answer = await call("/v3/kv/txn", conditional(key, action));
        const version = String(fieldsOf(answer.header).revision);
        if (answer.succeeded !== true) {
          const [first] = listOf(answer.responses);
          return { kind: "refused", missing: listOf(fieldsOf(first?.response_range).kvs).length === 0 };
        }
        return { kind: "done", known: action.kind === "delete" ? null : { value: action.value, version }, version };
      } catch (error) {
        return resultOfError(error);
      }
    },
  };
}

function resultOfError(error: unknown): OperationResult {
  if (error instanceof EtcdError) return { kind: "unknown", error: error.message };
  return { kind: "unknown", error: error instanceof DOMException ? "timed out" : "connection failed" };
}

function conditional(key: string, action: Exclude<LiveRegisterAction, { kind: "get" }>): Json {
  const failure = [{ request_range: { key } }];
  const put = (value: string) => [{ request_put: { key, value: base64(value) } }];
  const exists = { key, target: "VERSION", result: "GREATER", version: "0" };
  const valueEquals = (value: string) => ({ key, target: "VALUE", result: "EQUAL", value: base64(value) });
  switch (action.kind) {
    case "create":
      return { compare: [{ ...exists, result: "EQUAL" }], success: put(action.value), failure };
    case "put":
      return { compare: [exists], success: put(action.value), failure };
    case "swap":
      return { compare: [valueEquals(action.expected)], success: put(action.value), failure };
    case "delete":
      return {
        compare: [action.expected === null ? exists : valueEquals(action.expected)],
        success: [{ request_delete_range: { key } }],
        failure,
      };
  }
}

/** Returns a watch opener that starts with the first of `urls` and moves to the next member after a failure. */
export function watchEtcd(urls: readonly string[], prefix: string): OpenWatch {
  let at = 0;
  const end = prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
  // Progress is not reported: a header holds the store's revision, which is ahead of a watch that is catching up.
  return async (from, onEvent, _onProgress, signal) => {
    const create = { key: base64(prefix), range_end: base64(end), start_revision: `${Number(from) + 1}` };
    try {
      const url = urls[at % urls.length] ?? "";
      const body = JSON.stringify({ create_request: create });
      const response = await fetch(`${url}/v3/watch`, { method: "POST", body, signal });
      for await (const line of linesOf(response.body, signal)) {
        const result = fieldsOf(fieldsOf(JSON.parse(line)).result);
        if (result.canceled === true) return result.compact_revision === undefined ? "ended" : "compacted";
        for (const event of listOf(result.events)) {
          const kv = fieldsOf(event.kv);
          const created = kv.version === "1" ? "ADDED" : "MODIFIED";
          onEvent({
            type: event.type === "DELETE" ? "DELETED" : created,
            key: atob(String(kv.key)).slice(prefix.length),
            value: kv.value === undefined ? "" : atob(String(kv.value)),
            resourceVersion: String(kv.mod_revision),
          });
        }
      }
    } catch {
      at++; // The member is down or the watch was aborted.
    }
    return "ended";
  };
}

/** fetch() holds its signal weakly and can miss an abort after a GC, so `signal` cancels the body here. */
async function* linesOf(body: ReadableStream<Uint8Array> | null, signal: AbortSignal): AsyncGenerator<string> {
  if (body === null) return;
  const reader = body.getReader();
  const onAbort = () => void reader.cancel().catch(() => {});
  if (signal.aborted) onAbort();
  signal.addEventListener("abort", onAbort, { once: true });
  const decoder = new TextDecoder();
  let rest = "";
  try {
    for (;;) {
      const { done, value } = await reader.read();
      if (done || signal.aborted) return;
      const lines = (rest + decoder.decode(value, { stream: true })).split("\n");
      rest = lines.pop() ?? "";
      yield* lines.filter((line) => line !== "");
    }
  } finally {
    signal.removeEventListener("abort", onAbort);
    onAbort();
  }
}
