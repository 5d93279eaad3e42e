import { concatBytes, fromUtf8 } from "../base/bytes.ts";
import { badRequest } from "../api/status.ts";
import { acceptHeaders, ServerWebSocket } from "../platform/websocket/mod.ts";
import { offeredProtocols } from "./authn/websocket_token.ts";
import type { Exchange } from "./exchange.ts";
import { limits } from "./limits.ts";

/** `lines` sends each watch event as a text message; `bytes` sends log data in the negotiated subprotocol. */
export type Framing = "lines" | "bytes";

const byteProtocols = ["binary.k8s.io", "base64.binary.k8s.io"];

/**
 * Sends the response body over a WebSocket if the client requested an upgrade, as fabric8 does for every watch and log.
 * @see kubernetes apiserver pkg/endpoints/handlers/watch.go (HandleWS), pkg/util/wsstream/stream.go
 */
export function streamOverWebSocket(exchange: Exchange, response: Response, framing: Framing): Response {
  const { context: { upgradeBytes }, request: { headers } } = exchange;
  const isUpgradeRequested = headers.get("upgrade")?.toLowerCase() === "websocket" && upgradeBytes !== undefined;
  if (!isUpgradeRequested || !response.ok) return response;
  const refusal = (message: string) => {
    void response.body?.cancel();
    return badRequest(message);
  };
  if (!headers.has("sec-websocket-key")) throw refusal("missing Sec-WebSocket-Key");
  if ((headers.get("sec-websocket-version") ?? "13") !== "13") throw refusal("missing or bad WebSocket Version");
  const clientProtocols = offeredProtocols(headers).filter((name) => name !== "");
  const protocol = framing === "lines"
    ? clientProtocols[0]
    : clientProtocols.find((name) => byteProtocols.includes(name));
  if (protocol === undefined && clientProtocols.length > 0) {
    throw refusal(`requested protocols are not supported: client supports [${clientProtocols.join(" ")}]`);
  }
  const { response: switched, connection } = upgradeBytes(acceptHeaders(headers, protocol));
  void pipeToSocket(response.body, new ServerWebSocket(connection), framing, protocol === "base64.binary.k8s.io");
  return switched;
}

async function pipeToSocket(
  body: ReadableStream<Uint8Array> | null,
  socket: ServerWebSocket,
  framing: Framing,
  inBase64: boolean,
): Promise<void> {
  const reader = body?.getReader();
  // Discard client messages, and cancel the body when the client closes the socket.
  const clientClosed = (async () => {
    while (await socket.read() !== null);
    await reader?.cancel();
  })();
  const lines = new LineSplitter();
  try {
    for (let part = await reader?.read(); part !== undefined && !part.done; part = await reader?.read()) {
      if (framing === "lines") { for (const line of lines.push(part.value)) await socket.send(line); }
      else {
        for (let at = 0; at < part.value.length; at += limits.streamMessageBytes) {
          const piece = part.value.subarray(at, at + limits.streamMessageBytes);
          await socket.send(inBase64 ? piece.toBase64() : piece);
        }
      }
    }
  } catch {
    // The stream failed, so close the connection.
  }
  await socket.close();
  await clientClosed.catch(() => {});
}

class LineSplitter {
  #partialLine: Uint8Array[] = [];

  push(chunk: Uint8Array): string[] {
    const lines: string[] = [];
    let from = 0;
    for (let end = chunk.indexOf(10); end >= 0; end = chunk.indexOf(10, from)) {
      lines.push(fromUtf8(concatBytes([...this.#partialLine, chunk.subarray(from, end + 1)])));
      this.#partialLine = [];
      from = end + 1;
    }
    if (from < chunk.length) this.#partialLine.push(chunk.slice(from));
    return lines;
  }
}
