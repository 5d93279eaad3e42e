import type { Address, ByteConnection, StreamListener } from "./network.ts";
import type { KeyPair } from "./x509.ts";

export interface TlsListenOptions {
  /** The ALPN protocols, in order of preference. */
  readonly alpn: readonly string[];
  /** Called on each handshake with the lower-case SNI name, or "". Returning undefined fails the handshake. */
  readonly certificateFor: (serverName: string) => KeyPair | undefined;
}

/** TLS byte streams with certificate selection by SNI. The simulator does not implement them. */
export interface TlsStreams {
  listen(
    address: Address,
    options: TlsListenOptions,
    /** `protocol` is the one that ALPN chose, or "". */
    accept: (connection: ByteConnection, serverName: string, protocol: string) => void,
  ): Promise<StreamListener>;
  /** Dials without verifying the server's certificate. @throws NetworkError, or the signal's reason */
  dialUnverified(address: Address, options: { alpn: string; signal: AbortSignal }): Promise<ByteConnection>;
  /** Returns the DNS names and the expiry in epoch ms. @throws Error if a server cannot use the pair */
  inspect(pair: KeyPair): { names: string[]; notAfter: number };
}
