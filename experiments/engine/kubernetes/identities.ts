/** The certificates, keys and kubeconfigs of a control plane of Kubernetes. */
import { createAuthority, createSigningKey } from "../../../cluster/host/authority/mod.ts";

/** The clients, each under the name of its kubeconfig. They are kubeadm's, so that RBAC and flow control treat them alike. */
const clients = {
  kubeconfig: { commonName: "admin", organizations: ["system:masters"] },
  "scheduler.conf": { commonName: "system:kube-scheduler" },
  "controller-manager.conf": { commonName: "system:kube-controller-manager" },
};

/**
 * @param port of 127.0.0.1, at which the kubeconfigs reach the API
 * @param addresses further ones at which the apiservers are reached
 * @returns the path of the administrator's kubeconfig; certificates and keys are beside it
 */
export async function writeIdentities(
  directory: string,
  port: number,
  addresses: readonly string[] = [],
): Promise<string> {
  const name = "upstream";
  const authority = await createAuthority(name);
  const names = [...new Set(["127.0.0.1", ...addresses])];
  const server = await authority.issue({ commonName: "kube-apiserver", names, usage: "server" });
  const { privateKey, publicKey } = await createSigningKey();
  const files = new Map([
    ["ca.crt", authority.cert],
    ["ca.key", authority.key],
    ["server.crt", server.cert],
    ["server.key", server.key],
    ["sa.key", privateKey],
    ["sa.pub", publicKey],
  ]);
  const cluster = { server: `https://127.0.0.1:${port}`, "certificate-authority-data": btoa(authority.cert) };
  for (const [file, subject] of Object.entries(clients)) {
    const { cert, key } = await authority.issue({ ...subject, usage: "client" });
    const kubeconfig = {
      apiVersion: "v1",
      kind: "Config",
      "current-context": name,
      contexts: [{ name, context: { cluster: name, user: name } }],
      clusters: [{ name, cluster }],
      users: [{ name, user: { "client-certificate-data": btoa(cert), "client-key-data": btoa(key) } }],
    };
    files.set(file, JSON.stringify(kubeconfig));
  }
  for (const [file, text] of files) await Deno.writeTextFile(`${directory}/${file}`, text, { mode: 0o600 });
  return `${directory}/kubeconfig`;
}
