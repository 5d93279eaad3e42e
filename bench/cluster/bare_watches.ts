import type { TransportOptions } from "../../client/mod.ts";
import { http2 } from "../../platform/deno/mod.ts";
import type { Field, Http2Connection } from "../../platform/http2/mod.ts";
import { maxStreamsPerConnection } from "../../platform/limits.ts";
import { linesIn, type OpenWatch } from "../apiserver/steps.ts";

/** Counts in the frames themselves: through a whole client, one process reads a thousand watches more slowly than they come. */
export function bareWatches({ endpoints, tls = {}, token }: TransportOptions, stack: AsyncDisposableStack): OpenWatch {
  const { host, hostname, port, pathname } = new URL(endpoints[0] ?? "");
  const connections: Promise<Http2Connection>[] = [];
  const dial = () => http2.dial(`tcp:${hostname}:${port || 443}`, { tls });
  stack.defer(async () => void await Promise.allSettled(connections.map(async (each) => (await each).close())));
  let opened = 0;
  return async (path, lines) => {
    const connection = await (connections[Math.floor(opened++ / maxStreamsPerConnection)] ??= dial());
    const fields: Field[] = [[":method", "GET"], [":scheme", "https"], [":authority", host]];
    fields.push([":path", pathname.replace(/\/$/, "") + path]);
    if (token !== undefined) fields.push(["authorization", `Bearer ${token}`]);
    const stream = connection.open(fields, true);
    const [answered, counted] = [Promise.withResolvers<string>(), Promise.withResolvers<number>()];
    counted.promise.catch(() => {}); // It is awaited only once all events are made.
    let [seen, chunks] = [0, 0];
    const end = () => {
      answered.resolve("with a reset");
      if (seen >= lines) counted.resolve(chunks);
      else counted.reject(new Error(`A watch ended after ${seen} of ${lines} events`));
    };
    stream.onReset = end;
    stream.onHeaders = ([status]) => answered.resolve(status?.[1] ?? "");
    stream.onData = (bytes, ended) => {
      chunks++;
      seen += linesIn(bytes);
      stream.taken(bytes.length);
      if (ended) end();
      else if (seen >= lines) stream.reset();
    };
    const status = await answered.promise;
    if (status !== "200") throw new Error(`A watch was answered ${status}`);
    return { chunks: counted.promise };
  };
}
