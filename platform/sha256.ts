import process from "node:process";

/** SHA-256 of UTF-8 text, in hexadecimal. WebCrypto's is asynchronous; node:crypto is loaded at the first call. */
export function digestOf(text: string): string {
  return process.getBuiltinModule("node:crypto").createHash("sha256").update(text).digest("hex");
}
