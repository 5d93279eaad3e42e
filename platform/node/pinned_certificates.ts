import { X509Certificate } from "node:crypto";
import { isIP } from "node:net";
import type { TLSSocket } from "node:tls";

/** The DER of the object identifiers extKeyUsage, serverAuth and anyExtendedKeyUsage. */
const extendedUsage = "0603551d25";
const serverUsages = ["06082b06010505070301", "0604551d2500"] as const;

export function parseCertificates(pem: string): X509Certificate[] {
  const found = pem.match(/-----BEGIN CERTIFICATE-----[\s\S]*?-----END CERTIFICATE-----/g) ?? [];
  return found.map((text) => new X509Certificate(text));
}

/**
 * Returns the certificates in a CA bundle that are currently valid for serving `hostname`. Go trusts a server that
 * presents one of them, whatever its issuer, and envtest relies on that. Deno's TLS only looks for issuers.
 */
export function pinnedCertificates(bundle: string | undefined, hostname: string): X509Certificate[] {
  const now = Date.now();
  try {
    return parseCertificates(bundle ?? "").filter((it) =>
      matchesHost(it, hostname) && Date.parse(it.validFrom) <= now && now <= Date.parse(it.validTo) &&
      mayServe(it)
    );
  } catch {
    return []; // The TLS handshake will report the invalid bundle.
  }
}

/** Whether the certificate allows server auth. It searches the DER, because Deno's `keyUsage` omits extended usages. */
function mayServe({ raw }: X509Certificate): boolean {
  return !raw.includes(extendedUsage, 0, "hex") || serverUsages.some((usage) => raw.includes(usage, 0, "hex"));
}

function matchesHost(certificate: X509Certificate, hostname: string): boolean {
  if (isIP(hostname) !== 0) return certificate.checkIP(hostname) !== undefined;
  // As in Go, the common name is ignored.
  const acceptedNames = [hostname, hostname.replace(/^[^.]+/, "*")].map((name) => `dns:${name.toLowerCase()}`);
  return (certificate.subjectAltName ?? "").toLowerCase().split(", ").some((name) => acceptedNames.includes(name));
}

/** Whether the server is CA-verified or pinned. Call it after the handshake, which proves possession of the key. */
export function isTrusted(socket: TLSSocket, pinned: readonly X509Certificate[]): boolean {
  if (socket.authorized) return true;
  const { raw } = socket.getPeerCertificate() ?? {};
  return raw !== undefined && pinned.some((it) => it.raw.equals(raw));
}
