import { concatBytes, fromUtf8, utf8 } from "../../../base/bytes.ts";
import { asRecord, tryParseJson } from "../../../base/json.ts";
import { type ByteConnection, type HttpClient, NetworkError } from "../../../platform/mod.ts";
import { byteTransport, SpdyConnection, type SpdyStream } from "../../../platform/spdy/mod.ts";
import { streamReadBytes } from "../../limits.ts";
import { type ExecOptions, type ExecSession, RuntimeError, type TerminalSize } from "../types.ts";
import { maxStatusBytes } from "./limits.ts";

/** The newest remote command protocol that runtimes support. It reports the exit status as JSON. */
const remoteCommandProtocol = "v4.channel.k8s.io";
const portForwardProtocol = "portforward.k8s.io";

/** Opens a SPDY connection to the streaming URL that Exec, Attach or PortForward returned. */
async function openStreaming(http: HttpClient, url: string, protocol: string): Promise<SpdyConnection> {
  if (http.upgrade === undefined) {
    throw new RuntimeError("unsupported", "this network has no other protocols than HTTP");
  }
  const headers = new Headers({ upgrade: "SPDY/3.1", "x-stream-protocol-version": protocol });
  try {
    const { status, text, connection } = await http.upgrade(url, { method: "POST", headers });
    if (connection === null) throw new RuntimeError("failed", `The container runtime answered ${status}: ${text}`);
    const spdy = new SpdyConnection(byteTransport(connection, streamReadBytes));
    void spdy.run();
    return spdy;
  } catch (error) {
    if (!(error instanceof NetworkError)) throw error;
    throw new RuntimeError("failed", `The container runtime cannot be reached: ${error.message}`, { cause: error });
  }
}

export async function execSession(http: HttpClient, url: string, options: ExecOptions): Promise<ExecSession> {
  const spdy = await openStreaming(http, url, remoteCommandProtocol);
  const open = (type: string) => spdy.open(new Map([["streamtype", type]]));
  const status = await open("error");
  const stdin = options.stdin ? await open("stdin") : null;
  const stdout = await open("stdout");
  const stderr = options.tty ? null : await open("stderr");
  const resizeStream = options.tty ? await open("resize") : null;
  const resize = async (size: TerminalSize) => void await resizeStream?.write(sizeText(size));
  if (options.size !== undefined) await resize(options.size);
  const exitCode = readAll(status).then(exitCodeOf).finally(() => stdin?.end());
  exitCode.catch(() => {}); // Avoid an unhandled rejection while the caller reads the output.
  return {
    stdin: stdin === null ? null : writableOf(() => Promise.resolve(stdin)),
    stdout: readableOf(stdout),
    stderr: stderr === null ? new ReadableStream({ start: (controller) => controller.close() }) : readableOf(stderr),
    exitCode,
    resize,
    kill: () => spdy.close(),
  };
}

export interface AttachedInput {
  readonly stdin: WritableStream<Uint8Array>;
  resize(size: TerminalSize): Promise<void>;
}

/** Attaches lazily, on the first write or resize, because a client may never send input. */
export function lazyAttachInput(http: HttpClient, tty: boolean, attach: () => Promise<string>): AttachedInput {
  let opened: Promise<{ readonly stdin: SpdyStream; readonly sizes: SpdyStream | null }> | null = null;
  const open = () => {
    return opened ??= (async () => {
      const spdy = await openStreaming(http, await attach(), remoteCommandProtocol);
      await spdy.open(new Map([["streamtype", "error"]]));
      const stdin = await spdy.open(new Map([["streamtype", "stdin"]]));
      return { stdin, sizes: tty ? await spdy.open(new Map([["streamtype", "resize"]])) : null };
    })();
  };
  return {
    stdin: writableOf(async () => (await open()).stdin),
    async resize(size) {
      if (tty) await (await open()).sizes?.write(sizeText(size));
    },
  };
}

function sizeText({ width, height }: TerminalSize): Uint8Array {
  return utf8(JSON.stringify({ Width: width, Height: height }));
}

/** Connects to a pod's port from inside its network namespace, so loopback listeners are reachable too. */
export async function dialPodPort(http: HttpClient, url: string, port: number): Promise<ByteConnection> {
  const spdy = await openStreaming(http, url, portForwardProtocol);
  const open = (type: string) => {
    return spdy.open(new Map([["streamtype", type], ["port", String(port)], ["requestid", "0"]]));
  };
  const errorStream = await open("error");
  await errorStream.end();
  const data = await open("data");
  const failure = readAll(errorStream);
  let rest: Uint8Array = new Uint8Array(0);
  return {
    remote: `tcp:pod:${port}`,
    async read(into) {
      if (rest.length === 0) {
        const chunk = await data.read();
        if (chunk === null) {
          const text = fromUtf8(await failure);
          if (text !== "") throw new NetworkError(text);
          return null;
        }
        rest = chunk;
      }
      const count = Math.min(into.length, rest.length);
      into.set(rest.subarray(0, count));
      rest = rest.subarray(count);
      return count;
    },
    write: (bytes) => data.write(bytes),
    closeWrite: () => data.end(),
    close: () => spdy.close(),
  };
}

function readableOf(stream: SpdyStream): ReadableStream<Uint8Array> {
  return new ReadableStream({
    async pull(controller) {
      const chunk = await stream.read();
      if (chunk === null) controller.close();
      else controller.enqueue(chunk);
    },
    // Drain a cancelled stream, because unread data would block the connection's other streams.
    cancel: () => void readAll(stream),
  }, { highWaterMark: 0 });
}

function writableOf(open: () => Promise<SpdyStream>): WritableStream<Uint8Array> {
  return new WritableStream({
    write: async (bytes) => await (await open()).write(bytes),
    close: async () => await (await open()).end(),
    abort: async () => await (await open()).end(),
  });
}

/** Drains a stream, keeping only about its first `maxStatusBytes`. */
async function readAll(stream: SpdyStream): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for (let chunk = await stream.read(); chunk !== null; chunk = await stream.read()) {
    if (size < maxStatusBytes) chunks.push(chunk);
    size += chunk.length;
  }
  return concatBytes(chunks);
}

/** Extracts the exit code from a command's final Status. @throws {RuntimeError} if the command could not run */
export function exitCodeOf(bytes: Uint8Array): number {
  const text = fromUtf8(bytes);
  if (text === "") {
    throw new RuntimeError("failed", "the container runtime closed the stream before the command exited");
  }
  const { status, message, details } = parseStatus(text);
  if (status === "Success") return 0;
  const code = details?.causes?.find(({ reason }) => reason === "ExitCode")?.message ?? "";
  if (/^\d{1,3}$/.test(code)) return Number(code);
  // Strip this prefix, because the kubelet's server adds it again.
  throw new RuntimeError("start", (message ?? text).replace(/^Internal error occurred: /, ""));
}

interface StatusText {
  readonly status?: string;
  readonly message?: string;
  readonly details?: { readonly causes?: readonly { readonly reason?: string; readonly message?: string }[] };
}

function parseStatus(text: string): StatusText {
  return asRecord(tryParseJson(text));
}
