import { internalServerError } from "../../api/status.ts";
import { concatBytes, utf8 } from "../../base/bytes.ts";
import type { ByteConnection } from "../../platform/mod.ts";
import { byteTransport, SpdyConnection, type SpdyStream } from "../../platform/spdy/mod.ts";
import type { ServerWebSocket } from "../../platform/websocket/mod.ts";
import { limits } from "../limits.ts";

/** The index of each stream is its channel number in a WebSocket. */
const streamTypes = ["stdin", "stdout", "stderr", "error", "resize"] as const;
const closeChannel = 255;

export type StreamType = typeof streamTypes[number];

/**
 * Bridges a v5.channel.k8s.io WebSocket to a kubelet's v4 SPDY streams (KEP-4006). A v4 WebSocket cannot signal the end
 * of stdin, which `kubectl cp` needs.
 * @param wanted the streams to open besides the error stream
 */
export async function bridgeWebSocketToSpdy(
  client: ServerWebSocket,
  connection: ByteConnection,
  wanted: readonly StreamType[],
): Promise<void> {
  const kubelet = new SpdyConnection(byteTransport(connection, limits.streamMessageBytes));
  void kubelet.run();
  const streams = new Map<StreamType, SpdyStream>();
  for (const type of ["error", ...wanted] as const) {
    streams.set(type, await kubelet.open(new Map([["streamtype", type]])));
  }
  const send = (type: StreamType, data: Uint8Array) =>
    client.send(concatBytes([Uint8Array.of(streamTypes.indexOf(type)), data]));
  let hasStatus = false;
  async function copy(type: StreamType): Promise<void> {
    const stream = streams.get(type);
    if (stream === undefined) return;
    for (let data = await stream.read(); data !== null; data = await stream.read()) {
      hasStatus ||= type === "error";
      await send(type, data);
    }
  }
  await send(wanted.find((type) => type === "stdout" || type === "stderr") ?? "error", new Uint8Array(0));
  void copyInput(client, streams).finally(() => kubelet.close());
  await Promise.all([copy("stdout"), copy("stderr"), copy("error")]);
  // kubectl takes an empty error stream for a success, although the output may be cut short.
  const lost = internalServerError("the connection to the kubelet ended before the command did");
  if (!hasStatus) await send("error", utf8(JSON.stringify(lost.status)));
  await client.close();
  kubelet.close();
}

async function copyInput(client: ServerWebSocket, streams: ReadonlyMap<StreamType, SpdyStream>): Promise<void> {
  for (let message = await client.read(); message !== null; message = await client.read()) {
    const [channel = -1, closed = -1] = message.data;
    const type = streamTypes[channel === closeChannel ? closed : channel];
    if (type !== "stdin" && type !== "resize") continue;
    const stream = streams.get(type);
    await (channel === closeChannel ? stream?.end() : stream?.write(message.data.subarray(1)));
  }
}
