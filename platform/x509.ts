/** The content of a PKCS#10 request whose signature has been verified. */
export interface CertificateRequest {
  readonly commonName: string;
  readonly organizations: readonly string[];
  readonly dnsNames: readonly string[];
  readonly ipAddresses: readonly string[];
  readonly emailAddresses: readonly string[];
  readonly uris: readonly string[];
}

export interface PublicKey {
  /** SubjectPublicKeyInfo in base64. */
  readonly publicKey: string;
  /** The key type as named in a podCertificate volume: `RSA3072`, `ECDSAP256` or `ED25519`. */
  readonly keyType: string;
}

/** Milliseconds since 1970. */
export interface Validity {
  readonly notBefore: number;
  readonly notAfter: number;
}

export interface CertificateInfo extends Pick<PublicKey, "publicKey">, Validity {
  readonly isAuthority: boolean;
}

export interface SignRequest {
  readonly requestPem: string;
  /** If set, the certificate has these names and no subject, regardless of the request. */
  readonly names?: Pick<CertificateRequest, "uris" | "dnsNames">;
  /** Key usages as named in certificates.k8s.io, such as `digital signature` and `client auth`. */
  readonly usages: readonly string[];
  /** Milliseconds since 1970. */
  readonly notBefore: number;
  /** Milliseconds since 1970. It is capped at the CA's own expiry. */
  readonly notAfter: number;
  /** The serial number, positive. */
  readonly serial: Uint8Array;
}

/** X.509 (RFC 5280) and PKCS#10 (RFC 2986), as far as certificates.k8s.io needs them. */
export interface Certificates {
  /** @throws Error, worded as in Go, if the request is malformed or its signature is invalid */
  readRequest(pem: string): Promise<CertificateRequest & PublicKey>;
  /** Issues a PEM certificate for the request's key, subject and alternative names. */
  sign(authority: { readonly cert: string; readonly key: string }, request: SignRequest): Promise<string>;
  /** Returns a certificate's expiry in epoch milliseconds, or null if it cannot be parsed. */
  notAfter(pem: string): Promise<number | null>;
  read(der: Uint8Array): Promise<CertificateInfo | null>;
  /** Generates a PKCS#8 PEM key, and an empty DER request that only proves possession of it. */
  makeKey(keyType: string): Promise<{ readonly key: string; readonly request: Uint8Array }>;
  makeAuthority(name: string, validity: Validity): Promise<KeyPair>;
}

/** A certificate, optionally with its chain, and its private key, all in PEM. */
export interface KeyPair {
  readonly cert: string;
  readonly key: string;
}
