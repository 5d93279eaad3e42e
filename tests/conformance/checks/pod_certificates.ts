/** PodCertificateRequests of Kubernetes 1.37. As in upstream's tests, the check itself is the signer. */
import "reflect-metadata";
import * as x509 from "@peculiar/x509";
import assert from "node:assert/strict";
import { podCertificateRequestsV1 as requests } from "../../../api/resources.ts";
import { algorithm, createAuthority, importKey, type KeyPair, newKey } from "../../../cluster/host/authority/mod.ts";
import { runAgent } from "../agent.ts";
import type { Api, Loose } from "../api.ts";
import { runOnce, shell } from "../containers.ts";
import { type Check, core, create, eventually, patch, pod, read, update } from "../helpers.ts";
import { good, lifecycle, pathIn } from "../lifecycle.ts";
import { publishAuthority, signerOf } from "./trust_bundles.ts";

const volumeMounts = [{ name: "certs", mountPath: "/certs" }];
const pathAnnotation = "example.com/path";

/** Returns the status that grants a request for as long as it asks, with its annotation as the path of a SPIFFE ID. */
async function issue({ spec }: Loose, authority: KeyPair): Promise<Loose> {
  const startMs = Math.floor(Date.now() / 1000) * 1000;
  const [notBefore, beginRefreshAt, notAfter] = [0, 500, 1000]
    .map((perSecondMs) => new Date(startMs + spec.maxExpirationSeconds * perSecondMs)) as [Date, Date, Date];
  const id = `spiffe://example.com/${spec.unverifiedUserAnnotations?.[pathAnnotation] ?? spec.podName}`;
  const certificate = await x509.X509CertificateGenerator.create({
    subject: `CN=${spec.podName}`,
    issuer: new x509.X509Certificate(authority.cert).subject,
    notBefore,
    notAfter,
    publicKey: new x509.Pkcs10CertificateRequest(spec.stubPKCS10Request).publicKey,
    signingKey: await importKey(authority.key),
    signingAlgorithm: algorithm,
    extensions: [
      new x509.SubjectAlternativeNameExtension([{ type: "dns", value: "agent.test" }, { type: "url", value: id }]),
    ],
  });
  const conditions = [{ type: "Issued", status: "True", reason: "Issued", message: "", lastTransitionTime: notBefore }];
  return { certificateChain: `${certificate.toString("pem")}\n`, notBefore, beginRefreshAt, notAfter, conditions };
}

/** Grants the request of the pod that `starting` waits for. */
async function signFor<T>(api: Api, namespace: string, authority: KeyPair, starting: Promise<T>): Promise<T> {
  async function sign(): Promise<void> {
    const request = await eventually(
      "a request",
      async () => (await read(api, pathIn(requests, namespace))).items.find((it: Loose) => !it.status?.conditions),
    );
    await patch(api, `${pathIn(requests, namespace, request.metadata.name)}/status`, {
      status: await issue(request, authority),
    });
  }
  return (await Promise.all([starting, sign()]))[0];
}

function volumesOf(namespace: string, more: Loose = {}): Loose[] {
  const signerName = signerOf(namespace);
  const sources = [
    {
      podCertificate: {
        signerName,
        keyType: "ECDSAP256",
        keyPath: "key.pem",
        certificateChainPath: "cert.pem",
        ...more,
      },
    },
    { clusterTrustBundle: { signerName, labelSelector: {}, path: "ca.pem" } },
  ];
  return [{ name: "certs", projected: { sources } }];
}

async function projectedCertificate(api: Api, namespace: string, more: Loose): Promise<x509.X509Certificate> {
  const authority = await publishAuthority(api, namespace, "ca");
  const container = shell("grep -v ^- /certs/cert.pem | tr -d '\\n'", { volumeMounts });
  const running = runOnce(api, namespace, container, { volumes: volumesOf(namespace, more) });
  return new x509.X509Certificate((await signFor(api, namespace, authority, running)).output);
}

function lastsFor(seconds: number, more: Loose): Check {
  return async (api, namespace) => {
    const { notBefore, notAfter } = await projectedCertificate(api, namespace, more);
    assert.equal(notAfter.getTime() - notBefore.getTime(), seconds * 1000);
  };
}

function refusesLifetime(maxExpirationSeconds: number): Check {
  return async (api, namespace) => {
    const object = pod("p", { volumes: volumesOf(namespace, { maxExpirationSeconds }) });
    assert.match(
      good(await api.call("POST", `${core(namespace)}/pods`, object), 422, "create").message,
      /maxExpirationSeconds/,
    );
  };
}

export const podCertificateChecks: Readonly<Record<string, Check>> = {
  async podcertificaterequests(api, namespace) {
    const stub = await x509.Pkcs10CertificateRequestGenerator.create({
      keys: (await newKey()).pair,
      signingAlgorithm: algorithm,
    });
    const spec = {
      signerName: signerOf(namespace),
      podName: "p",
      podUID: "1",
      serviceAccountName: "default",
      serviceAccountUID: "2",
      nodeName: "n",
      nodeUID: "3",
      stubPKCS10Request: stub.toString("base64"),
    };
    // A request's status can be written only once, so each method gets a request of its own.
    await lifecycle(api, namespace, { ...requests, subresources: [] }, { spec });
    const authority = await createAuthority("ca");
    for (const name of ["patched", "updated"]) {
      const status = await issue(await create(api, namespace, requests, { metadata: { name }, spec }), authority);
      const path = `${pathIn(requests, namespace, name)}/status`;
      await (name === "patched" ? patch(api, path, { status }) : update(api, path, (it) => it.status = status));
      assert.equal((await read(api, path)).status.certificateChain, status.certificateChain);
    }
  },
  "certificate of a day": lastsFor(86_400, {}),
  "certificate of an hour": lastsFor(3600, { maxExpirationSeconds: 3600 }),
  "certificate lifetime too long": refusesLifetime(91 * 86_400 + 1),
  "certificate lifetime too short": refusesLifetime(3599),
  async "certificate with annotations"(api, namespace) {
    const certificate = await projectedCertificate(api, namespace, { userAnnotations: { [pathAnnotation]: "own" } });
    const names = certificate.getExtension(x509.SubjectAlternativeNameExtension)?.names.toJSON();
    assert.partialDeepStrictEqual(names, [{ type: "url", value: "spiffe://example.com/own" }]);
  },
  async "mutual TLS between pods"(api, namespace) {
    const authority = await publishAuthority(api, namespace, "ca");
    const options = { listen: ["mtls:8443"], container: { volumeMounts }, spec: { volumes: volumesOf(namespace) } };
    const server = await signFor(api, namespace, authority, runAgent(api, namespace, "server", options));
    const client = await signFor(api, namespace, authority, runAgent(api, namespace, "client", options));
    await client.dials(`mtls://${server.ip}:8443`, "server 8443 client");
  },
};
