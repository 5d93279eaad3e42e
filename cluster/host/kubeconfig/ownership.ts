/** Determines who owns a kubeconfig's entries. The name is not enough, because the real kind also uses `kind-NAME`. */
import { X509Certificate } from "node:crypto";
import { text } from "../../../base/json.ts";
import { entriesNamed } from "./context_text.ts";

export type EntryOwner =
  | "none"
  | "this cluster"
  /** A Sauropod cluster in another home, or one that has been deleted or replaced. */
  | "another cluster"
  | "another program"
  /** The file has the context, but not the cluster and user entries that it refers to. */
  | "unknown";

/** Matches the CA subject that every Sauropod release has used. */
const ownIssuer = /^CN=sauropod-.+-ca$/;

/** Identifies the owner by certificate. @param ownCa the cluster's CA certificate, if any @throws YamlTextError */
export function ownerOfEntries(kubeconfig: string, name: string, ownCa: string | null): EntryOwner {
  const { cluster, context, user } = entriesNamed(kubeconfig, name);
  if (context !== undefined && context["cluster"] !== name) return "another program";
  if (cluster === undefined && user === undefined) {
    return context === undefined ? "none" : context["user"] === name ? "unknown" : "another program";
  }
  const ca = text(cluster?.["certificate-authority-data"]);
  if (ownCa !== null && ca === btoa(ownCa)) return "this cluster";
  // `kubectl config set-cluster --insecure-skip-tls-verify` removes the CA, and leaves the user's certificate.
  const certificate = parseCertificate(ca || text(user?.["client-certificate-data"]));
  if (certificate === null || !ownIssuer.test(certificate.issuer)) return "another program";
  const own = ownCa === null ? null : parseCertificate(btoa(ownCa));
  return own !== null && certificate.verify(own.publicKey) ? "this cluster" : "another cluster";
}

function parseCertificate(base64: string): X509Certificate | null {
  try {
    return new X509Certificate(atob(base64));
  } catch {
    return null;
  }
}
