import { normalizeToAscii } from "./typed_text.ts";
import { ValueError } from "./value_error.ts";

/** Unit prefixes in ascending order. They are powers of 1000, or of 1024 when followed by `i`. */
const prefixes = "kmgtpe";

/** `8589934592`, `8Gi`, `1.5GiB`, `1,5 Gi`, `2 GB` -> bytes. */
export function parseByteCount(text: string): number {
  const value = normalizeToAscii(text);
  const [, number = "", prefix = "", binary, unit] = /^(\d+(?:[.,]\d+)?) ?([kmgtpe]?)(i?)(b|bytes?)?$/i.exec(value) ??
    [];
  if (number === "" || (prefix === "" && binary === "i")) throw new ValueError("Not a size such as 512Mi, 8Gi or 2GB.");
  // In Kubernetes `m` means milli, which is never intended for bytes.
  if (prefix === "m" && binary === "" && unit === undefined) {
    throw new ValueError(`Ambiguous: write ${number}M for megabytes or ${number}Mi for mebibytes.`);
  }
  if (/^\d+,\d{3}$/.test(number)) {
    const rest = value.slice(number.length).trim();
    throw new ValueError(`Ambiguous: write ${number.replace(",", "")}${rest} or ${number.replace(",", ".")}${rest}.`);
  }
  const power = prefix === "" ? 0 : prefixes.indexOf(prefix.toLowerCase()) + 1;
  const bytes = Number(number.replace(",", ".")) * (binary === "" ? 1_000 : 1_024) ** power;
  if (power === 0 && !Number.isInteger(bytes)) throw new ValueError("Not a whole number of bytes.");
  if (!Number.isSafeInteger(Math.round(bytes))) throw new ValueError("More bytes than any disk has.");
  return Math.round(bytes);
}
