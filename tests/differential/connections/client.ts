/** A client that sends paths and upgrade headers as they are given, which `fetch` does not. */
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import type { Duplex } from "node:stream";
import { buffer } from "node:stream/consumers";
import { gunzipSync } from "node:zlib";
import { readKubeconfig } from "../../../client/read_kubeconfig.ts";
import type { ApiResponse, Server } from "../servers.ts";

export interface Call {
  readonly method?: string;
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** Whether the first WebSocket message is compared. */
  readonly reads?: true;
}

/** These headers describe the connection or the apiserver itself. */
const incidental =
  /^(date|audit-id|connection|keep-alive|content-(length|encoding)|transfer-encoding|x-kubernetes-.*)$/;
const timeoutMs = 20_000;

/** Returns a response whose body holds the headers and the content. For a Status, it is the Status alone. */
export function call(server: Server, { method = "GET", path, headers, body, reads }: Call): Promise<ApiResponse> {
  const { endpoints: [url = ""], tls } = readKubeconfig(Deno.readTextFileSync(server.kubeconfig));
  const { hostname, port, host } = new URL(url);
  function responseOf({ statusCode: code = 0, headers }: IncomingMessage, text: string, opcode?: number): ApiResponse {
    const content = parsed(text.replaceAll(host, "APISERVER"));
    const kept = Object.entries(headers).filter(([name, value]) => !incidental.test(name) && value !== "")
      .map(([name, value]) => [name, String(value).replaceAll(host, "APISERVER")]);
    const body = text.includes('"kind":"Status"') ? content : { headers: Object.fromEntries(kept), opcode, content };
    return { code, contentType: "", warnings: [], body };
  }
  return new Promise<ApiResponse>((resolve, reject) => {
    const sent = request({
      ...tls,
      hostname,
      port,
      method,
      path,
      agent: false,
      headers: { "user-agent": "differential", ...headers },
    });
    setTimeout(() => reject(new Error("no response in time")), timeoutMs);
    sent.on("error", reject).on("response", (response) =>
      buffer(response).then((bytes) => {
        const isCompressed = response.headers["content-encoding"] === "gzip";
        resolve(responseOf(response, (isCompressed ? gunzipSync(bytes) : bytes).toString()));
      }).catch(reject));
    sent.on("upgrade", async (response, socket, head) => {
      const message = reads ? await firstMessage(socket, head).catch(reject) : undefined;
      socket.destroy();
      resolve(responseOf(response, message?.text ?? "", message?.opcode));
    });
    sent.end(body);
  }).catch((error) => ({ code: 599, contentType: "", warnings: [], body: String(error) }));
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/** Returns the first message that is not empty. Messages must be unfragmented, and shorter than 64 KiB. */
async function firstMessage(socket: Duplex, head: Uint8Array): Promise<{ opcode: number; text: string } | undefined> {
  const bytes = [...head];
  const chunks = socket[Symbol.asyncIterator]();
  for (;;) {
    const [first = 0, second = 0, high = 0, low = 0] = bytes;
    const [start, length] = second < 126 ? [2, second] : [4, high << 8 | low];
    if (bytes.length >= start + length) {
      const payload = Uint8Array.from(bytes.splice(0, start + length).slice(start));
      if (length > 0) return { opcode: first & 15, text: new TextDecoder().decode(payload) };
      continue;
    }
    const { value, done } = await chunks.next();
    if (done) return undefined;
    bytes.push(...value);
  }
}
