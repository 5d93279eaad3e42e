import type { Edns, Message, Question, ResourceRecord } from "./message.ts";
import { recordTypes } from "./message.ts";
import { lowerLabel, maxLabelBytes, maxNameBytes, type Name } from "./names.ts";

export class MessageError extends Error {
  override readonly name = "MessageError";
}

const headerBytes = 12;
const optBytes = 11;
const maxPointerOffset = 0x3fff;

/** The RDATA layout of the types that contain names. A number is a run of that many raw bytes. */
const layouts = new Map<number, readonly (number | "name")[]>([
  [recordTypes.NS, ["name"]],
  [recordTypes.CNAME, ["name"]],
  [recordTypes.SOA, ["name", "name", 20]],
  [recordTypes.PTR, ["name"]],
  [recordTypes.MX, [2, "name"]],
  [recordTypes.SRV, [6, "name"]],
  [39, ["name"]], // DNAME
]);
/** Only the names in these original RFC 1035 types may be compressed (RFC 3597 section 4). */
const compressible = new Set<number>([
  recordTypes.NS,
  recordTypes.CNAME,
  recordTypes.SOA,
  recordTypes.PTR,
  recordTypes.MX,
]);

/** @throws {MessageError} */
export function decodeMessage(bytes: Uint8Array): Message {
  const reader = new Reader(bytes);
  if (bytes.length < headerBytes) throw new MessageError(`${bytes.length} bytes are no message`);
  const id = reader.uint16();
  const flags = reader.uint16();
  const asked = reader.uint16();
  const counts = [reader.uint16(), reader.uint16(), reader.uint16()];
  const bit = (at: number) => (flags >> at & 1) === 1;
  const minSectionBytes = counts.reduce((sum, count) => sum + count * optBytes, asked * 5);
  if (minSectionBytes > bytes.length - headerBytes) {
    throw new MessageError("the header counts more records than the message has");
  }
  const questions = times(asked, () => reader.question());
  const [answers = [], authorities = [], rest = []] = counts.map((count) => times(count, () => reader.record()));
  const opt = rest.find((record) => record.type === recordTypes.OPT);
  return {
    id,
    isResponse: bit(15),
    opcode: flags >> 11 & 15,
    isAuthoritative: bit(10),
    isTruncated: bit(9),
    recursionDesired: bit(8),
    recursionAvailable: bit(7),
    authenticData: bit(5),
    checkingDisabled: bit(4),
    rcode: flags & 15 | (opt === undefined ? 0 : (opt.ttlSeconds >>> 24) << 4),
    questions,
    answers,
    authorities,
    additionals: rest.filter((record) => record.type !== recordTypes.OPT),
    edns: opt === undefined ? null : ednsOf(opt),
  };
}

function times<T>(count: number, read: () => T): T[] {
  const all: T[] = [];
  while (all.length < count) all.push(read());
  return all;
}

function ednsOf({ class: udpBytes, ttlSeconds: flags }: ResourceRecord): Edns {
  return { udpBytes, version: flags >>> 16 & 255, dnssecOk: (flags >>> 15 & 1) === 1 };
}

class Reader {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  #offset = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  #take(length: number): number {
    const at = this.#offset;
    if (at + length > this.#bytes.length) throw new MessageError("the message ends too early");
    this.#offset += length;
    return at;
  }

  uint16(): number {
    return this.#view.getUint16(this.#take(2));
  }

  #uint32(): number {
    return this.#view.getUint32(this.#take(4));
  }

  question(): Question {
    return { name: this.#name(), type: this.uint16(), class: this.uint16() };
  }

  record(): ResourceRecord {
    const name = this.#name();
    const type = this.uint16();
    const recordClass = this.uint16();
    const ttlSeconds = this.#uint32();
    const length = this.uint16();
    const end = this.#offset + length;
    if (end > this.#bytes.length) throw new MessageError("a record is longer than the message");
    const data = (layouts.get(type) ?? [length]).map((part) => part === "name" ? this.#name() : this.#slice(part));
    if (this.#offset !== end) throw new MessageError("the data of a record has another length than it says");
    return { name, type, class: recordClass, ttlSeconds, data };
  }

  #slice(length: number): Uint8Array {
    const at = this.#take(length);
    return this.#bytes.slice(at, at + length);
  }

  /** Reads a possibly compressed name. Each pointer must point further back than the last, which rules out loops. */
  #name(): Name {
    const labels: string[] = [];
    let at = this.#offset;
    let before = at;
    let end: number | null = null;
    let length = 1;
    for (;;) {
      const byte = this.#bytes[at];
      if (byte === undefined) throw new MessageError("a name is longer than the message");
      if (byte === 0) break;
      if (byte >= 0xc0) {
        const low = this.#bytes[at + 1];
        if (low === undefined) throw new MessageError("a name is longer than the message");
        end ??= at + 2;
        at = (byte & 0x3f) << 8 | low;
        if (at >= before) throw new MessageError("a name has a compression loop");
        before = at;
        continue;
      }
      if (byte > maxLabelBytes) throw new MessageError("a label of an unknown kind");
      length += 1 + byte;
      if (length > maxNameBytes) throw new MessageError("a name is too long");
      if (at + 1 + byte > this.#bytes.length) throw new MessageError("a name is longer than the message");
      let label = "";
      for (let i = 1; i <= byte; i++) label += String.fromCharCode(this.#view.getUint8(at + i));
      labels.push(label);
      at += 1 + byte;
    }
    this.#offset = end ?? at + 1;
    return labels;
  }
}

/** @param maxBytes records beyond it are dropped, which sets TC unless they are only additional records */
export function encodeMessage(message: Message, maxBytes = 0xffff): Uint8Array {
  const writer = new Writer();
  const { edns } = message;
  const availableBytes = maxBytes - (edns === null ? 0 : optBytes);
  writer.skip(headerBytes);
  for (const question of message.questions) writer.question(question);
  let isTruncated = message.isTruncated;
  const counts = [message.answers, message.authorities, message.additionals].map((records, section) => {
    if (isTruncated && section > 0) return 0;
    const count = writer.records(records, availableBytes);
    if (section < 2 && count < records.length) isTruncated = true;
    return count;
  });
  if (edns !== null) writer.opt(edns, message.rcode);
  const [answers = 0, authorities = 0, additionals = 0] = counts;
  const flags = [
    [message.isResponse, 15],
    [message.isAuthoritative, 10],
    [isTruncated, 9],
    [message.recursionDesired, 8],
    [message.recursionAvailable, 7],
    [message.authenticData, 5],
    [message.checkingDisabled, 4],
  ] as const;
  const set = flags.reduce((bits, [isSet, at]) => isSet ? bits | 1 << at : bits, message.opcode << 11);
  const header = [message.id, set | message.rcode & 15, message.questions.length, answers, authorities];
  return writer.finish([...header, additionals + (edns === null ? 0 : 1)]);
}

/** A node in the compression trie: the offset of a suffix's first occurrence, and its extensions by one label. */
interface Suffix {
  at: number;
  longer: Map<string, Suffix> | null;
}

/** Encodes into a plain array, because growing a typed array's off-heap buffer costs more than a typical response. */
class Writer {
  readonly #bytes: number[] = [];
  /** The trie of the names written so far, starting from their last label. */
  readonly #root: Suffix = { at: Infinity, longer: null };

  skip(length: number): number {
    for (let i = 0; i < length; i++) this.#bytes.push(0);
    return this.#bytes.length - length;
  }

  #uint16(value: number, at = this.#bytes.length): void {
    this.#bytes[at] = value >> 8 & 255;
    this.#bytes[at + 1] = value & 255;
  }

  #uint32(value: number): void {
    this.#uint16(value >>> 16);
    this.#uint16(value & 0xffff);
  }

  #name(name: Name, compress: boolean): void {
    const suffixes: Suffix[] = [];
    for (let i = name.length - 1, shorter = this.#root; i >= 0; i--) {
      shorter = (shorter.longer ??= new Map()).getOrInsert(lowerLabel(name[i] ?? ""), { at: Infinity, longer: null });
      suffixes.push(shorter);
    }
    for (const label of name) {
      const suffix = suffixes.pop() ?? this.#root;
      if (compress && suffix.at <= maxPointerOffset) return this.#uint16(0xc000 | suffix.at);
      suffix.at = Math.min(suffix.at, this.#bytes.length);
      this.#bytes.push(label.length);
      for (let i = 0; i < label.length; i++) this.#bytes.push(label.charCodeAt(i));
    }
    this.#bytes.push(0);
  }

  question({ name, type, class: questionClass }: Question): void {
    this.#name(name, true);
    this.#uint16(type);
    this.#uint16(questionClass);
  }

  /** Writes as many records as fit before offset `room`, and returns their count. */
  records(records: readonly ResourceRecord[], room: number): number {
    for (const [i, record] of records.entries()) {
      const start = this.#bytes.length;
      this.#record(record);
      if (this.#bytes.length <= room) continue;
      this.#bytes.length = start;
      this.#root.longer = null; // Some suffixes may point into the discarded bytes.
      return i;
    }
    return records.length;
  }

  #record({ name, type, class: recordClass, ttlSeconds, data }: ResourceRecord): void {
    this.#name(name, true);
    this.#uint16(type);
    this.#uint16(recordClass);
    this.#uint32(ttlSeconds);
    const at = this.skip(2);
    for (const part of data) {
      if (part instanceof Uint8Array) { for (const byte of part) this.#bytes.push(byte); }
      else this.#name(part, compressible.has(type));
    }
    this.#uint16(this.#bytes.length - at - 2, at);
  }

  opt({ udpBytes, version, dnssecOk }: Edns, rcode: number): void {
    this.#bytes.push(0);
    this.#uint16(recordTypes.OPT);
    this.#uint16(udpBytes);
    this.#uint32(((rcode >> 4) << 24 | version << 16 | (dnssecOk ? 1 << 15 : 0)) >>> 0);
    this.#uint16(0);
  }

  finish(header: readonly number[]): Uint8Array {
    header.forEach((value, i) => this.#uint16(value, 2 * i));
    return new Uint8Array(this.#bytes);
  }
}
