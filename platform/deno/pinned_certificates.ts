import type { X509Certificate } from "node:crypto";
import { isIP } from "node:net";
import type { TLSSocket } from "node:tls";
import { certificatesOf } from "./authorities.ts";

/** serverAuth and anyExtendedKeyUsage. */
const serverUsages = ["1.3.6.1.5.5.7.3.1", "2.5.29.37.0"];

/**
 * The certificates of a bundle that may serve `hostname` today. Go trusts a server that presents one of them, whoever
 * signed it, and envtest's bundles hold nothing else; Deno's TLS looks for issuers only.
 */
export function pinnedCertificates(bundle: string | undefined, hostname: string): X509Certificate[] {
  const now = Date.now();
  try {
    return certificatesOf(bundle ?? "").filter((it) =>
      names(it, hostname) && Date.parse(it.validFrom) <= now && now <= Date.parse(it.validTo) &&
      (it.keyUsage?.some((usage) => serverUsages.includes(usage)) ?? true)
    );
  } catch {
    return []; // TLS says what is wrong with the bundle.
  }
}

function names(certificate: X509Certificate, hostname: string): boolean {
  if (isIP(hostname) !== 0) return certificate.checkIP(hostname) !== undefined;
  // As Go: the common name does not count.
  const wanted = [hostname, hostname.replace(/^[^.]+/, "*")].map((name) => `dns:${name.toLowerCase()}`);
  return (certificate.subjectAltName ?? "").toLowerCase().split(", ").some((name) => wanted.includes(name));
}

/** After the handshake, which has proved that the server holds its certificate's key. */
export function isTrusted(socket: TLSSocket, pinned: readonly X509Certificate[]): boolean {
  if (socket.authorized) return true;
  const { raw } = socket.getPeerCertificate() ?? {};
  return raw !== undefined && pinned.some((it) => it.raw.equals(raw));
}
