import { concatBytes, utf8 } from "../../base/bytes.ts";
import { errorMessage } from "../../base/errors.ts";
import { raceTimeout } from "../../platform/async/mod.ts";
import type { Timers } from "../../platform/mod.ts";
import * as limits from "../limits.ts";
import type { ContainerRuntime, ExecSession, TerminalSize } from "../runtime/types.ts";
import { containerLog, logLines, readToLogEnd } from "./logs.ts";
import { channels, type StreamLink } from "./stream_link.ts";

export interface StreamOptions {
  readonly stdin: boolean;
  readonly stdout: boolean;
  readonly stderr: boolean;
  readonly tty: boolean;
}

export interface StreamDeps {
  readonly timers: Timers;
  readonly runtime: ContainerRuntime;
}

/** The Status object that is sent on the error channel when a session ends. */
type FinalStatus = Record<string, unknown>;

const success: FinalStatus = { metadata: {}, status: "Success" };

function exitStatus(code: number): FinalStatus {
  if (code === 0) return success;
  return {
    metadata: {},
    status: "Failure",
    message: `command terminated with non-zero exit code: exit status ${code}`,
    reason: "NonZeroExitCode",
    details: { causes: [{ reason: "ExitCode", message: String(code) }] },
  };
}

function internalStatus(error: unknown): FinalStatus {
  const text = errorMessage(error);
  const message = `error executing command in container: ${text}`;
  return {
    metadata: {},
    status: "Failure",
    message: `Internal error occurred: ${message}`,
    reason: "InternalError",
    details: { causes: [{ message }] },
    code: 500,
  };
}

/** The client's side of an exec or attach session: it dispatches incoming messages and sends output. */
class Peer {
  readonly closed: Promise<void>;
  readonly #link: StreamLink;
  readonly #timers: Timers;
  readonly #size = Promise.withResolvers<TerminalSize>();
  #onResize: (size: TerminalSize) => void = () => {};
  readonly #resolveClosed: () => void;
  #stdin: WritableStreamDefaultWriter<Uint8Array> | null = null;
  readonly #connected = Promise.withResolvers<void>();
  readonly #pendingStdin: Uint8Array[] = [];
  #pendingStdinBytes = 0;
  #stdinEnded = false;
  #open = true;

  constructor(link: StreamLink, timers: Timers) {
    this.#link = link;
    this.#timers = timers;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.closed = promise;
    this.#resolveClosed = resolve;
    link.onMessage = (message) => this.#handleMessage(message);
    link.onClose = () => {
      this.#open = false;
      this.#endStdin();
      resolve();
    };
  }

  /** Waits briefly for the initial terminal size, which clients send first. Returns undefined on timeout. */
  size(): Promise<TerminalSize | undefined> {
    return raceTimeout(this.#timers, limits.terminalSizeWaitMs, this.#size.promise, () => undefined);
  }

  /** Forwards later size changes to `resize`. Errors are ignored, because the terminal may have closed. */
  connectTerminal(resize: ((size: TerminalSize) => Promise<void>) | undefined): void {
    if (resize !== undefined) this.#onResize = (size) => void resize(size).catch(() => {});
  }

  connectStdin(stream: WritableStream<Uint8Array> | null): void {
    const waiting = this.#pendingStdin.splice(0);
    this.#pendingStdinBytes = 0;
    this.#connected.resolve();
    if (stream === null) return;
    this.#stdin = stream.getWriter();
    // The process may close its stdin at any time.
    this.#stdin.closed.catch(() => {});
    for (const bytes of waiting) void this.#writeStdin(bytes);
    if (this.#stdinEnded) this.#endStdin();
  }

  /** Sends output in chunks, waiting if the client applies backpressure. */
  async send(channel: number, bytes: Uint8Array): Promise<void> {
    for (let at = 0; at < bytes.length && this.#open; at += limits.streamReadBytes) {
      await this.#link.send(concatBytes([Uint8Array.of(channel), bytes.subarray(at, at + limits.streamReadBytes)]));
    }
  }

  async copy(channel: number, stream: ReadableStream<Uint8Array>, wanted: boolean): Promise<void> {
    for await (const chunk of stream) if (wanted) await this.send(channel, chunk);
  }

  async finish(status: FinalStatus): Promise<void> {
    if (!this.#open) return;
    await this.send(channels.error, utf8(JSON.stringify(status)));
    await this.#link.close(1000);
    this.#resolveClosed();
  }

  #handleMessage(message: Uint8Array): Promise<void> | void {
    const data = message.subarray(1);
    switch (message[0]) {
      case channels.stdin:
        return data.length > 0 ? this.#writeStdin(data) : undefined;
      case channels.resize:
        return this.#resize(data);
      case channels.close:
        if (data[0] === channels.stdin) this.#endStdin();
        return;
      default: // Clients do not send on the other channels.
    }
  }

  #resize(data: Uint8Array): void {
    try {
      const { Width: width, Height: height } = JSON.parse(new TextDecoder().decode(data)) as Record<string, unknown>;
      if (!isDimension(width) || !isDimension(height)) return;
      this.#size.resolve({ width, height });
      this.#onResize({ width, height });
    } catch {
      // Malformed size messages are ignored, like unknown channels.
    }
  }

  /** Resolves once the process has accepted the bytes, so that the transport can apply backpressure. */
  async #writeStdin(bytes: Uint8Array): Promise<void> {
    this.#pendingStdinBytes += bytes.length;
    if (this.#pendingStdinBytes > limits.maxStdinBufferedBytes) {
      return await this.#link.close(1009, "stdin is not read");
    }
    if (this.#stdin === null) {
      this.#pendingStdin.push(bytes);
      return await this.#connected.promise;
    }
    try {
      await this.#stdin.write(bytes);
      this.#pendingStdinBytes -= bytes.length;
    } catch {
      // The process closed its stdin or exited. Unread input is dropped, as with a pipe.
      this.#pendingStdinBytes = 0;
    }
  }

  #endStdin(): void {
    this.#stdinEnded = true;
    this.#stdin?.close().catch(() => {});
    this.#stdin = null;
  }
}

function isDimension(value: unknown): value is number {
  return typeof value === "number" && Number.isInteger(value) && value > 0 && value < 65_536;
}

/** Serves an exec session, and sends the command's exit status to the client. Never rejects. */
export async function serveExec(
  link: StreamLink,
  id: string,
  command: readonly string[],
  options: StreamOptions,
  deps: StreamDeps,
): Promise<void> {
  const peer = new Peer(link, deps.timers);
  let session: ExecSession;
  try {
    const size = options.tty ? await peer.size() : undefined;
    const { stdin, tty } = options;
    session = await deps.runtime.exec(id, { command, stdin, tty, ...(size === undefined ? {} : { size }) });
  } catch (error) {
    return await peer.finish(internalStatus(error));
  }
  peer.connectStdin(session.stdin);
  peer.connectTerminal(session.resize?.bind(session));
  // Kill the command when the client disconnects.
  void peer.closed.then(() => session.kill());
  try {
    await Promise.all([
      peer.copy(channels.stdout, session.stdout, options.stdout),
      peer.copy(channels.stderr, session.stderr, options.stderr && !options.tty),
    ]);
    await peer.finish(exitStatus(await session.exitCode));
  } catch (error) {
    session.kill();
    await peer.finish(internalStatus(error));
  }
}

/** Serves an attach session: streams the container's new output to the client, and the client's input to it. */
export async function serveAttach(
  link: StreamLink,
  id: string,
  options: StreamOptions & { readonly fromStart: boolean },
  deps: StreamDeps,
): Promise<void> {
  const { runtime, timers } = deps;
  const peer = new Peer(link, timers);
  const abort = new AbortController();
  void peer.closed.then(() => abort.abort(new Error("the client has gone")));
  try {
    const log = containerLog(runtime, id);
    const from = options.fromStart ? null : await readToLogEnd(log);
    peer.connectStdin(options.stdin ? runtime.attachStdin(id) : null);
    if (options.tty) {
      const resize = async (size: TerminalSize) => await runtime.resizeTerminal?.(id, size);
      const size = await peer.size();
      peer.connectTerminal(resize);
      if (size !== undefined) await resize(size).catch(() => {});
    }
    const everyMs = options.tty ? limits.terminalFollowMs : limits.logFollowMs;
    for await (const lines of logLines(log, { follow: true, from, signal: abort.signal, everyMs }, timers)) {
      for (const line of lines) {
        const stderr = line.stream === "stderr" && !options.tty;
        if (!(stderr ? options.stderr : options.stdout)) continue;
        await peer.send(stderr ? channels.stderr : channels.stdout, line.text);
      }
    }
    await peer.finish(success);
  } catch (error) {
    await peer.finish(internalStatus(error));
  }
}
