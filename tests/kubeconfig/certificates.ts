/** The certificates of the mock servers and their clients. */
import "reflect-metadata";
import * as x509 from "@peculiar/x509";
import { Buffer } from "node:buffer";
import { createPrivateKey } from "node:crypto";

export interface Pair {
  readonly cert: string;
  readonly key: string;
}

interface Issued extends Pair {
  readonly subject: string;
  readonly privateKey: CryptoKey;
}

interface Wanted {
  readonly issuer?: Issued;
  readonly isCa?: boolean;
  readonly hosts?: readonly string[];
  readonly isExpired?: boolean;
}

const algorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
const dayMs = 86_400_000;

async function issue(name: string, { issuer, isCa = false, hosts = [], isExpired = false }: Wanted): Promise<Issued> {
  const { publicKey, privateKey } = await crypto.subtle.generateKey(algorithm, true, ["sign", "verify"]);
  const names = hosts.map((value): x509.JsonGeneralName => ({ type: /^[\d.]+$/.test(value) ? "ip" : "dns", value }));
  const subject = `CN=${name}`;
  const certificate = await x509.X509CertificateGenerator.create({
    notBefore: new Date(Date.now() - 2 * dayMs),
    notAfter: new Date(Date.now() + (isExpired ? -dayMs : dayMs)),
    subject,
    issuer: issuer?.subject ?? subject,
    publicKey,
    signingKey: issuer?.privateKey ?? privateKey,
    signingAlgorithm: algorithm,
    extensions: [
      new x509.BasicConstraintsExtension(isCa, undefined, true),
      ...names.length > 0 ? [new x509.SubjectAlternativeNameExtension(names)] : [],
    ],
  });
  const der = Buffer.from(await crypto.subtle.exportKey("pkcs8", privateKey));
  // k3s and kubeadm write their keys in the older formats, and not as PKCS #8.
  const key = createPrivateKey({ key: der, format: "der", type: "pkcs8" }).export({ format: "pem", type: "sec1" });
  return { cert: `${certificate.toString("pem")}\n`, key: String(key), subject, privateKey };
}

export async function createCertificates() {
  const hosts = ["127.0.0.1", "0.0.0.0", "localhost", "api.test"];
  const ca = await issue("ca", { isCa: true });
  const otherCa = await issue("other ca", { isCa: true });
  const intermediate = await issue("intermediate", { issuer: ca, isCa: true });
  const leaf = await issue("server", { issuer: intermediate, hosts });
  return {
    ca,
    otherCa,
    intermediate,
    server: await issue("server", { issuer: ca, hosts }),
    chained: { cert: leaf.cert + intermediate.cert, key: leaf.key },
    expired: await issue("server", { issuer: ca, hosts, isExpired: true }),
    foreign: await issue("server", { issuer: otherCa, hosts }),
    misnamed: await issue("server", { issuer: ca, hosts: ["other.test"] }),
    addressOnly: await issue("server", { issuer: ca, hosts: ["127.0.0.1", "0.0.0.0"] }),
    ownCa: await issue("own", { isCa: true, hosts }),
    ownCaTwin: await issue("own", { isCa: true, hosts }),
    ownCaMisnamed: await issue("own", { isCa: true, hosts: ["other.test"] }),
    ownCaExpired: await issue("own", { isCa: true, hosts, isExpired: true }),
    client: await issue("ada", { issuer: ca }),
  };
}

export type Certificates = Awaited<ReturnType<typeof createCertificates>>;
