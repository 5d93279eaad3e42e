import "reflect-metadata";
import * as x509 from "@peculiar/x509";
import type { Json } from "../../../../api/json_value.ts";
import { object } from "../manifests.ts";
import {
  condition,
  count,
  create,
  gone,
  has,
  patch,
  remove,
  type Scenario,
  settle,
  status,
  type Step,
} from "../scenario.ts";

const tokenOf = (account: string) =>
  object("Secret", account, { type: "kubernetes.io/service-account-token" }, {
    annotations: { "kubernetes.io/service-account.name": account },
  });
const rule = (resource: string) => ({ apiGroups: [""], resources: [resource], verbs: ["get"] });
const role = (name: string, group: string, ...resources: string[]) =>
  object("ClusterRole", `$NS-${name}`, { rules: resources.map(rule) }, { labels: { $NS: group } });

export const accounts: Scenario[] = [
  {
    name: "the default account and the root certificate come back",
    steps: [
      remove("ServiceAccount/default"),
      patch("ConfigMap/kube-root-ca.crt", { metadata: { annotations: null }, data: { "ca.crt": "wrong", other: "a" } }),
      settle(has("ServiceAccount/default"), has("ConfigMap/kube-root-ca.crt", { data: { "ca.crt": "PRESENT" } })),
    ],
  },
  {
    name: "a token Secret is filled, and goes with its account",
    slice: true,
    steps: [
      create(object("ServiceAccount", "robot"), tokenOf("robot"), tokenOf("nobody")),
      settle(has("Secret/robot", { data: { token: true } }), gone("Secret/nobody")),
      remove("ServiceAccount/robot"),
      settle(gone("Secret/robot")),
    ],
  },
  {
    name: "a deleted token Secret is struck off its account",
    steps: [
      create(object("ServiceAccount", "robot", { secrets: [{ name: "robot" }, { name: "other" }] }), tokenOf("robot")),
      settle(has("Secret/robot", { data: { token: true } })),
      remove("Secret/robot"),
      settle(count("ServiceAccount/robot", 0, { secrets: [{ name: "robot" }] })),
    ],
  },
  {
    name: "roles aggregate, selector by selector",
    steps: [
      create(
        role("a", "second", "pods", "secrets"),
        role("b", "first", "services", "pods"),
        object("ClusterRole", "$NS-all", {
          aggregationRule: {
            clusterRoleSelectors: ["first", "second"].map((group) => ({ matchLabels: { $NS: group } })),
          },
        }),
      ),
      settle(has("ClusterRole/$NS-all", { rules: [rule("secrets"), rule("services")] })),
      remove("ClusterRole/$NS-b"),
      settle(count("ClusterRole/*", 0, { rules: [rule("services")] })),
    ],
  },
];

async function requestPem(name: string, organization: string, dnsName?: string): Promise<string> {
  const algorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
  const request = await x509.Pkcs10CertificateRequestGenerator.create({
    name: [{ O: [organization] }, { CN: [name] }],
    keys: await crypto.subtle.generateKey(algorithm, true, ["sign", "verify"]),
    signingAlgorithm: algorithm,
    extensions: dnsName === undefined
      ? []
      : [new x509.SubjectAlternativeNameExtension([{ type: "dns", value: dnsName }])],
  });
  return btoa(request.toString("pem"));
}

const ofUser = await requestPem("jane", "developers");
const ofNode = await requestPem("system:node:a", "system:nodes");
const ofServer = await requestPem("system:node:a", "system:nodes", "a.example.com");
const csr = "CertificateSigningRequest/*";

function signingRequest(signerName: string, request: string, usage: string, more: Json = {}): Step {
  const spec = { signerName, request, usages: ["digital signature", usage], ...more };
  return create(object("CertificateSigningRequest", "$NS-request", { spec }));
}

function decided(type: string): Step[] {
  return [
    settle(has(csr)),
    patch(csr, { status: { conditions: [{ type, status: "True", reason: "ByHand" }] } }, "approval"),
  ];
}

const issued = settle(status(csr, { certificate: true }));
const clientSigner = "kubernetes.io/kube-apiserver-client";

export const certificates: Scenario[] = [
  {
    name: "a client certificate is signed once approved",
    slice: true,
    steps: [
      signingRequest(clientSigner, ofUser, "client auth", { expirationSeconds: 3_600 }),
      ...decided("Approved"),
      issued,
    ],
  },
  {
    name: "a kubelet's client certificate is approved unasked",
    steps: [signingRequest(`${clientSigner}-kubelet`, ofNode, "client auth", { expirationSeconds: 86_400 }), issued],
  },
  {
    name: "a kubelet's serving certificate",
    steps: [
      signingRequest("kubernetes.io/kubelet-serving", ofServer, "server auth", { expirationSeconds: 600 }),
      ...decided("Approved"),
      issued,
    ],
  },
  {
    name: "a usage that the signer does not allow",
    steps: [
      signingRequest(clientSigner, ofUser, "server auth"),
      ...decided("Approved"),
      settle(condition(csr, "Failed")),
    ],
  },
  {
    name: "a subject that the signer does not allow",
    steps: [
      signingRequest("kubernetes.io/kubelet-serving", ofUser, "server auth"),
      ...decided("Approved"),
      settle(condition(csr, "Failed")),
    ],
  },
  {
    name: "denied",
    steps: [
      signingRequest(clientSigner, ofUser, "client auth"),
      ...decided("Denied"),
      settle(condition(csr, "Denied")),
    ],
  },
];
