/** The judge's own DNS codec (RFC 1035), so that a fault in the product's cannot hide on both sides. */

const typeNumbers = {
  A: 1,
  NS: 2,
  CNAME: 5,
  SOA: 6,
  PTR: 12,
  HINFO: 13,
  MX: 15,
  TXT: 16,
  AAAA: 28,
  SRV: 33,
  HTTPS: 65,
};
const flagBits = { qr: 15, aa: 10, tc: 9, rd: 8, ra: 7, ad: 5, cd: 4 };
const rcodeNames = ["NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED"];
const optType = 41;

export type RecordType = keyof typeof typeNumbers;
export type Flag = keyof typeof flagBits;

/** A message. Records are in dig's format without the class, and in lower case except for the type. */
export interface Packet {
  readonly id: number;
  readonly flags: readonly Flag[];
  readonly rcode: string;
  readonly name: string;
  readonly type: RecordType;
  readonly answers: readonly string[];
  readonly authorities: readonly string[];
  readonly additionals: readonly string[];
  readonly edns: { readonly size: number; readonly dnssecOk: boolean } | null;
}

const uint16 = (value: number) => [value >> 8 & 255, value & 255];
const uint32 = (value: number) => [...uint16(value >>> 16), ...uint16(value)];

function nameBytes(name: string): number[] {
  const labels = name.split(".").filter((label) => label !== "");
  return [...labels.flatMap((label) => [label.length, ...new TextEncoder().encode(label)]), 0];
}

/** Encodes a record of the types that the upstream resolvers use. */
function recordBytes(record: string, asked: string): number[] {
  const [name = "", ttl, type, first = "", second = "", ...times] = record.split(" ");
  const data = type === "A"
    ? first.split(".").map(Number)
    : type === "SOA"
    ? [...nameBytes(first), ...nameBytes(second), ...[1, ...times.map(Number)].flatMap(uint32)]
    : nameBytes(first);
  const owner = name === asked.toLowerCase() ? [0xc0, 12] : nameBytes(name);
  const head = [...uint16(typeNumbers[type as RecordType]), 0, 1, ...uint32(Number(ttl)), ...uint16(data.length)];
  return [...owner, ...head, ...data];
}

export function encode({ id, flags, rcode, name, type, answers, authorities, edns }: Packet): Uint8Array {
  const bits = flags.reduce((sum, flag) => sum | 1 << flagBits[flag], rcodeNames.indexOf(rcode));
  return Uint8Array.from([
    ...[id, bits, 1, answers.length, authorities.length, edns === null ? 0 : 1].flatMap(uint16),
    ...nameBytes(name),
    ...[typeNumbers[type], 1].flatMap(uint16),
    ...[...answers, ...authorities].flatMap((record) => recordBytes(record, name)),
    ...edns === null ? [] : [0, ...[optType, edns.size, 0, edns.dnssecOk ? 0x8000 : 0, 0].flatMap(uint16)],
  ]);
}

export function decode(bytes: Uint8Array): Packet {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let at = 0;
  const short = () => view.getUint16((at += 2) - 2);
  const long = () => view.getUint32((at += 4) - 4);
  const text = (length: number) => new TextDecoder().decode(bytes.subarray(at, at += length));
  const typeOf = (number: number) => Object.entries(typeNumbers).find(([, each]) => each === number)?.[0] as RecordType;
  function name(): string {
    const length = view.getUint8(at++);
    if (length === 0) return ".";
    if (length < 0xc0) return `${text(length)}.${name()}`.replace("..", ".");
    const after = at + 1;
    at = (length & 0x3f) << 8 | view.getUint8(at);
    const found = name();
    at = after;
    return found;
  }
  function data(type: RecordType, length: number): unknown[] {
    if (type === "A") return [bytes.subarray(at, at + length).join(".")];
    if (type === "AAAA") return [Array.from({ length: 8 }, () => short().toString(16)).join(":")];
    if (type === "SRV") return [short(), short(), short(), name()];
    if (type === "TXT") return [text(length).slice(1)];
    // The serial is left out, because it is the time of day.
    return type === "SOA" ? [name(), name(), ...Array.from({ length: 5 }, long).slice(1)] : [name()];
  }
  let edns: Packet["edns"] = null;
  function record(): string[] {
    const owner = name().toLowerCase();
    const type = short();
    const size = short();
    const ttl = long();
    const length = short();
    const end = at + length;
    if (type === optType) edns = { size, dnssecOk: (ttl & 0x8000) !== 0 };
    const parts = type === optType ? null : data(typeOf(type), length);
    at = end;
    return parts === null ? [] : [`${owner} ${ttl} ${typeOf(type)} ${parts.join(" ").toLowerCase()}`];
  }
  const [id = 0, bits = 0, , ...counts] = Array.from({ length: 6 }, short);
  const question = { name: name(), type: typeOf(long() >>> 16) };
  const [answers = [], authorities = [], additionals = []] = counts.map((length) =>
    Array.from({ length }, record).flat()
  );
  const flags = (Object.keys(flagBits) as Flag[]).filter((flag) => (bits >> flagBits[flag] & 1) === 1);
  return { ...question, id, flags, rcode: rcodeNames[bits & 15] ?? "?", answers, authorities, additionals, edns };
}
