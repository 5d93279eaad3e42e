import type { SpdyTransport } from "../../platform/spdy/mod.ts";

/** Returns the two ends of an in-memory SPDY transport. */
export function connectedCarriers(): [SpdyTransport, SpdyTransport] {
  const pipe = () => {
    const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>({}, {}, { highWaterMark: 100 });
    return { reader: readable.getReader(), writer: writable.getWriter() };
  };
  const there = pipe();
  const back = pipe();
  const end = (from: typeof there, to: typeof there): SpdyTransport => ({
    read: async () => (await from.reader.read()).value ?? null,
    write: (bytes) => to.writer.write(bytes),
    close: () => void to.writer.close().catch(() => {}),
  });
  return [end(back, there), end(there, back)];
}
