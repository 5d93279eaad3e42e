import type { Socket } from "node:net";
import { toError } from "../../base/errors.ts";
import { closeFlushMs, firstReadBufferBytes, readBufferBytes } from "../limits.ts";
import { NetworkError, type PeerIdentity } from "../mod.ts";
import { hasExpired } from "../peer_expiry.ts";
import { writeAll } from "./streams.ts";

/** The byte transport under a frame connection: a Deno socket, or a node:tls socket for mutual TLS. */
export interface Wire {
  /** Starts delivering data. `onEnd` is called once, without an error at a clean end of stream. */
  start(onData: (chunk: Uint8Array) => void, onEnd: (error?: Error) => void): void;
  /** Resolves when the kernel has accepted all of `bytes`. */
  write(bytes: Uint8Array): Promise<void>;
  /** Closes gracefully, after all writes have completed. Idempotent. */
  close(): void;
  /** Closes immediately. Idempotent. */
  destroy(): void;
}

export function denoWire(conn: Deno.Conn): Wire {
  let destroyed = false;
  async function readAll(onData: (chunk: Uint8Array) => void): Promise<Error | undefined> {
    let buffer = new Uint8Array(firstReadBufferBytes);
    try {
      while (!destroyed) {
        const count = await conn.read(buffer);
        if (count === null) return undefined;
        onData(buffer.subarray(0, count));
        if (count === buffer.length && count < readBufferBytes) buffer = new Uint8Array(readBufferBytes);
      }
      return undefined;
    } catch (error) {
      return destroyed ? undefined : toError(error);
    }
  }
  function destroy(): void {
    if (destroyed) return;
    destroyed = true;
    conn.close();
  }
  return {
    start: (onData, onEnd) => void readAll(onData).then(onEnd),
    write: (bytes) => writeAll(conn, bytes),
    close: destroy,
    destroy,
  };
}

/**
 * Wraps a node:tls socket. Data is buffered here until `start`, because a paused socket can lose its `end` event (see
 * tls_server.ts). Only types are imported from node:tls, so a process without TLS does not load it.
 * @param peer the client whose certificate the server requires. Data that arrives after its expiry ends the connection.
 */
export function nodeWire(socket: Socket, peer?: PeerIdentity | null): Wire {
  let earlyChunks: Uint8Array[] = [];
  let deliver = (chunk: Uint8Array): void => void earlyChunks.push(chunk);
  let ended = false;
  let failure: Error | undefined;
  let onEnded = (): void => {};
  function end(): void {
    if (ended) return;
    ended = true;
    onEnded();
  }
  socket.on("error", (error: Error) => void (failure = error));
  socket.on("end", end);
  socket.on("close", end);
  // Convert from Buffer, whose slice() does not copy.
  socket.on("data", (chunk: Uint8Array) => deliver(new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.length)));
  return {
    start(onData, onEnd) {
      onEnded = () => onEnd(failure);
      deliver = (chunk) => {
        if (ended) return;
        try {
          if (peer && hasExpired(peer, Date.now())) throw new NetworkError("The client certificate has expired");
          onData(chunk);
        } catch (error) {
          failure = toError(error);
          socket.destroy();
          end();
        }
      };
      const chunks = earlyChunks;
      earlyChunks = [];
      const endedEarly = ended;
      ended = false;
      for (const chunk of chunks) deliver(chunk);
      if (endedEarly) end();
    },
    write(bytes) {
      return new Promise((resolve, reject) => {
        socket.write(bytes, (error?: Error | null) => error ? reject(error) : resolve());
      });
    },
    close() {
      if (ended || socket.destroyed) return socket.destroySoon();
      // Closing with unread data, such as a TLS session ticket, sends a reset, and the other end loses what it has not read.
      const deadline = setTimeout(() => socket.destroy(), closeFlushMs);
      socket.once("close", () => clearTimeout(deadline));
      socket.end();
    },
    destroy: () => void socket.destroy(),
  };
}
