import { deepStrictEqual as equal, match, ok, throws } from "node:assert/strict";
import { utf8 } from "../../../base/bytes.ts";
import { configurableFlags } from "../../options/mod.ts";
import { readConfiguration } from "./read.ts";

const read = (text: string) => readConfiguration(utf8(text), "their.yaml", configurableFlags);
const valuesOf = (text: string) => Object.fromEntries([...read(text).values].map(([name, { value }]) => [name, value]));
const role = "node-role.kubernetes.io/control-plane";
const tainted = [{ key: role, effect: "NoSchedule" }];

const kind = (rest: string) => `kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4\n${rest}`;

Deno.test("kind config: nodes keep their roles, labels, taints and port mappings", () => {
  const { nodes, ports, notes, values } = read(kind(`name: shop
nodes:
- role: control-plane
  image: kindest/node:v1.34.0
  kubeadmConfigPatches:
  - |
    kind: InitConfiguration
    nodeRegistration:
      kubeletExtraArgs:
        node-labels: "ingress-ready=true"
  extraPortMappings:
  - {containerPort: 80, hostPort: 8080, protocol: TCP}
- role: worker
  image: kindest/node:v1.34.0
  labels: {tier: back}
  extraPortMappings: [{containerPort: 30001, hostPort: 3001, listenAddress: "0.0.0.0"}]
networking:
  apiServerPort: 6443
  apiServerAddress: 192.0.2.7
  podSubnet: 10.244.0.0/16
`));
  equal(nodes, [
    { isHollow: false, labels: { [role]: "", "ingress-ready": "true" }, taints: tainted },
    { isHollow: false, labels: { tier: "back" }, taints: [] },
  ]);
  equal(ports, [
    { listenAddress: "127.0.0.1", node: "worker-1", hostPort: 8080, nodePort: 80 },
    { listenAddress: "0.0.0.0", node: "worker-2", hostPort: 3001, nodePort: 30001 },
  ]);
  equal([values.get("port")?.value, values.get("listen")?.value], [6443, "192.0.2.7"]);
  equal(values.get("podCidr")?.value, "10.244.0.0/16");
  equal(notes.length, 1, notes.join("\n"));
  match(notes.join("\n"), /extraPortMappings\[0\]: ports listen on 127.0.0.1, where kind takes 0.0.0.0/);
});

Deno.test("kind config: the default is one schedulable node, and cluster-wide patches apply to the matching nodes", () => {
  const { nodes } = read(kind(""));
  equal(nodes, [{ isHollow: false, labels: { [role]: "" }, taints: [] }]);
  equal(valuesOf(kind("name: a")), { name: "a", controlPlanes: 1 });
  const patched = read(kind(`nodes: [{role: control-plane}, {role: worker}]
kubeadmConfigPatches:
- |
  kind: JoinConfiguration
  nodeRegistration:
    taints: [{key: gpu, value: "yes", effect: NoSchedule}]
- |
  kind: ClusterConfiguration
  apiServer:
    extraArgs:
    - {name: enable-admission-plugins, value: "DenyServiceExternalIPs"}
`));
  equal(patched.nodes.map(({ taints }) => taints), [tainted, [{ key: "gpu", value: "yes", effect: "NoSchedule" }]]);
  equal(patched.values.get("enableAdmissionPlugins")?.value, ["DenyServiceExternalIPs"]);
});

Deno.test("kind config: the audit policy file is resolved through the node's mounts", () => {
  const text = kind(`nodes:
- role: control-plane
  kubeadmConfigPatches:
  - |
    kind: ClusterConfiguration
    apiServer:
      extraArgs:
        audit-policy-file: /etc/kubernetes/policies/audit.yaml
        audit-log-path: /var/log/audit.log
      extraVolumes:
      - {name: policies, hostPath: /etc/kubernetes/policies, mountPath: /etc/kubernetes/policies}
  extraMounts:
  - {hostPath: ./audit.yaml, containerPath: /etc/kubernetes/policies/audit.yaml, readOnly: true}
`);
  equal(valuesOf(text), { controlPlanes: 1, auditPolicy: "./audit.yaml" });
});

Deno.test("kind config: an unsupported setting that would change the cluster is rejected with its line number", () => {
  const cases: [string, RegExp][] = [
    ["networking: {ipFamily: dual}", /line 3: networking\.ipFamily: clusters speak IPv4 alone/],
    ["nodes: [{role: worker}]", /needs a control plane/],
    ["nodes:\n- extraMounts:\n  - {hostPath: ./data, containerPath: data}", /line 5: .*Not an absolute path/],
    ["nodes: [{extraMounts: [{hostPath: /a, containerPath: /b/../..}]}]", /Not an absolute path/],
    [
      "nodes: [{extraMounts: [{hostPath: /a, containerPath: /b}, {hostPath: /c, containerPath: /b/}]}]",
      /at \/b already/,
    ],
    ["nodes: [{extraPortMappings: [{containerPort: 53, hostPort: 53, protocol: SCTP}]}]", /Only TCP and UDP/],
    ["nodes: [{rolle: worker}]", /did you mean role\?/],
    ["nodes: [{role: master}]", /"master" is neither/],
    [
      "kubeadmConfigPatches:\n- |\n  kind: ClusterConfiguration\n  apiServer:\n    extraArgs: {anonymous-auth: false}",
      /line 7: .*kube-apiserver's flag anonymous-auth has no counterpart/,
    ],
  ];
  for (const [text, says] of cases) throws(() => read(kind(text)), says, text);
});

const k3d = (rest: string) => `apiVersion: k3d.io/v1alpha5\nkind: Simple\n${rest}`;

Deno.test("k3d config: servers and agents become nodes, and node filters select among them", () => {
  const { nodes, ports, manifests, values } = read(k3d(`metadata: {name: lab}
servers: 1
agents: 2
kubeAPI: {host: 127.0.0.1, hostPort: "6550"}
ports:
- {port: 8080:80, nodeFilters: [loadbalancer]}
- {port: "0.0.0.0:3000:30000", nodeFilters: ["agent:1"]}
- port: 8443:443@server:0
manifests: [{name: ns.yaml, manifest: "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}"}]
registries: {create: {name: reg, hostPort: "5001"}}
options:
  k3d: {wait: true, timeout: 90s}
  k3s:
    extraArgs:
    - {arg: --disable=traefik, nodeFilters: ["server:*"]}
    - {arg: "--node-taint=gpu=true:NoSchedule", nodeFilters: ["agent:0"]}
    nodeLabels: [{label: tier=back, nodeFilters: ["agent:0,1"]}]
`));
  equal(nodes, [
    { isHollow: false, labels: { [role]: "true" }, taints: [] },
    { isHollow: false, labels: { tier: "back" }, taints: [{ key: "gpu", value: "true", effect: "NoSchedule" }] },
    { isHollow: false, labels: { tier: "back" }, taints: [] },
  ]);
  equal(
    ports,
    [
      { listenAddress: "127.0.0.1", hostPort: 8080, nodePort: 80 },
      { listenAddress: "0.0.0.0", hostPort: 3000, nodePort: 30000, node: "worker-3" },
      { listenAddress: "127.0.0.1", hostPort: 8443, nodePort: 443, node: "worker-1" },
    ].map((each) => ({ ...each, loadBalancer: true })),
  );
  equal(manifests.length, 1);
  equal(["name", "port", "registry", "wait"].map((name) => values.get(name)?.value), ["lab", 6550, 5001, 90_000]);
});

Deno.test("k3d config: without ServiceLB, a port does not lead to LoadBalancer Services", () => {
  const { ports } = read(k3d("ports: [{port: 8080:80}]\noptions: {k3s: {extraArgs: [{arg: --disable=servicelb}]}}"));
  equal(ports, [{ listenAddress: "127.0.0.1", hostPort: 8080, nodePort: 80 }]);
});

Deno.test("k3d config: irrelevant settings get a note, and unsupported ones that would change the cluster are rejected", () => {
  const { notes } = read(
    k3d("image: rancher/k3s:v1.33.1-k3s1\nregistries: {use: [k3d-reg:5000]}\nsubnet: 172.28.0.0/16"),
  );
  equal(notes.length, 2, notes.join("\n"));
  const cases: [string, RegExp][] = [
    ["options: {kubeconfig: {updateDefaultKubeconfig: false}}", /set KUBECONFIG to a file/],
    ["volumes: [{volume: cache:/data}]", /named volumes do not exist/],
    ["options: {k3s: {extraArgs: [{arg: --datastore-endpoint=x}]}}", /datastore-endpoint has no counterpart/],
    ["volumes: [{volume: /a:/b, nodeFilters: [master]}]", /not a node filter/],
  ];
  for (const [text, says] of cases) throws(() => read(k3d(text)), says, text);
});

Deno.test("kwokctl config: nodes are simulated, and the file may also hold kwok's own configuration", () => {
  const kwok = (kind: string, rest: string) => `apiVersion: config.kwok.x-k8s.io/v1alpha1\nkind: ${kind}\n${rest}\n`;
  const text = kwok("KwokctlConfiguration", "options: {kubeApiserverPort: 7000, kubeVersion: v1.33.0}") + "---\n" +
    kwok("KwokConfiguration", "options: {manageAllNodes: true}");
  const { nodes, notes } = read(text);
  equal(nodes, [{ isHollow: true, labels: {}, taints: [] }]);
  equal(valuesOf(text), { port: 7000, controlPlanes: 1, kubernetesVersion: "1.33" });
  ok(
    notes.some((note) => note.includes("manageAllNodes")),
  );
  ok(notes.some((note) => /Node that you apply.*node add --hollow/.test(note)));
  equal(valuesOf(kwok("KwokctlConfiguration", "options: {disableKubeScheduler: true}")).scheduler, "none");
  throws(() => read(`${text}---\napiVersion: kwok.x-k8s.io/v1alpha1\nkind: Stage`), /a Stage changes how/);
});

Deno.test("a kind or k3d setting that asks for an unenforceable restriction is rejected, but its permissive value is accepted", () => {
  const worker = (patch: string) => kind(`nodes: [{}, {role: worker, kubeadmConfigPatches: ["${patch}"]}]`);
  const kubelet = (field: string) => worker(`{kind: KubeletConfiguration, ${field}}`);
  const flag = (arg: string) => worker(`{kind: JoinConfiguration, nodeRegistration: {kubeletExtraArgs: {${arg}}}}`);
  const k3s = (arg: string) => k3d(`options: {k3s: {extraArgs: [{arg: "${arg}"}]}}`);
  const pairs = [
    [kubelet("podsPerCore: 10"), kubelet("podsPerCore: 0")],
    [kubelet("enableDebuggingHandlers: false"), kubelet("enableDebuggingHandlers: true")],
    [flag("register-schedulable: 'false'"), flag("register-schedulable: 'true'")],
    [k3s("--kubelet-arg=pods-per-core=10"), k3s("--kubelet-arg=v=2")],
    [kind("runtimeConfig: {batch/v1: false}"), kind("runtimeConfig: {api/alpha: false, batch/v2alpha1: false}")],
  ] as const;
  for (const [restricting, harmless] of pairs) {
    throws(() => read(restricting), /cannot be enforced here/, restricting);
    ok(read(harmless).nodes.length > 0);
  }
  match(read(kubelet("cgroupDriver: systemd")).notes.join(), /no setting cgroupDriver/);
});

Deno.test("feature gates are read from a kwokctl config's kubeFeatureGates string, and from a map in a Sauropod config", () => {
  const texts = [
    'apiVersion: config.kwok.x-k8s.io/v1alpha1\nkind: KwokctlConfiguration\noptions: {kubeFeatureGates: "A=true,B=false"}',
    "apiVersion: sauropod.dev/v1alpha1\nkind: Cluster\nfeatureGates: {A: true, B: false}",
  ];
  for (const text of texts) equal(read(text).values.get("featureGates")?.value, ["A", "B=false"]);
});
