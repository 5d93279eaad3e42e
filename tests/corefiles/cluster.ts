/** The objects that both DNS servers get from their API. */

const ports = [{ name: "http", port: 80, protocol: "TCP" }, { name: "stats", port: 8125, protocol: "UDP" }];
const unnamedPort = [{ name: "", port: 5432, protocol: "TCP" }];

/** The targets of the ExternalName Services, by their names. */
export const externalNames: Readonly<Record<string, string>> = {
  far: "far.example.org",
  near: "web.shop.svc.cluster.local",
  lost: "missing.lost.example.org",
};

/** Returns the target if a name is that of an ExternalName Service. */
export function targetOf(name: string): string | undefined {
  const target = externalNames[name.toLowerCase().split(".shop.svc.")[0] ?? ""];
  return target && `${target}.`;
}

function metadataOf(key: string) {
  const [namespace, name] = key.split("/");
  return { namespace, name, uid: key, resourceVersion: "1" };
}

function service(key: string, clusterIPs: string[], more: object = { ports }) {
  return { metadata: metadataOf(key), spec: { type: "ClusterIP", clusterIP: clusterIPs[0], clusterIPs, ...more } };
}

function externalName(key: string, target: string) {
  return { metadata: metadataOf(key), spec: { type: "ExternalName", externalName: target } };
}

function endpoint(address: string, pod: string, more: object = {}) {
  return { addresses: [address], conditions: { ready: true }, targetRef: { kind: "Pod", name: pod }, ...more };
}

function slice(key: string, endpoints: ReturnType<typeof endpoint>[], slicePorts = ports) {
  const { name, ...metadata } = metadataOf(key);
  const addressType = endpoints[0]?.addresses[0]?.includes(":") ? "IPv6" : "IPv4";
  const labels = { "kubernetes.io/service-name": name };
  return {
    metadata: { ...metadata, name: `${name}-${addressType}`, labels },
    addressType,
    endpoints,
    ports: slicePorts,
  };
}

const unready = { conditions: { ready: false } };

export const objects: Readonly<Record<string, readonly object[]>> = {
  namespaces: ["shop", "bank", "kube-system"].map((name) => ({ metadata: { name, resourceVersion: "1" } })),
  pods: [{ metadata: metadataOf("shop/web-a"), status: { podIP: "10.244.0.5", podIPs: [{ ip: "10.244.0.5" }] } }],
  services: [
    service("shop/web", ["10.96.0.20"]),
    service("shop/dual", ["10.96.0.21", "fd00::21"]),
    service("shop/idle", ["10.96.0.22"]),
    service("shop/db", ["None"]),
    service("shop/bare", ["None"], {}),
    service("shop/starting", ["None"]),
    service("bank/vault", ["10.97.0.23"], { ports: unnamedPort }),
    ...Object.entries(externalNames).map(([name, target]) => externalName(`shop/${name}`, target)),
  ],
  endpointslices: [
    slice("shop/web", [endpoint("10.244.0.5", "web-a")]),
    slice("shop/dual", [endpoint("10.244.0.6", "dual-a")]),
    slice("shop/idle", [endpoint("10.244.0.7", "idle-a", unready)]),
    slice("shop/db", [
      endpoint("10.244.1.1", "db-0", { hostname: "db-0" }),
      endpoint("10.244.1.2", "db-x"),
      endpoint("10.244.1.3", "db-2", { ...unready, hostname: "db-2" }),
    ]),
    slice("shop/db", [endpoint("fd00:1::1", "db-0", { hostname: "db-0" })]),
    slice("shop/bare", [endpoint("10.244.2.1", "bare-a")], []),
    slice("shop/starting", [endpoint("10.244.3.1", "starting-a", unready)]),
    slice("bank/vault", [endpoint("10.244.4.1", "vault-a")], unnamedPort),
    // This is the old pod of a rollout.
    slice("kube-system/kube-dns", [endpoint("10.244.9.1", "coredns-old")]),
  ],
};
