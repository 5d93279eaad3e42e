import { fromUtf8 } from "../../base/bytes.ts";
import type { TransportOptions } from "../../client/mod.ts";
import { http2 } from "../../platform/deno/mod.ts";
import type { Field, Http2Connection, Http2Stream } from "../../platform/http2/mod.ts";
import { countNewlines, type OpenWatch } from "../apiserver/steps.ts";

/** kube-apiserver allows 100 streams per connection and may still count one that has just ended. */
const watchesPerConnection = 50;
/** The maximum number of consecutive watches that may end without an event. */
const emptyWatchesMax = 100;
/** The length of stream text kept for resuming. It must exceed one event. */
const tailLength = 4_096;

/** Opens watches that count events in raw HTTP/2 frames. A full client cannot keep up with a thousand watches. */
export function rawHttp2WatchOpener(
  { endpoints, tls = {}, token }: TransportOptions,
  stack: AsyncDisposableStack,
): OpenWatch {
  const { host, hostname, port, pathname } = new URL(endpoints[0] ?? "");
  const fields: Field[] = [[":method", "GET"], [":scheme", "https"], [":authority", host]];
  if (token !== undefined) fields.push(["authorization", `Bearer ${token}`]);
  const connections: Promise<Http2Connection>[] = [];
  const dial = () => http2.dial(`tcp:${hostname}:${port || 443}`, { tls });
  stack.defer(async () => void await Promise.allSettled(connections.map(async (each) => (await each).close())));
  let opened = 0;
  return async (path, lines) => {
    const connection = await (connections[Math.floor(opened++ / watchesPerConnection)] ??= dial());
    const answered = Promise.withResolvers<void>();
    /** kube-apiserver ends watches that fall behind, so resume from the last version, as an informer would. */
    async function follow(from: string, left: number, idle = 0): Promise<number> {
      const stream = connection.open([[":path", pathname.replace(/\/$/, "") + from], ...fields], true);
      const { seen, chunks, tail } = await count(stream, left, answered.resolve);
      if (seen >= left) return chunks;
      if (tail === "" && idle < emptyWatchesMax) return await follow(from, left, idle + 1);
      const version = [...tail.matchAll(/"resourceVersion":"(\d+)"/g)].at(-1)?.[1];
      if (version === undefined || tail.includes('"ERROR"')) throw new Error(`A watch ended: ${tail.slice(-300)}`);
      return chunks + await follow(from.replace(/resourceVersion=\d+/, `resourceVersion=${version}`), left - seen);
    }
    const chunks = follow(path, lines);
    await Promise.race([answered.promise, chunks]);
    return { chunks };
  };
}

/** Reads the stream until `lines` lines have arrived or the server ends the watch cleanly. */
function count(stream: Http2Stream, lines: number, onOpen: () => void) {
  const read = { seen: 0, chunks: 0, tail: "" };
  return new Promise<typeof read>((resolve, reject) => {
    stream.onReset = (_, reason) => reject(new Error(`A watch broke off: ${reason}`));
    stream.onHeaders = ([status]) =>
      status?.[1] === "200" ? onOpen() : reject(new Error(`A watch was answered ${status?.[1]}`));
    stream.onData = (bytes, ended) => {
      const text = fromUtf8(bytes);
      read.chunks++;
      read.seen += countNewlines(text);
      read.tail = text.length >= tailLength ? text : read.tail.slice(-tailLength) + text;
      stream.taken(bytes.length);
      if (!ended && read.seen < lines) return;
      resolve(read);
      if (!ended) stream.reset();
    };
  });
}
