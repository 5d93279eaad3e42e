import { mergeContext } from "../../../client/mod.ts";
import { createAuthority, createSigningKey } from "../../host/authority/mod.ts";
import type { TestServerOptions } from "./server.ts";

/** The generated keys of a standalone test server. */
export interface TestKeys extends Pick<TestServerOptions, "tls" | "config"> {
  /** Returns a self-contained kubeconfig for the user, as JSON. */
  kubeconfig(url: string): string;
}

/** Generates a CA and keys. @param user the name in the administrator's client certificate */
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
      // envtest disables this plugin too, because no controller creates ServiceAccounts.
      admissionPlugins: { disable: ["ServiceAccount"] },
    },
    kubeconfig: (server) => JSON.stringify(mergeContext(null, { name: "envtest", server, ca: ca.cert, ...client })),
  };
}
