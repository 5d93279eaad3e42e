import { fromLatin1, toLatin1, utf8 } from "../../base/bytes.ts";

/**
 * Encodes user names in HTTP headers. Values are UTF-8 bytes, one per JavaScript character. Extra keys are part of the
 * header name, so they are lowercased (ASCII only), and "%" and illegal bytes are percent-encoded.
 * @see client-go transport/round_trippers.go, headerKeyEscape; apiserver headerrequest, unescapeExtraKey
 */

const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

export function decodeUtf8Header(value: string): string | null {
  try {
    return decoder.decode(fromLatin1(value));
  } catch {
    return null;
  }
}

export function encodeUtf8Header(text: string): string {
  return toLatin1(utf8(text));
}

export function escapeKey(key: string): string {
  return encodeUtf8Header(key).replace(
    /[^a-z0-9!#$&'*+.^_`|~-]/g,
    (byte) =>
      /[A-Z]/.test(byte) ? byte.toLowerCase() : `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, "0")}`,
  );
}
