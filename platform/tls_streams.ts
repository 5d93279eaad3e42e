import type { Address, ByteConnection, StreamListener } from "./network.ts";
import type { KeyPair } from "./x509.ts";

export interface TlsListenOptions {
  /** The ALPN protocols, in order of preference. */
  readonly alpn: readonly string[];
  /** Asked at every handshake, with the name in lower case or "". Undefined: the handshake fails. */
  readonly certificateFor: (serverName: string) => KeyPair | undefined;
}

/** Byte streams under TLS for a server of many names. The simulator has none. */
export interface TlsStreams {
  listen(
    address: Address,
    options: TlsListenOptions,
    accept: (connection: ByteConnection, serverName: string) => void,
  ): Promise<StreamListener>;
  /** Any certificate will do. @throws NetworkError, or the signal's reason */
  dialUnverified(address: Address, options: { alpn: string; signal: AbortSignal }): Promise<ByteConnection>;
  /**
   * Returns a certificate's DNS names, and its end in milliseconds since 1970.
   * @throws Error that says why a server cannot use it
   */
  inspect(pair: KeyPair): { names: string[]; notAfter: number };
}
