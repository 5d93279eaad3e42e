import "reflect-metadata";
import * as x509 from "@peculiar/x509";
import type { CertificateInfo, CertificateRequest, KeyPair, PublicKey, SignRequest, Validity } from "../x509.ts";

/** Matches the PEM block of a certificate request, as Go's pem.Decode does. */
const requestPem = /-----BEGIN CERTIFICATE REQUEST-----([\s\S]*?)-----END CERTIFICATE REQUEST-----/;

const subjectAlternativeName = "2.5.29.17";

export async function readRequest(pem: string): Promise<CertificateRequest & PublicKey> {
  const request = parse(pem);
  let verified = false;
  try {
    verified = await request.verify();
  } catch {
    throw new Error("x509: cannot verify signature: algorithm unimplemented");
  }
  if (!verified) throw new Error("x509: signature of the certificate request does not verify");
  const names = alternativeNames(request);
  const of = (type: string) => names.filter((name) => name.type === type).map((name) => name.value);
  return {
    commonName: request.subjectName.getField("CN")[0] ?? "",
    organizations: request.subjectName.getField("O"),
    dnsNames: of("dns"),
    ipAddresses: of("ip"),
    emailAddresses: of("email"),
    uris: of("url"),
    publicKey: request.publicKey.toString("base64"),
    keyType: keyTypeOf(request.publicKey),
  };
}

export async function sign(
  authority: { readonly cert: string; readonly key: string },
  wanted: SignRequest,
): Promise<string> {
  const request = parse(wanted.requestPem);
  const issuer = new x509.X509Certificate(authority.cert);
  const names = wanted.names === undefined ? alternativeNames(request) : [
    ...wanted.names.uris.map((value) => ({ type: "url", value } as const)),
    ...wanted.names.dnsNames.map((value) => ({ type: "dns", value } as const)),
  ];
  const signingKey = await importCaKey(authority.key);
  const certificate = await x509.X509CertificateGenerator.create({
    serialNumber: serialText(wanted.serial),
    subject: wanted.names === undefined ? request.subjectName : [],
    issuer: issuer.subjectName,
    notBefore: new Date(wanted.notBefore),
    notAfter: new Date(Math.min(wanted.notAfter, issuer.notAfter.getTime())),
    publicKey: request.publicKey,
    signingKey: signingKey.key,
    signingAlgorithm: signingKey.algorithm,
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      ...usageExtensions(wanted.usages),
      // RFC 5280 4.2.1.6 requires the extension to be critical if the subject is empty.
      ...(names.length > 0 ? [new x509.SubjectAlternativeNameExtension(names, wanted.names !== undefined)] : []),
      await x509.AuthorityKeyIdentifierExtension.create(issuer.publicKey),
    ],
  });
  return `${certificate.toString("pem")}\n`;
}

export function selfSigned(host: string, days: number): Promise<KeyPair> {
  const dayMs = 86_400_000;
  // Backdate by a day, for machines whose clocks are behind.
  return createSelfSigned(host, { notBefore: Date.now() - dayMs, notAfter: Date.now() + days * dayMs }, [
    ...usageExtensions(["server auth"]),
    new x509.SubjectAlternativeNameExtension([{ type: "dns", value: host }]),
  ]);
}

export function createCa(name: string, validity: Validity): Promise<KeyPair> {
  return createSelfSigned(name, validity, [
    new x509.BasicConstraintsExtension(true, 0, true),
    ...usageExtensions(["cert sign"]),
  ]);
}

async function createSelfSigned(name: string, validity: Validity, extensions: x509.Extension[]): Promise<KeyPair> {
  const { keys, key, signingAlgorithm } = await generate("ECDSAP256");
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    name: [{ CN: [name] }],
    notBefore: new Date(validity.notBefore),
    notAfter: new Date(validity.notAfter),
    keys,
    signingAlgorithm,
    extensions: [...extensions, await x509.SubjectKeyIdentifierExtension.create(keys.publicKey)],
  });
  return { cert: `${certificate.toString("pem")}\n`, key };
}

export async function makeKey(keyType: string): Promise<{ key: string; request: Uint8Array }> {
  const { key, ...signing } = await generate(keyType);
  return { key, request: new Uint8Array((await x509.Pkcs10CertificateRequestGenerator.create(signing)).rawData) };
}

const anyRsa = { name: "RSASSA-PKCS1-v1_5", hash: "SHA-256", publicExponent: new Uint8Array([1, 0, 1]) };
const algorithms = new Map(Object.entries({
  RSA3072: { ...anyRsa, modulusLength: 3072 },
  RSA4096: { ...anyRsa, modulusLength: 4096 },
  ECDSAP256: { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" },
  ECDSAP384: { name: "ECDSA", namedCurve: "P-384", hash: "SHA-384" },
  ECDSAP521: { name: "ECDSA", namedCurve: "P-521", hash: "SHA-512" },
  ED25519: { name: "Ed25519" },
}));

async function generate(keyType: string) {
  const signingAlgorithm = algorithms.get(keyType);
  if (signingAlgorithm === undefined) throw new Error(`unknown key type "${keyType}"`);
  // All supported algorithms are asymmetric.
  const keys = await crypto.subtle.generateKey(signingAlgorithm, true, ["sign", "verify"]) as CryptoKeyPair;
  const key = x509.PemConverter.encode(await crypto.subtle.exportKey("pkcs8", keys.privateKey), "PRIVATE KEY");
  return { keys, key: `${key}\n`, signingAlgorithm };
}

function keyTypeOf({ algorithm }: x509.PublicKey): string {
  if ("modulusLength" in algorithm) return `RSA${algorithm.modulusLength}`;
  const curve = "namedCurve" in algorithm ? String(algorithm.namedCurve) : "";
  return algorithm.name === "ECDSA" ? `ECDSA${curve.replace("-", "")}` : (curve || algorithm.name).toUpperCase();
}

export function parseCertificate(der: Uint8Array): CertificateInfo | null {
  // Require DER, because the library would also accept PEM and hex.
  if (der[0] !== 0x30) return null;
  try {
    const certificate = new x509.X509Certificate(new Uint8Array(der));
    return {
      isAuthority: certificate.getExtension(x509.BasicConstraintsExtension)?.ca === true,
      publicKey: certificate.publicKey.toString("base64"),
      notBefore: certificate.notBefore.getTime(),
      notAfter: certificate.notAfter.getTime(),
    };
  } catch {
    return null;
  }
}

export function notAfter(pem: string): number | null {
  try {
    return new x509.X509Certificate(pem).notAfter.getTime();
  } catch {
    return null;
  }
}

function parse(pem: string): x509.Pkcs10CertificateRequest {
  const body = requestPem.exec(pem)?.[1];
  if (body === undefined) throw new Error("PEM block type must be CERTIFICATE REQUEST");
  try {
    const der = Uint8Array.from(atob(body.replace(/\s/g, "")), (letter) => letter.charCodeAt(0));
    return new x509.Pkcs10CertificateRequest(der);
  } catch {
    throw new Error("asn1: structure error: the certificate request cannot be read");
  }
}

function alternativeNames(request: x509.Pkcs10CertificateRequest): x509.JsonGeneralNames {
  const extension = request.extensions.find(({ type }) => type === subjectAlternativeName);
  if (extension === undefined) return [];
  return new x509.SubjectAlternativeNameExtension(extension.rawData).names.toJSON();
}

async function importCaKey(pem: string): Promise<{ key: CryptoKey; algorithm: { name: string; hash: string } }> {
  const der = x509.PemConverter.decodeFirst(pem);
  const ecdsa = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
  const rsa = { name: "RSASSA-PKCS1-v1_5", hash: "SHA-256" };
  try {
    return { key: await crypto.subtle.importKey("pkcs8", der, ecdsa, false, ["sign"]), algorithm: ecdsa };
  } catch {
    return { key: await crypto.subtle.importKey("pkcs8", der, rsa, false, ["sign"]), algorithm: rsa };
  }
}

function serialText(bytes: Uint8Array): string {
  // Clear the top bit, because RFC 5280 4.1.2.2 requires a positive serial number.
  return Array.from(bytes, (byte, at) => (at === 0 ? byte & 0x7f : byte).toString(16).padStart(2, "0")).join("");
}

const keyUsages: Readonly<Record<string, x509.KeyUsageFlags>> = {
  signing: x509.KeyUsageFlags.digitalSignature,
  "digital signature": x509.KeyUsageFlags.digitalSignature,
  "content commitment": x509.KeyUsageFlags.nonRepudiation,
  "key encipherment": x509.KeyUsageFlags.keyEncipherment,
  "key agreement": x509.KeyUsageFlags.keyAgreement,
  "data encipherment": x509.KeyUsageFlags.dataEncipherment,
  "cert sign": x509.KeyUsageFlags.keyCertSign,
  "crl sign": x509.KeyUsageFlags.cRLSign,
  "encipher only": x509.KeyUsageFlags.encipherOnly,
  "decipher only": x509.KeyUsageFlags.decipherOnly,
};

const pkix = "1.3.6.1.5.5.7.3";
const extendedKeyUsages: Readonly<Record<string, string>> = {
  any: "2.5.29.37.0",
  "server auth": `${pkix}.1`,
  "client auth": `${pkix}.2`,
  "code signing": `${pkix}.3`,
  "email protection": `${pkix}.4`,
  "s/mime": `${pkix}.4`,
  "ipsec end system": `${pkix}.5`,
  "ipsec tunnel": `${pkix}.6`,
  "ipsec user": `${pkix}.7`,
  timestamping: `${pkix}.8`,
  "ocsp signing": `${pkix}.9`,
  "microsoft sgc": "1.3.6.1.4.1.311.10.3.3",
  "netscape sgc": "2.16.840.1.113730.4.1",
};

function usageExtensions(usages: readonly string[]): x509.Extension[] {
  let flags = 0;
  for (const usage of usages) flags |= keyUsages[usage] ?? 0;
  const purposes = [...new Set(usages.flatMap((usage) => extendedKeyUsages[usage] ?? []))];
  return [
    ...(flags === 0 ? [] : [new x509.KeyUsagesExtension(flags, true)]),
    ...(purposes.length === 0 ? [] : [new x509.ExtendedKeyUsageExtension(purposes)]),
  ];
}
