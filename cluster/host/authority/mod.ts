import "reflect-metadata";
import * as x509 from "@peculiar/x509";
import { readPem, writePem } from "../../../base/pem.ts";
import { caValidityDays, type CertificateDefinition, leafValidityDays } from "../../model/mod.ts";

export interface KeyPair {
  readonly cert: string;
  readonly key: string;
}

export interface CertificateAuthority extends KeyPair {
  /** Issues a leaf valid for {@linkcode leafValidityDays}. */
  issue(request: LeafRequest): Promise<KeyPair>;
}

export interface LeafRequest extends Omit<CertificateDefinition, "file" | "authority"> {
  /** The pair that the new certificate replaces. The key is kept. */
  readonly replaces?: KeyPair;
}

export const algorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
const dayMs = 86_400_000;
/** Certificates, also those in kubeconfigs and on other machines, stay valid when a clock is set back by up to a year. */
const backdateMs = 366 * dayMs;

export async function newKey(): Promise<{ pair: CryptoKeyPair; pem: string }> {
  const pair = await crypto.subtle.generateKey(algorithm, true, ["sign", "verify"]) as CryptoKeyPair;
  return { pair, pem: await exportKey(pair.privateKey) };
}

async function exportKey(key: CryptoKey): Promise<string> {
  const [type, format] = key.type === "private" ? ["PRIVATE KEY", "pkcs8"] as const : ["PUBLIC KEY", "spki"] as const;
  return writePem({ type, bytes: new Uint8Array(await crypto.subtle.exportKey(format, key)) });
}

function serialNumber(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  bytes[0] = (bytes[0] as number) & 0x7f; // RFC 5280 4.1.2.2 requires a positive serial number.
  return bytes.toHex();
}

function subjectOf(commonName: string, organizations: readonly string[] = []): x509.JsonName {
  return [...organizations.map((organization) => ({ O: [organization] })), { CN: [commonName] }];
}

function authority(cert: string, keyPem: string, caCert: x509.X509Certificate, caKey: CryptoKey): CertificateAuthority {
  return {
    cert,
    key: keyPem,
    async issue(request) {
      const { replaces } = request;
      const leaf = replaces === undefined
        ? await newKey()
        : { pem: replaces.key, pair: { publicKey: new x509.X509Certificate(replaces.cert).publicKey } };
      const usages = [
        ...(request.usage !== "client" ? [x509.ExtendedKeyUsage.serverAuth] : []),
        ...(request.usage !== "server" ? [x509.ExtendedKeyUsage.clientAuth] : []),
      ];
      const names = (request.names ?? []).map((value): x509.JsonGeneralName => ({
        type: /^[0-9.]+$/.test(value) ? "ip" : "dns",
        value,
      }));
      const certificate = await x509.X509CertificateGenerator.create({
        serialNumber: serialNumber(),
        subject: subjectOf(request.commonName, request.organizations),
        issuer: caCert.subject,
        notBefore: new Date(Date.now() - backdateMs),
        notAfter: new Date(Date.now() + leafValidityDays * dayMs),
        publicKey: leaf.pair.publicKey,
        signingKey: caKey,
        signingAlgorithm: algorithm,
        extensions: [
          new x509.BasicConstraintsExtension(false, undefined, true),
          new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
          new x509.ExtendedKeyUsageExtension(usages),
          ...(names.length > 0 ? [new x509.SubjectAlternativeNameExtension(names)] : []),
          await x509.AuthorityKeyIdentifierExtension.create(caCert.publicKey),
        ],
      });
      return { cert: certificate.toString("pem") + "\n", key: leaf.pem };
    },
  };
}

export async function loadAuthority({ cert, key }: KeyPair): Promise<CertificateAuthority> {
  return authority(cert, key, new x509.X509Certificate(cert), await importKey(key));
}

/**
 * Reissues a certificate with the same key and subject, valid for a full lifetime from `now`. It keeps the earlier
 * `notBefore`, so that clients with slow clocks accept it.
 * @param by the issuer, which for a CA is the certificate itself
 * @param now milliseconds since 1970
 */
export async function renewCertificate(cert: string, by: KeyPair, now: number): Promise<string> {
  const old = new x509.X509Certificate(cert);
  const signer = new x509.X509Certificate(by.cert);
  const renewed = await x509.X509CertificateGenerator.create({
    serialNumber: serialNumber(),
    subject: old.subject,
    issuer: signer.subject,
    notBefore: new Date(Math.min(old.notBefore.getTime(), now - backdateMs)),
    notAfter: new Date(now + (cert === by.cert ? caValidityDays : leafValidityDays) * dayMs),
    publicKey: old.publicKey,
    signingKey: await importKey(by.key),
    signingAlgorithm: algorithm,
    extensions: old.extensions,
  });
  return renewed.toString("pem") + "\n";
}

/** Issues a certificate with the subject and extensions of `cert`, for a new key and from another CA. */
export async function reissueCertificate(cert: string, by: KeyPair): Promise<KeyPair> {
  const { pair, pem } = await newKey();
  return { cert: await signAgain(cert, by, pair.publicKey, leafValidityDays), key: pem };
}

/** Certifies a CA by another one, so that those who trust `by` accept what that CA issues. */
export function crossSign(cert: string, by: KeyPair): Promise<string> {
  return signAgain(cert, by, new x509.X509Certificate(cert).publicKey, caValidityDays);
}

async function signAgain(
  cert: string,
  by: KeyPair,
  publicKey: CryptoKey | x509.PublicKey,
  days: number,
): Promise<string> {
  const old = new x509.X509Certificate(cert);
  const signer = new x509.X509Certificate(by.cert);
  const signed = await x509.X509CertificateGenerator.create({
    serialNumber: serialNumber(),
    subject: old.subjectName,
    issuer: signer.subjectName,
    notBefore: new Date(Date.now() - backdateMs),
    notAfter: new Date(Date.now() + days * dayMs),
    publicKey,
    signingKey: await importKey(by.key),
    signingAlgorithm: algorithm,
    extensions: [
      ...old.extensions.filter((each) => !(each instanceof x509.AuthorityKeyIdentifierExtension)),
      await x509.AuthorityKeyIdentifierExtension.create(signer.publicKey),
    ],
  });
  return signed.toString("pem") + "\n";
}

export function importKey(pem: string): Promise<CryptoKey> {
  const der = new Uint8Array(readPem(pem)[0]?.bytes ?? []);
  return crypto.subtle.importKey("pkcs8", der, algorithm, true, ["sign"]);
}

/** Creates a self-signed certificate authority (ECDSA P-256). */
export async function createAuthority(commonName: string): Promise<CertificateAuthority> {
  const { pair, pem: keyPem } = await newKey();
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    serialNumber: serialNumber(),
    name: subjectOf(commonName),
    notBefore: new Date(Date.now() - backdateMs),
    notAfter: new Date(Date.now() + caValidityDays * dayMs),
    keys: pair,
    signingAlgorithm: algorithm,
    extensions: [
      new x509.BasicConstraintsExtension(true, undefined, true),
      new x509.KeyUsagesExtension(
        x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign | x509.KeyUsageFlags.digitalSignature,
        true,
      ),
      await x509.SubjectKeyIdentifierExtension.create(pair.publicKey),
    ],
  });
  return authority(certificate.toString("pem") + "\n", keyPem, certificate, pair.privateKey);
}

/** Creates the ES256 key pair that signs ServiceAccount tokens, as PKCS#8 and SPKI PEM. */
export async function createSigningKey(): Promise<{ privateKey: string; publicKey: string }> {
  const { pair, pem: privateKey } = await newKey();
  return { privateKey, publicKey: await exportKey(pair.publicKey) };
}
