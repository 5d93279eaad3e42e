import "reflect-metadata";
import * as x509 from "@peculiar/x509";
import { decodeBase64, encodeBase64 } from "../../../base/base64.ts";
import type { CertificateSigningRequest } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { certificateSigningRequests } from "../../../api/resources.ts";
import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import type { RestClient } from "../../../client/types.ts";
import { poll } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { failedError, notReadyError } from "../../system/mod.ts";
import { algorithm, importKey, type KeyPair, newKey } from "../../host/authority/mod.ts";

const pollIntervalMs = 100;
const issuedWithinMs = 30_000;

const purposes = {
  client: { signerName: "kubernetes.io/kube-apiserver-client-kubelet", usage: "client auth" },
  server: { signerName: "kubernetes.io/kubelet-serving", usage: "server auth" },
} as const;

export interface NodeCertificateRequest {
  readonly node: string;
  readonly purpose: keyof typeof purposes;
  readonly addresses?: readonly string[];
  /** The PKCS#8 PEM key to reuse. If omitted, a new one is generated. */
  readonly key?: string;
}

/** Requests a node certificate with a CSR, so the key stays local. @throws {CliError} if it is not signed in time */
export async function requestCertificate(
  client: RestClient,
  { node, purpose, addresses = [], key }: NodeCertificateRequest,
  time: Pick<Platform, "clock" | "timers">,
): Promise<KeyPair> {
  const { pair: keys, pem } = key === undefined ? await newKey() : { pair: await readKeys(key), pem: key };
  const names: x509.JsonGeneralNames = purpose === "client"
    ? []
    : [{ type: "dns", value: node }, ...addresses.map((value) => ({ type: "ip" as const, value }))];
  const request = await x509.Pkcs10CertificateRequestGenerator.create({
    name: [{ O: ["system:nodes"] }, { CN: [`system:node:${node}`] }],
    keys,
    signingAlgorithm: algorithm,
    extensions: names.length === 0 ? [] : [new x509.SubjectAlternativeNameExtension(names)],
  });
  const { signerName, usage } = purposes[purpose];
  const { metadata } = await client.create<CertificateSigningRequest & KubeObject>(certificateSigningRequests, {
    metadata: { generateName: `${node}-${purpose}-` },
    spec: {
      request: encodeBase64(utf8(request.toString("pem"))),
      signerName,
      usages: ["digital signature", usage],
    },
  });
  return { cert: await awaitCertificate(client, metadata?.name ?? "", time), key: pem };
}

async function readKeys(pem: string): Promise<CryptoKeyPair> {
  const privateKey = await importKey(pem);
  const { kty, crv, x, y } = await crypto.subtle.exportKey("jwk", privateKey);
  const point = { kty, crv, x, y } as JsonWebKey; // An EC key always has these four fields.
  return { privateKey, publicKey: await crypto.subtle.importKey("jwk", point, algorithm, true, ["verify"]) };
}

async function awaitCertificate(
  client: RestClient,
  name: string,
  time: Pick<Platform, "clock" | "timers">,
): Promise<string> {
  const cert = await poll(time, { timeoutMs: issuedWithinMs, intervalMs: pollIntervalMs }, async () => {
    const { status } = await client.get<CertificateSigningRequest & KubeObject>(certificateSigningRequests, name);
    if (status?.certificate !== undefined) return fromUtf8(decodeBase64(status.certificate) ?? new Uint8Array(0));
    const refusal = status?.conditions?.find(({ type }) => type === "Denied" || type === "Failed");
    if (refusal === undefined) return null;
    throw failedError(`The cluster denied the certificate request: ${refusal.message ?? refusal.reason}`);
  });
  if (cert !== undefined) return cert;
  throw notReadyError(`The CertificateSigningRequest ${name} was not signed`, {
    hint: `on the cluster's machine: deno task cluster kubectl -- describe csr ${name}`,
  });
}
