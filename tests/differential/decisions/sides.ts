/** Sends a story's requests to one apiserver, with any identity and by any of Sauropod's ways to carry a write. */
import { batchMediaType, batchPath, decodeBatchResponses, encodeBatchRequests } from "../../../api/batch.ts";
import type { BatchRequest } from "../../../api/batch.ts";
import { decodeMsgpack, encodeMsgpack, mediaTypes } from "../../../api/codec/mod.ts";
import { decodeReply, encodeWrite, writeStreamPath, type WriteStreamReply } from "../../../api/write_stream.ts";
import { must } from "../../../base/assert.ts";
import { utf8 } from "../../../base/bytes.ts";
import { fromBatchResponse } from "../../../client/batching.ts";
import { readKubeconfig } from "../../../client/read_kubeconfig.ts";
import { createHttpClient } from "../../../platform/deno/http_client.ts";
import { type ApiResponse, readResponse, type Server } from "../servers.ts";

export const carriers = ["batch", "stream", "msgpack"] as const;

export type Carrier = typeof carriers[number];

/** A header's name and value. A name may be repeated. */
export type Line = [name: string, value: string];

export interface Call {
  readonly method: string;
  readonly path: string;
  readonly body?: unknown;
  /** The default is JSON, and a merge patch for PATCH. */
  readonly contentType?: string;
  /** With `authorization`, the administrator's certificate is not presented. */
  readonly headers?: readonly Line[];
}

export interface Side extends Disposable {
  readonly name: string;
  send(call: Call, carrier?: Carrier): Promise<ApiResponse>;
}

export async function connectSide(name: string, server: Server): Promise<Side> {
  const { endpoints: [url], tls: { ca = "", cert = "", key = "" } = {} } = readKubeconfig(
    await Deno.readTextFile(server.kubeconfig),
  );
  const connect = (identity: { cert?: string; key?: string }) => ({
    plain: Deno.createHttpClient({ caCerts: [ca], ...identity, http2: false }),
    frames: createHttpClient({ tls: { ca, ...identity }, http2: "only" }),
  });
  const administrator = connect({ cert, key });
  const bearer = connect({});
  const clientsFor = (lines: readonly Line[]) =>
    lines.some(([name]) => name === "authorization") ? bearer : administrator;

  function post({ method, path, contentType, accept, body }: BatchRequest, lines: readonly Line[]): Promise<Response> {
    const headers = [...lines, ["content-type", contentType], ["accept", accept]] satisfies Line[];
    const init = { method, headers, body: body.length === 0 ? null : new Uint8Array(body) };
    // `client` is Deno's own option, which the DOM's types do not know.
    return fetch(`${url}${path}`, Object.assign(init, { client: clientsFor(lines).plain }));
  }

  async function inBatch(write: BatchRequest, lines: readonly Line[]): Promise<Response> {
    const body = encodeBatchRequests([write]);
    const response = await post(
      { ...write, method: "POST", path: batchPath, contentType: batchMediaType, body },
      lines,
    );
    if (!response.ok) return response;
    return fromBatchResponse(must(decodeBatchResponses(await response.bytes())[0], "a batch has its response"));
  }

  /** A refused stream or write is sent as an ordinary request, as the components do. */
  async function inStream(write: BatchRequest, lines: readonly Line[]): Promise<Response> {
    // A stream's headers are a record, which cannot repeat a name.
    if (new Map(lines).size < lines.length) return await inBatch(write, lines);
    const reply = await new Promise<WriteStreamReply["response"]>((resolve, reject) => {
      clientsFor(lines).frames.openFrames?.(`${url}${writeStreamPath}`, Object.fromEntries(lines), (connection) => {
        connection.onClose = () => reject(new Error("The write stream closed without a reply"));
        connection.onFrame = (frame) => {
          resolve(decodeReply(frame.slice()).response);
          connection.close();
        };
        connection.send(encodeWrite({ ...write, ignoresResult: false }));
      }).catch(() => resolve(null));
    });
    return typeof reply === "object" && reply !== null ? fromBatchResponse(reply) : await post(write, lines);
  }

  async function asMsgpack(write: BatchRequest, object: unknown, lines: readonly Line[]): Promise<Response> {
    const isObject = object !== undefined && write.contentType === mediaTypes.json;
    const encoded = isObject ? { contentType: mediaTypes.msgpack, body: encodeMsgpack(object) } : {};
    const response = await post({ ...write, ...encoded, accept: mediaTypes.msgpack }, lines);
    if (response.headers.get("content-type") !== mediaTypes.msgpack) return response;
    const headers = { warning: response.headers.get("warning") ?? "" };
    return Response.json(decodeMsgpack(await response.bytes()), { status: response.status, headers });
  }

  return {
    name,
    async send({ method, path, body, contentType, headers = [] }, carrier) {
      const lines: Line[] = [["user-agent", "differential"], ...headers];
      const write = {
        method,
        path,
        contentType: contentType ?? (method === "PATCH" ? "application/merge-patch+json" : mediaTypes.json),
        accept: mediaTypes.json,
        body: utf8(JSON.stringify(body) ?? ""),
      };
      const send = { batch: inBatch, stream: inStream, msgpack: () => asMsgpack(write, body, lines), plain: post };
      return await readResponse(await send[carrier ?? "plain"](write, lines));
    },
    [Symbol.dispose]() {
      for (const { plain, frames } of [administrator, bearer]) {
        plain.close();
        frames.close();
      }
    },
  };
}
