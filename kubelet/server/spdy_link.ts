import { concatBytes, utf8 } from "../../base/bytes.ts";
import { fromUtf8 } from "../../base/bytes.ts";
import type { Timers } from "../../platform/mod.ts";
import { SpdyConnection, type SpdyStream, type SpdyTransport } from "../../platform/spdy/mod.ts";
import { opcodes, type ServerWebSocket } from "../../platform/websocket/mod.ts";
import * as limits from "../limits.ts";
import type { StreamOptions } from "./exec.ts";
import { channels, type StreamLink, withTextStatus } from "./stream_link.ts";

/** The SPDY remote command protocols, newest first. v3 added resizing, and v4 the JSON Status. */
export const remoteCommandProtocols = [
  "v4.channel.k8s.io",
  "v3.channel.k8s.io",
  "v2.channel.k8s.io",
  "channel.k8s.io",
] as const;

/** Tunnels SPDY through the binary messages of a WebSocket (KEP-4006). */
export function spdyOverWebSocket(socket: ServerWebSocket): SpdyTransport {
  return {
    async read() {
      for (let message = await socket.read(); message !== null; message = await socket.read()) {
        if (message.opcode === opcodes.binary) return message.data;
      }
      return null;
    },
    write: (bytes) => socket.send(bytes),
    close: () => void socket.close(),
  };
}

const byType: Readonly<Record<string, number>> = {
  stdin: channels.stdin,
  stdout: channels.stdout,
  stderr: channels.stderr,
  error: channels.error,
  resize: channels.resize,
};

/** An exec or attach session over SPDY, in which the client opens one stream per channel. */
class SpdyLink implements StreamLink {
  onMessage: StreamLink["onMessage"] = () => {};
  onClose: StreamLink["onClose"] = () => {};
  readonly connection: SpdyConnection;
  readonly complete: Promise<void>;
  readonly #streams = new Map<number, SpdyStream>();
  readonly #expected: ReadonlySet<number>;
  readonly #textStatus: boolean;
  readonly #timers: Timers;
  readonly #resolveComplete: () => void;

  constructor(carrier: SpdyTransport, protocol: string, options: StreamOptions, timers: Timers) {
    this.#timers = timers;
    this.#textStatus = protocol !== remoteCommandProtocols[0];
    this.#expected = expectedChannels(protocol, options);
    const { promise, resolve } = Promise.withResolvers<void>();
    this.complete = promise;
    this.#resolveComplete = resolve;
    this.connection = new SpdyConnection(carrier, (stream) => this.#accept(stream));
  }

  async send(message: Uint8Array): Promise<void> {
    const outgoing = this.#textStatus ? withTextStatus(message) : message;
    if (outgoing !== null) await this.#streams.get(outgoing[0] ?? channels.close)?.write(outgoing.subarray(1));
  }

  /** Ends every stream, and closes the connection if the client has not done so within the linger time. */
  async close(): Promise<void> {
    for (const stream of this.#streams.values()) await stream.end();
    this.#timers.schedule(limits.streamLingerMs, () => this.connection.close());
  }

  /** Starts delivering incoming messages. Call it after the handlers are set. */
  start(): void {
    for (const [channel, stream] of this.#streams) void this.#read(channel, stream);
  }

  async #read(channel: number, stream: SpdyStream): Promise<void> {
    if (channel !== channels.stdin && channel !== channels.resize) return;
    for (let data = await stream.read(); data !== null; data = await stream.read()) {
      // Terminal sizes are newline-delimited.
      const parts = channel === channels.resize
        ? fromUtf8(data).split("\n").filter((it) => it !== "").map(utf8)
        : [data];
      for (const part of parts) await this.onMessage(concatBytes([Uint8Array.of(channel), part]));
    }
    if (channel === channels.stdin && !stream.isReset) await this.onMessage(Uint8Array.of(channels.close, channel));
  }

  #accept(stream: SpdyStream): boolean {
    const channel = byType[stream.headers.get("streamtype") ?? ""];
    if (channel === undefined || this.#streams.has(channel)) return false;
    // Accept a stderr stream in place of resize, as upstream does by only counting streams. client-go opens one if a
    // program sets tty in the URL but not in StreamOptions.
    const standsIn = channel === channels.stderr && this.#expected.has(channels.resize);
    if (!this.#expected.has(channel) && !standsIn) return false;
    this.#streams.set(channel, stream);
    if (this.#streams.size === this.#expected.size) this.#resolveComplete();
    return true;
  }
}

function expectedChannels(protocol: string, options: StreamOptions): ReadonlySet<number> {
  const expected = new Set<number>([channels.error]);
  if (options.stdin) expected.add(channels.stdin);
  if (options.stdout) expected.add(channels.stdout);
  if (options.stderr && !options.tty) expected.add(channels.stderr);
  if (options.tty && (protocol === "v4.channel.k8s.io" || protocol === "v3.channel.k8s.io")) {
    expected.add(channels.resize);
  }
  return expected;
}

/** Waits for the client to open its streams. Returns null if it times out or disconnects. */
export async function openSpdyLink(
  carrier: SpdyTransport,
  protocol: string,
  options: StreamOptions,
  timers: Timers,
): Promise<StreamLink | null> {
  const link = new SpdyLink(carrier, protocol, options, timers);
  let isDisconnected = false;
  const ended = link.connection.run().then(() => {
    isDisconnected = true;
    link.onClose();
  });
  const timer = timers.schedule(limits.streamCreationMs, () => link.connection.close());
  await Promise.race([link.complete, ended]);
  timer.cancel();
  if (isDisconnected) return null;
  queueMicrotask(() => link.start());
  return link;
}
