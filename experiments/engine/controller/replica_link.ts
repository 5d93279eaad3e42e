/**
 * A replica's own way to the API. It relays each connection as it is, so the replica's client meets the balancer, its
 * GOAWAYs and its silences itself. It ends TLS on the way, in order to see what the replica writes.
 */
import { tlsStreams } from "../../../platform/deno/tls_streams.ts";
import type { ByteConnection, Clock, KeyPair, StreamListener } from "../../../platform/mod.ts";
import { splice } from "../../../platform/splice.ts";
import { type AnsweredRequest, exchangeReader } from "./exchange_reader.ts";
import * as limits from "./limits.ts";

export interface LinkConfig {
  /** The URL of the balancer, on this machine. */
  readonly server: string;
  /** The link's own certificate, for 127.0.0.1. It adds no credentials to what it relays. */
  readonly certificate: KeyPair;
  readonly clock: Clock;
  onAnswered(request: AnsweredRequest): void;
}

export class ReplicaLink implements AsyncDisposable {
  /** Whether it has relayed bytes in which it could not tell the requests. */
  hasUnreadBytes = false;
  readonly #config: LinkConfig;
  readonly #open = new Set<AbortController>();
  #listener: StreamListener | undefined;
  #cut: PromiseWithResolvers<void> | null = null;

  constructor(config: LinkConfig) {
    this.#config = config;
  }

  /** @returns the URL for the replica's kubeconfig */
  async listen(): Promise<string> {
    const options = { alpn: ["h2", "http/1.1"], certificateFor: () => this.#config.certificate };
    this.#listener = await tlsStreams.listen(
      "tcp:127.0.0.1:0",
      options,
      (client, _, protocol) => void this.#relay(client, protocol || "http/1.1"),
    );
    return this.#listener.address.replace("tcp:", "https://");
  }

  /** As with TCP across a partition, no connection is closed, and what is sent arrives after the healing. */
  cut(): void {
    this.#cut ??= Promise.withResolvers();
  }

  heal(): void {
    this.#cut?.resolve();
    this.#cut = null;
  }

  /** Closes the connections of a process that has exited, and drops what a partition has held back. */
  disconnect(): void {
    for (const connection of this.#open) connection.abort();
  }

  async #relay(client: ByteConnection, protocol: string): Promise<void> {
    const { server: url, clock, onAnswered } = this.#config;
    const ended = new AbortController();
    const { signal } = ended;
    this.#open.add(ended);
    signal.addEventListener("abort", () => client.close());
    try {
      await this.#cut?.promise;
      signal.throwIfAborted();
      const server = await tlsStreams.dialUnverified(url.replace("https://", "tcp:"), { alpn: protocol, signal });
      signal.addEventListener("abort", () => server.close());
      const reader = exchangeReader(protocol, onAnswered);
      await splice(
        this.#tapped(client, signal, (bytes) => reader.fromClient(bytes, clock.monotonic())),
        this.#tapped(server, signal, (bytes) => reader.fromServer(bytes)),
        { bufferBytes: limits.relayBufferBytes, until: "either" },
      );
    } catch {
      // The balancer has no apiserver, or the replica is gone. Either way the client's connection closes.
    } finally {
      this.#open.delete(ended);
      ended.abort();
    }
  }

  /** Returns the connection with reads that wait for the end of a partition, and that `onBytes` sees. */
  #tapped(connection: ByteConnection, signal: AbortSignal, onBytes: (bytes: Uint8Array) => void): ByteConnection {
    return {
      remote: connection.remote,
      write: (bytes) => connection.write(bytes),
      closeWrite: () => connection.closeWrite(),
      close: () => connection.close(),
      read: async (into) => {
        const count = await connection.read(into).catch(() => null);
        await this.#cut?.promise;
        if (count === null || signal.aborted) return null;
        try {
          onBytes(into.subarray(0, count));
        } catch {
          this.hasUnreadBytes = true;
        }
        return count;
      },
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.disconnect();
    this.heal();
    await this.#listener?.close();
  }
}
