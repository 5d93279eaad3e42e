import { X509Certificate } from "node:crypto";

/** Returns kubeadm's hash of a CA: SHA-256 over its public key (SubjectPublicKeyInfo, DER). */
export async function caCertHash(certificatePem: string): Promise<string> {
  const der = new X509Certificate(certificatePem).publicKey.export({ type: "spki", format: "der" });
  const digest = await crypto.subtle.digest("SHA-256", new Uint8Array(der));
  return `sha256:${new Uint8Array(digest).toHex()}`;
}
