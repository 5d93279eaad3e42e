import { mergeContext } from "../../../client/mod.ts";
import { createAuthority, createSigningKey } from "../../host/authority/mod.ts";
import type { TestServerOptions } from "./server.ts";

/** The keys of a test server that nobody else has made keys for. */
export interface TestKeys extends Pick<TestServerOptions, "tls" | "config"> {
  /** A self-contained kubeconfig of the user, as JSON. */
  kubeconfig(url: string): string;
}

/** @param user the name of the one client, who is an administrator */
export async function createTestKeys(user: string): Promise<TestKeys> {
  const ca = await createAuthority("sauropod-envtest");
  const [serving, client, signing] = await Promise.all([
    ca.issue({ commonName: "kube-apiserver", names: ["127.0.0.1", "localhost"], usage: "server" }),
    ca.issue({ commonName: user, organizations: ["system:masters"], usage: "client" }),
    createSigningKey(),
  ]);
  const issuer = "https://kubernetes.default.svc";
  return {
    tls: { ...serving, ca: ca.cert },
    config: {
      serviceAccount: { privateKeyPem: signing.privateKey, publicKeyPem: signing.publicKey, issuer },
      // As envtest starts kube-apiserver: pods are admitted although no controller makes ServiceAccounts.
      admissionPlugins: { disable: ["ServiceAccount"] },
    },
    kubeconfig: (server) => JSON.stringify(mergeContext(null, { name: "envtest", server, ca: ca.cert, ...client })),
  };
}
