type Bytes = Uint8Array;

/** Symmetric ciphers. They are synchronous because they run between the store's events and the watch cache. */
export interface Ciphers {
  /** Uses a 12-byte nonce and appends a 16-byte tag. The key length selects the AES variant. */
  sealGcm(key: Bytes, nonce: Bytes, plain: Bytes, associated: Bytes): Bytes;
  /** @throws Error if authentication fails */
  openGcm(key: Bytes, nonce: Bytes, sealed: Bytes, associated: Bytes): Bytes;
  /** Encrypts with AES-CBC and PKCS #7 padding. The result is not authenticated. */
  encryptCbc(key: Bytes, iv: Bytes, plain: Bytes): Bytes;
  /** @throws Error when the padding is wrong */
  decryptCbc(key: Bytes, iv: Bytes, text: Bytes): Bytes;
  /** NaCl's secretbox: XSalsa20 and Poly1305, a key of 32 bytes, a nonce of 24. */
  sealBox(key: Bytes, nonce: Bytes, plain: Bytes): Bytes;
  /** @throws Error if authentication fails */
  openBox(key: Bytes, nonce: Bytes, sealed: Bytes): Bytes;
}
