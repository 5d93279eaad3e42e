import { invariant } from "../../base/assert.ts";
import { maxFrameBytes } from "../limits.ts";
import type { FrameConnection, FrameTransport, PeerIdentity } from "../mod.ts";
import { whenOpen } from "./connections.ts";
import type { ProcessLifetime } from "./life.ts";
import type { Endpoint, SimNetwork } from "./network.ts";

/** The simulated kernel buffers this many bytes for a writer. */
const kernelBufferBytes = 256 * 1024;

class SimFrameConnection implements FrameConnection {
  readonly peer: PeerIdentity | null;
  readonly remote: string;
  onFrame: (frame: Uint8Array) => void = () => {};
  onClose: (error?: Error) => void = () => {};
  readonly #endpoint: Endpoint;
  readonly #network: SimNetwork;
  readonly #onClosed: () => void;

  constructor(endpoint: Endpoint, network: SimNetwork, remote: string, onClosed: () => void = () => {}) {
    this.#endpoint = endpoint;
    this.#network = network;
    this.peer = endpoint.peer;
    this.remote = remote;
    this.#onClosed = onClosed;
    endpoint.onMessage = (payload) => {
      invariant(payload instanceof Uint8Array, "frame connections carry bytes");
      this.onFrame(payload);
    };
    endpoint.onClose = (error) => {
      this.#onClosed();
      this.onClose(error);
    };
  }

  get bufferedBytes(): number {
    return this.#endpoint.closed ? 0 : Math.max(0, this.#endpoint.undeliveredBytes - kernelBufferBytes);
  }

  send(frame: Uint8Array): void {
    invariant(frame.length <= maxFrameBytes, `A frame of ${frame.length} bytes is over the maximum`);
    if (this.#endpoint.closed) return;
    this.#network.traceBytes(frame);
    this.#endpoint.send(this.#network.arena.copy(frame), frame.length + 4);
  }

  close(): void {
    if (this.#endpoint.closed) return;
    this.#endpoint.close();
    this.#onClosed();
    this.#endpoint.life.schedule(0, "closed", () => this.onClose());
  }
}

export function createSimFrames(life: ProcessLifetime, network: SimNetwork): FrameTransport {
  return {
    async dial(address, options) {
      const { tls, signal } = options;
      signal?.throwIfAborted();
      const endpoint = network.open(life, address, { kind: "frames", tls: tls ?? null });
      // The server may send first, so hold its frames until the caller has set its handlers.
      endpoint.pause();
      return await whenOpen(endpoint, address, signal, () => {
        life.schedule(0, "opened", () => endpoint.resume());
        return new SimFrameConnection(endpoint, network, address);
      });
    },
    async listen(address, options, accept) {
      const open = new Set<FrameConnection>();
      const { tls } = options;
      const registered = network.listen(address, {
        life,
        kind: "frames",
        tls: tls === undefined ? null : { ...tls, clientCertificates: "require" },
        accept(endpoint) {
          const connection = new SimFrameConnection(
            endpoint,
            network,
            `tcp:${endpoint.remoteIp}:0`,
            () => void open.delete(connection),
          );
          open.add(connection);
          accept(connection);
        },
      });
      return {
        address: registered.address,
        async close() {
          registered.close();
          for (const connection of [...open]) connection.close();
        },
      };
    },
  };
}
