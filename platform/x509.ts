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
  /** In the words of a podCertificate volume: `RSA3072`, `ECDSAP256`, `ED25519`. */
  readonly keyType: string;
}

/** Milliseconds since 1970. */
export interface Validity {
  readonly notBefore: number;
  readonly notAfter: number;
}

export interface CertificateFacts extends Pick<PublicKey, "publicKey">, Validity {
  readonly isAuthority: boolean;
}

export interface SignRequest {
  readonly requestPem: string;
  /** The certificate has these and no subject, whatever the request says. */
  readonly names?: Pick<CertificateRequest, "uris" | "dnsNames">;
  /** `digital signature`, `client auth`, ...: certificates.k8s.io's names. */
  readonly usages: readonly string[];
  /** Milliseconds since 1970. */
  readonly notBefore: number;
  /** The same; never later than the authority's own. */
  readonly notAfter: number;
  /** The serial number, positive. */
  readonly serial: Uint8Array;
}

/** X.509 (RFC 5280) and PKCS#10 (RFC 2986), as far as certificates.k8s.io needs them. */
export interface Certificates {
  /** @throws Error with Go's words when it cannot be read, or was not signed with its own key */
  readRequest(pem: string): Promise<CertificateRequest & PublicKey>;
  /** A certificate for the request's key, subject and alternative names; PEM. */
  sign(authority: { readonly cert: string; readonly key: string }, request: SignRequest): Promise<string>;
  /** When a certificate ends, milliseconds since 1970; null when it cannot be read. */
  notAfter(pem: string): Promise<number | null>;
  /** Null when it is no certificate. */
  read(der: Uint8Array): Promise<CertificateFacts | null>;
  /** A new key (PKCS#8, PEM), and a request (DER) that says nothing but that somebody has it. */
  makeKey(keyType: string): Promise<{ readonly key: string; readonly request: Uint8Array }>;
  makeAuthority(name: string, validity: Validity): Promise<KeyPair>;
}

/** PEM: a certificate, with those above it if need be, and its key. */
export interface KeyPair {
  readonly cert: string;
  readonly key: string;
}
