import { asRecord, isRecord, items, text } from "../../../api/json_value.ts";
import { fromUtf8 } from "../../../base/bytes.ts";
import { lineLengthMax } from "../limits.ts";
import type { Entry } from "../types.ts";
import { checksum } from "./container_log.ts";
import { EventTime, ForwardError } from "./msgpack.ts";

/** @see https://github.com/fluent/fluentd/wiki/Forward-Protocol-Specification-v1 */

export interface ForwardMessage {
  readonly tag: string;
  /** The [time, record] pairs, or their encoded bytes in the packed modes. */
  readonly events: readonly unknown[] | Uint8Array;
  readonly isCompressed: boolean;
  /** The chunk ID that the sender wants acknowledged, or "". */
  readonly chunk: string;
}

const nameLengthMax = 256;

/** Reads a message in any of the four modes of the protocol, and returns null for a heartbeat. @throws ForwardError */
export function readMessage(value: unknown): ForwardMessage | null {
  if (value === null) return null;
  const [tag, second, third, fourth] = items(value);
  if (!(tag instanceof Uint8Array)) throw new ForwardError("a message must be a list that begins with its tag");
  const hasMany = Array.isArray(second) || second instanceof Uint8Array;
  const { chunk, compressed = "text" } = asRecord(hasMany ? third : fourth);
  if (compressed !== "text" && compressed !== "gzip") throw new ForwardError("only gzip is supported as compression");
  if (Math.max(tag.length, text(chunk).length) > nameLengthMax) {
    throw new ForwardError("the tag or the chunk's id is too long");
  }
  return {
    tag: fromUtf8(tag),
    events: hasMany ? second : [[second, third]],
    isCompressed: compressed === "gzip",
    chunk: text(chunk),
  };
}

export interface MessageContext {
  readonly tag: string;
  /** An ID that stays the same when the message is resent. */
  readonly id: string;
  /** The sender proved the shared key. Only such senders may set pod metadata, which controls read access. */
  readonly isTrusted: boolean;
  readonly nowMs: number;
}

/** Converts every event, also an invalid one, because a refusal would make the sender repeat or drop its whole chunk. */
export function entriesOf(events: readonly unknown[], { tag, id, isTrusted, nowMs }: MessageContext): Entry[] {
  const origin = { prefix: "fluentd", fields: { tag }, labels: { tag } };
  return events.map((event, at) => {
    const [when, record] = Array.isArray(event) && event.length > 1 ? items(event) : [0, event];
    // Fluent Bit may send the time as a [time, metadata] pair.
    const time: unknown = Array.isArray(when) ? when[0] : when;
    const sent = time instanceof EventTime ? time.seconds : time ?? 0;
    const isValidTime = typeof sent === "number" && sent >= 0 && sent < 2 ** 32;
    const seconds = isValidTime ? sent : 0;
    const given = {
      ...!isValidTime && { sent_time: textOf(sent) },
      ...isRecord(record) && !(record instanceof Uint8Array) ? record : { message: textOf(record) },
    };
    const nanos = time instanceof EventTime ? time.nanos : 0;
    const isReserved = (key: string) =>
      key === "tag" || key === "@timestamp" || (!isTrusted && /^kubernetes(\.|$)/.test(key));
    const fields = Object.fromEntries(
      Object.entries(given).map(([key, value]) => [isReserved(key) ? `sent_${key}` : key, value]),
    );
    const whole = JSON.stringify(given);
    const text = whole.slice(0, 4 * lineLengthMax);
    return {
      // Append a checksum, because the sender chooses the chunk ID and it may not be unique.
      id: `${id.replace(/[^!-~]/g, "_")}-${at}-${checksum(`${id} ${tag} ${seconds} ${nanos} ${text}`)}`,
      timeMs: Math.floor(seconds === 0 ? nowMs : seconds * 1000 + Math.floor(nanos / 1e6)),
      nanos: nanos % 1e6,
      text,
      fields: text === whole ? fields : { message: text, truncated: true },
      origin,
    };
  });
}

function textOf(value: unknown): string {
  if (value instanceof Uint8Array) return fromUtf8(value);
  return JSON.stringify(value, (_, each) => each instanceof Uint8Array ? fromUtf8(each) : each);
}
