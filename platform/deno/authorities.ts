import { X509Certificate } from "node:crypto";
import type { TLSSocket } from "node:tls";
import { maxChainLength } from "../limits.ts";
import { NetworkError, type PeerIdentity } from "../mod.ts";
import { parseCertificates } from "../node/pinned_certificates.ts";
import { peerOf } from "./tls_server.ts";

/** The identity of a verified client certificate, by the CA that signed it. At most one field is not null. */
export interface ClientIdentities {
  readonly peer: PeerIdentity | null;
  readonly proxyPeer: PeerIdentity | null;
}

const anonymous: ClientIdentities = { peer: null, proxyPeer: null };

/**
 * Returns a function that determines whether `ca` or `proxyCa` signed a client certificate. TLS does not report which
 * trusted root matched, and subject names can collide, so the signatures are verified again. A proxy certificate must
 * be signed directly by a root of `proxyCa`. A certificate that matches both CAs, or neither, is anonymous.
 * @throws NetworkError if the two CAs share a root
 */
export function createClientIdentifier(ca: string, proxyCa: string): (socket: TLSSocket) => ClientIdentities {
  const roots = parseCertificates(ca);
  const proxyRoots = parseCertificates(proxyCa);
  const rootFingerprints = new Set(roots.map(({ fingerprint256 }) => fingerprint256));
  if (proxyRoots.some(({ fingerprint256 }) => rootFingerprints.has(fingerprint256))) {
    throw new NetworkError("The front proxy CA must differ from the client CA");
  }
  return (socket) => {
    const peer = peerOf(socket);
    if (peer === null) return anonymous;
    const chain = chainOf(socket);
    const [leaf] = chain;
    const isProxy = leaf !== undefined && isIssuedBy(leaf, proxyRoots);
    if (isProxy === chainsToRoot(chain, roots)) return anonymous;
    return isProxy ? { peer: null, proxyPeer: peer } : { peer, proxyPeer: null };
  };
}

/** Returns the certificate chain that the client sent, leaf first. */
function chainOf(socket: TLSSocket): X509Certificate[] {
  const chain: X509Certificate[] = [];
  let next: unknown = socket.getPeerCertificate(true);
  while (typeof next === "object" && next !== null && "raw" in next && chain.length < maxChainLength) {
    if (!(next.raw instanceof Uint8Array)) break;
    chain.push(new X509Certificate(next.raw));
    const issuer: unknown = "issuerCertificate" in next ? next.issuerCertificate : null;
    if (issuer === next) break;
    next = issuer;
  }
  return chain;
}

export function isIssuedBy(certificate: X509Certificate, issuers: readonly X509Certificate[]): boolean {
  return issuers.some((issuer) => certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey));
}

function chainsToRoot(chain: readonly X509Certificate[], roots: readonly X509Certificate[]): boolean {
  for (const [i, certificate] of chain.entries()) {
    if (isIssuedBy(certificate, roots)) return true;
    const issuer = chain[i + 1];
    if (issuer === undefined || !issuer.ca || !isIssuedBy(certificate, [issuer])) return false;
  }
  return false;
}

/** The client behind one connection that the TLS front forwards. */
export interface Caller extends ClientIdentities {
  readonly remoteAddress: string;
}
