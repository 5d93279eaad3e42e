import { recordTypes, type ResourceRecord, typeText } from "./message.ts";
import { nameText } from "./names.ts";

/** Formats a record as dig does: `web.default.svc.cluster.local. 5 IN A 10.64.240.20`. */
export function recordText(record: ResourceRecord): string {
  return `${nameText(record.name)} ${record.ttlSeconds} IN ${typeText(record.type)} ${dataText(record)}`;
}

function dataText({ type, data }: ResourceRecord): string {
  return data.map((part) => part instanceof Uint8Array ? bytesText(type, part) : nameText(part)).join(" ");
}

function bytesText(type: number, bytes: Uint8Array): string {
  const numbers = (size: number) =>
    Array.from(
      { length: Math.floor(bytes.length / size) },
      (_, i) => bytes.subarray(i * size, (i + 1) * size).reduce((sum, byte) => sum * 256 + byte, 0),
    );
  switch (type) {
    case recordTypes.A:
      return bytes.join(".");
    case recordTypes.AAAA:
      return numbers(2).map((group) => group.toString(16)).join(":");
    case recordTypes.MX:
    case recordTypes.SRV:
      return numbers(2).join(" ");
    case recordTypes.SOA:
      return numbers(4).join(" ");
    case recordTypes.TXT:
      return JSON.stringify(String.fromCharCode(...bytes.subarray(1)));
    default:
      return `\\# ${bytes.length} ${Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("")}`;
  }
}
