import { ByteQueue } from "../../base/byte_queue.ts";
import { concatBytes, toLatin1 } from "../../base/bytes.ts";
import { maxUpgradeHeadBytes, requestHeadMs } from "../limits.ts";
import { encodeHead, headLength, parseHead } from "./http_head.ts";
import type { RequestHandler } from "./http2_requests.ts";
import type { Wire } from "./wire.ts";

const reasons: Readonly<Record<number, string>> = {
  200: "OK",
  400: "Bad Request",
  404: "Not Found",
  405: "Method Not Allowed",
  503: "Service Unavailable",
};

/**
 * Answers one HTTP/1.1 request, whose body is ignored, and closes the connection. That is all that a health check needs.
 * @param onHttp2 takes over if the client begins HTTP/2 without having announced it by ALPN
 */
export function serveSingleRequest(wire: Wire, answer: RequestHandler, onHttp2: (wire: Wire) => void): void {
  const head = new ByteQueue();
  const deadline = setTimeout(() => wire.destroy(), requestHeadMs);
  let onEnd = (_error?: Error): void => wire.destroy();
  let onData = (chunk: Uint8Array): void => {
    const searched = Math.max(0, head.length - 3);
    head.push(chunk);
    const length = headLength(head.bytes.subarray(searched));
    if (length === null) return head.length > maxUpgradeHeadBytes ? wire.destroy() : undefined;
    clearTimeout(deadline);
    onData = () => {};
    if (toLatin1(head.bytes.subarray(0, 6)) !== "PRI * ") {
      // A client may close its own side once it has sent the request.
      const sent = respond(wire, head.bytes.subarray(0, searched + length), answer).catch(() => wire.destroy());
      onEnd = () => void sent.then(() => wire.destroy());
      return;
    }
    onHttp2({
      ...wire,
      start(data, end) {
        onData = data;
        onEnd = end;
        data(head.bytes);
      },
    });
  };
  wire.start((chunk) => onData(chunk), (error) => {
    clearTimeout(deadline);
    onEnd(error);
  });
}

async function respond(wire: Wire, bytes: Uint8Array, answer: RequestHandler): Promise<void> {
  const request = requestOf(bytes);
  const response = request === null ? new Response("400 Bad Request", { status: 400 }) : await answer(request);
  const body = await response.bytes();
  const lines = [...response.headers, ["content-length", String(body.length)], ["connection", "close"]] as const;
  const head = encodeHead(`HTTP/1.1 ${response.status} ${reasons[response.status] ?? ""}`, lines);
  await wire.write(request?.method === "HEAD" ? head : concatBytes([head, body]));
  wire.close();
}

function requestOf(bytes: Uint8Array): Request | null {
  const head = parseHead(bytes);
  if (head === null || !/^HTTP\/1\.[01]$/.test(head.first[2])) return null;
  const [method, target] = head.first;
  try {
    return new Request(target.startsWith("/") ? `http://localhost${target}` : target, {
      method,
      headers: head.headers,
    });
  } catch {
    return null;
  }
}
