import type { X509Certificate } from "node:crypto";
import { isIP } from "node:net";
import type { TLSSocket } from "node:tls";
import { certificatesOf } from "./authorities.ts";

/** The DER of the object identifiers extKeyUsage, serverAuth and anyExtendedKeyUsage. */
const [extendedUsage, ...serverUsages] = ["0603551d25", "06082b06010505070301", "0604551d2500"] as const;

/**
 * The certificates of a bundle that may serve `hostname` today. Go trusts a server that presents one of them, whoever
 * signed it, and envtest's bundles hold nothing else; Deno's TLS looks for issuers only.
 */
export function pinnedCertificates(bundle: string | undefined, hostname: string): X509Certificate[] {
  const now = Date.now();
  try {
    return certificatesOf(bundle ?? "").filter((it) =>
      names(it, hostname) && Date.parse(it.validFrom) <= now && now <= Date.parse(it.validTo) &&
      mayServe(it)
    );
  } catch {
    return []; // TLS says what is wrong with the bundle.
  }
}

/** Deno's `keyUsage` lists the key usages, where Node's lists the extended ones, so the encoding is searched. */
function mayServe({ raw }: X509Certificate): boolean {
  return !raw.includes(extendedUsage, 0, "hex") || serverUsages.some((usage) => raw.includes(usage, 0, "hex"));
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
