import { items } from "../../../api/json_value.ts";
import { concatBytes, fromUtf8, utf8 } from "../../../base/bytes.ts";
import { Mutex } from "../../../platform/async/mod.ts";
import type { Address, ByteConnection, Listener, Platform } from "../../../platform/mod.ts";
import { entriesOf, type ForwardMessage, readMessage } from "../core/forward.ts";
import { decodeValues, encodeReply, ForwardError, type Reply, ValueSplitter } from "../core/msgpack.ts";
import * as limits from "../limits.ts";
import { logCollector } from "../names.ts";
import type { Shipper } from "./shipper.ts";

export interface ForwardOptions {
  readonly address: Address;
  /** The key that senders must prove they know, or "" to accept any sender. */
  readonly sharedKey: string;
}

/** Unlike DecompressionStream, this accepts Fluentd's multi-member gzip. It throws above `maxBytes`. */
export type Gunzip = (bytes: Uint8Array, maxBytes: number) => Uint8Array;

type Deps = Pick<Platform, "clock" | "timers" | "random" | "network" | "log"> & {
  readonly shipper: Shipper;
  readonly gunzip: Gunzip;
};

const readBytes = 64 * 1024;

/** Serves Fluentd's forward protocol. A chunk is acknowledged once the output has stored it. */
export function serveFluentdForward({ address, sharedKey }: ForwardOptions, deps: Deps): Promise<Listener> {
  /** The bytes buffered for each connection that have not reached the shipper yet. */
  const bufferedBytes = new Map<ByteConnection, number>();

  async function* valuesOf(connection: ByteConnection): AsyncGenerator<unknown> {
    const splitter = new ValueSplitter();
    const buffer = new Uint8Array(readBytes);
    for (
      let count;
      (count = await connection.read(buffer)) !== null;
      bufferedBytes.set(connection, splitter.heldBytes)
    ) {
      if (bufferedBytes.values().reduce((sum, each) => sum + each, count) > limits.forwardBufferedBytesMax) {
        throw new ForwardError("too many large messages at once");
      }
      for (const bytes of splitter.push(buffer.subarray(0, count))) yield* decodeValues(bytes);
    }
  }

  async function serveConnection(connection: ByteConnection): Promise<void> {
    const writeMutex = new Mutex();
    let pendingReplies = 0;
    function send(reply: Reply): Promise<void> {
      if (++pendingReplies > limits.forwardUnreadAcksMax) connection.close();
      return writeMutex.run(() => connection.write(encodeReply(reply))).then(() => void pendingReplies--, () => {});
    }
    const values = valuesOf(connection);
    if (sharedKey !== "") {
      const timer = deps.timers.schedule(limits.handshakeMs, () => connection.close());
      const isAuthenticated = await handshake({ sharedKey, nonce: deps.random.uuid() }, values, send).finally(() =>
        timer.cancel()
      );
      if (!isAuthenticated) return;
    }
    for await (const value of values) {
      const message = readMessage(value);
      if (message === null) continue;
      const { tag, chunk } = message;
      const sending = {
        tag,
        id: chunk || deps.random.uuid(),
        isTrusted: sharedKey !== "",
        nowMs: deps.clock.now(),
      };
      await deps.shipper.ship(entriesOf(eventsOf(message, deps.gunzip), sending), () => chunk && send({ ack: chunk }));
    }
  }

  return deps.network.streams.listen(address, {}, (connection) => {
    if (bufferedBytes.size >= limits.forwardConnectionsMax) return connection.close();
    bufferedBytes.set(connection, 0);
    serveConnection(connection).catch((error) => {
      deps.log.warn("forward protocol connection failed", { from: connection.remote, error: String(error) });
    }).finally(() => {
      bufferedBytes.delete(connection);
      connection.close();
    });
  });
}

/** Runs the shared key handshake. Returns false if the peer sends nothing, as probes do. @throws ForwardError */
async function handshake(
  { sharedKey, nonce }: { sharedKey: string; nonce: string },
  values: AsyncGenerator<unknown>,
  send: (reply: Reply) => Promise<void>,
): Promise<boolean> {
  await send(["HELO", { nonce, auth: "", keepalive: true }]);
  const { done, value } = await values.next();
  if (done) return false;
  const [word, host, salt, shown] = items(value).filter((each) => each instanceof Uint8Array);
  if (!word || fromUtf8(word) !== "PING" || !host || !salt || !shown) {
    throw new ForwardError("the sender has no shared key");
  }
  const digestFor = async (name: Uint8Array) =>
    new Uint8Array(await crypto.subtle.digest("SHA-512", concatBytes([salt, name, utf8(nonce + sharedKey)]))).toHex();
  // The nonce is single-use, so this comparison need not be constant-time.
  if (fromUtf8(shown) !== await digestFor(host)) {
    await send(["PONG", false, "shared_key mismatch", "", ""]);
    throw new ForwardError("the sender has another shared key");
  }
  await send(["PONG", true, "", logCollector.name, await digestFor(utf8(logCollector.name))]);
  return true;
}

function eventsOf({ events, isCompressed }: ForwardMessage, gunzip: Gunzip): readonly unknown[] {
  if (!(events instanceof Uint8Array)) return events;
  return decodeValues(isCompressed ? gunzip(events, limits.forwardBytesMax) : events);
}
