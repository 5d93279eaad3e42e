/** The msgpack codec. It is imported lazily, so that JSON-only clients never load it. */
export interface MsgpackCodec {
  encode(value: unknown): Uint8Array;
  decode(bytes: Uint8Array): unknown;
}

export async function loadMsgpack(): Promise<MsgpackCodec> {
  const { decodeMsgpack, encodeMsgpack } = await import("../api/codec/msgpack.ts");
  return { encode: encodeMsgpack, decode: decodeMsgpack };
}
