import process from "node:process";

/** Returns the hex SHA-256 of `text`. It lazily loads node:crypto, because WebCrypto is asynchronous. */
export function sha256Hex(text: string): string {
  return process.getBuiltinModule("node:crypto").createHash("sha256").update(text).digest("hex");
}
