import { sha256 } from "@noble/hashes/sha2.js";
import { utf8 } from "../base/bytes.ts";

/** Returns the hex SHA-256 of `text`. WebCrypto would be asynchronous, and a browser has no node:crypto. */
export function sha256Hex(text: string): string {
  return sha256(utf8(text)).toHex();
}
