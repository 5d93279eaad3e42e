import { X509Certificate } from "node:crypto";
import { isIpv4 } from "../../api/names.ts";
import { dataDirectory, layout, readTextIfPresent, writeTextAtomic } from "../home.ts";
import type { CertificateAuthority, KeyPair, LeafRequest } from "./authority.ts";
import {
  apiServerHost,
  etcdHost,
  etcdServerIdentity,
  hollowNodesHost,
  kubernetesServiceAddress,
  nodeAddress,
  storeMembers,
  workerName,
  workerNumbers,
} from "../model/plan.ts";
import type { ClusterSpec } from "../spec.ts";

/** Who is who in a cluster: every component has a certificate of its own, whose subject is its identity to the others. */

/**
 * Three, as upstream: whoever `etcd-ca` certifies may read and write everything, Secrets included; whoever `front-proxy-ca`
 * does may say who a request comes from.
 */
const authorities = ["ca", "etcd-ca", "front-proxy-ca"] as const;

interface Identity extends LeafRequest {
  /** Under `pki/`, without its ending. */
  readonly file: string;
}

/** Makes the authorities, keys and certificates of a new cluster. */
export async function writeIdentities(spec: ClusterSpec): Promise<void> {
  const directory = `${dataDirectory(spec.name)}/${layout.pki}`;
  await Deno.mkdir(directory, { mode: 0o700 });
  // Loaded here: every other verb starts 100 ms sooner without the X.509 library.
  const { createAuthority, createSigningKey } = await import("./authority.ts");
  const signing = await createSigningKey();
  await Promise.all([
    writeTextAtomic(`${directory}/sa.key`, signing.privateKey),
    writeTextAtomic(`${directory}/sa.pub`, signing.publicKey),
    ...authorities.map(async (name) =>
      writePair(`${directory}/${name}`, await createAuthority(`sauropod-${spec.name}-${name}`))
    ),
  ]);
  await completeIdentities(spec);
}

/** Issues what a cluster of this shape lacks: certificates of new components, and shared ones that must name new addresses. */
export async function completeIdentities(spec: ClusterSpec): Promise<void> {
  const directory = `${dataDirectory(spec.name)}/${layout.pki}`;
  const { loadAuthority } = await import("./authority.ts");
  const identities = identitiesOf(spec);
  for (const name of authorities) {
    const pair = await readPair(`${directory}/${name}`);
    if (pair === null) continue; // The cluster was made before there was one, and does without.
    const authority = await loadAuthority(pair);
    await Promise.all(identities[name].map((each) => complete(`${directory}/${each.file}`, each, authority)));
  }
}

async function complete(path: string, request: LeafRequest, authority: CertificateAuthority): Promise<void> {
  const present = await readPair(path);
  if (present === null) return await writePair(path, await authority.issue(request));
  const parsed = new X509Certificate(present.cert);
  const known = new Set(parsed.subjectAltName?.split(", "));
  if ((request.names ?? []).every((name) => known.has(`${isIpv4(name) ? "IP Address" : "DNS"}:${name}`))) return;
  // For the same key, so that a component that starts just now finds two files that go together.
  await writeTextAtomic(`${path}.crt`, (await authority.issue({ ...request, replaces: present })).cert);
}

async function readPair(path: string): Promise<KeyPair | null> {
  const [cert, key] = await Promise.all([readTextIfPresent(`${path}.crt`), readTextIfPresent(`${path}.key`)]);
  return cert === null || key === null ? null : { cert, key };
}

async function writePair(path: string, { cert, key }: KeyPair): Promise<void> {
  await Promise.all([writeTextAtomic(`${path}.key`, key), writeTextAtomic(`${path}.crt`, cert)]);
}

function identitiesOf(spec: ClusterSpec): Record<typeof authorities[number], Identity[]> {
  const client = (file: string, commonName: string, ...organizations: string[]): Identity => ({
    file,
    commonName,
    organizations,
    usage: "client",
  });
  const serving = (identity: Identity, ...names: string[]): Identity => ({ ...identity, names, usage: "both" });
  const controlHosts = Array.from({ length: spec.controlPlanes }, (_, i) => apiServerHost(spec, i));
  const apiServerNames = [
    "localhost",
    "127.0.0.1",
    kubernetesServiceAddress(spec),
    "kubernetes",
    "kubernetes.default",
    "kubernetes.default.svc",
    "kubernetes.default.svc.cluster.local",
    ...controlHosts,
    ...(spec.listen === undefined ? [] : [spec.listen]),
  ];
  const hollow = serving(client("hollow-nodes", "system:hollow-nodes", "sauropod:hollow-nodes"), hollowNodesHost(spec));
  const gateways = Map.groupBy(storeMembers(spec), (number) => etcdServerIdentity(spec, number));
  return {
    "ca": [
      { file: "apiserver", commonName: "kube-apiserver", names: apiServerNames, usage: "server" },
      client("apiserver-kubelet-client", "kube-apiserver", "system:masters"),
      client("admin", "kubernetes-admin", "system:masters"),
      // Both serve their metrics at the apiservers' addresses.
      serving(client("controller-manager", "system:kube-controller-manager"), ...controlHosts),
      serving(client("scheduler", "system:kube-scheduler"), ...controlHosts),
      client("proxy", "system:kube-proxy"),
      ...(spec.hollowNodes > 0 ? [hollow] : []),
      ...workerNumbers(spec).map((number) => {
        const node = workerName(number);
        return serving(client(node, `system:node:${node}`, "system:nodes"), nodeAddress(spec, number - 1), node);
      }),
    ],
    "etcd-ca": [
      client("etcd-client", "root"),
      ...[...gateways].map(([file, numbers]) =>
        serving(client(file, "etcd"), "localhost", ...numbers.map((number) => etcdHost(spec, number)))
      ),
    ],
    "front-proxy-ca": [client("front-proxy-client", "front-proxy-client")],
  };
}
