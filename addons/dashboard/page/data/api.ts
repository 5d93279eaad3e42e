import { parseWithBigints, stringifyWithBigints } from "../../../../api/codec/json.ts";
import { ApiError, errorFromBody } from "../../../../api/status.ts";
import { sessionHeader, socketProtocol } from "../../types.ts";

/** The current session. The page and its web worker each set their own copy once. */
export const session = { id: "", onEnded: () => {} };

export interface RequestOptions {
  readonly method?: string;
  readonly body?: unknown;
  readonly type?: string;
  readonly accept?: string;
  readonly signal?: AbortSignal;
}

/** Sends a request to the dashboard's own server. @throws {ApiError} */
export async function fetchJson<T>(
  path: string,
  { method, body, type, accept, signal }: RequestOptions = {},
): Promise<T> {
  const json = "application/json";
  const response = await fetch(path, {
    method: method ?? (body === undefined ? "GET" : "POST"),
    headers: { [sessionHeader]: session.id, accept: accept ?? json, "content-type": type ?? json },
    body: body === undefined ? null : stringifyWithBigints(body),
    signal,
  });
  const text = await response.text();
  const value = response.headers.get("content-type")?.includes("json") ? parseWithBigints(text) : text;
  if (response.status === 401) session.onEnded();
  if (!response.ok) throw errorFromBody(response.status, value);
  // The API's contract fixes the type of each path's response.
  return value as T;
}

/** Sends a request to the Kubernetes API as the signed-in user. */
export function api<T>(path: string, asking?: RequestOptions): Promise<T> {
  return fetchJson<T>(`k8s${path}`, asking);
}

export type Query = Readonly<Record<string, string | number | boolean | null | undefined>>;

/** Appends a query string, omitting empty values. */
export function withQuery(path: string, query: Query): string {
  const definedParams = Object.entries(query).flatMap(([name, value]) => value ? [[name, String(value)]] : []);
  return definedParams.length === 0 ? path : `${path}?${new URLSearchParams(definedParams)}`;
}

export interface SocketOptions {
  readonly path: string;
  readonly accept?: string;
  /** A message that the server sends to the pod as soon as it has connected. */
  readonly first?: string;
  readonly signal: AbortSignal;
  onBytes(bytes: Uint8Array, socket: WebSocket): void;
}

/** Reads a WebSocket stream to its end. Rejects if it is refused or interrupted, or if `onBytes` throws. */
export function listen(route: "stream" | "exec", { signal, onBytes, ...query }: SocketOptions): Promise<void> {
  const url = new URL(withQuery(route, query), location.href).href.replace(/^http/, "ws");
  const socket = new WebSocket(url, [socketProtocol, session.id]);
  const close = () => socket.close();
  socket.binaryType = "arraybuffer";
  signal.addEventListener("abort", close);
  if (signal.aborted) close();
  return new Promise<void>((resolve, reject) => {
    socket.onmessage = ({ data }) => {
      try {
        if (typeof data === "string") throw errorFromBody(500, JSON.parse(data));
        onBytes(new Uint8Array(data), socket);
      } catch (error) {
        reject(error);
      }
    };
    socket.onclose = ({ code }) => code === 1000 || signal.aborted ? resolve() : reject(new Error("Connection lost"));
  }).finally(() => {
    signal.removeEventListener("abort", close);
    close();
  });
}

/** Returns the HTTP status of an error, or 0 if no response came. */
export function codeOf(error: unknown): number {
  return error instanceof ApiError ? error.code : 0;
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

export function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
