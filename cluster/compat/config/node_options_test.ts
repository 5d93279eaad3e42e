import { deepStrictEqual as equal, match, ok, throws } from "node:assert/strict";
import { utf8 } from "../../../base/bytes.ts";
import { ValueError } from "../../../base/values/mod.ts";
import { configurableFlags } from "../../options/mod.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import { mount, parsePortMappings } from "../../options/mod.ts";
import { readConfiguration } from "./read.ts";
import { renderConfigView } from "./view.ts";

const read = (text: string) => readConfiguration(utf8(text), "their.yaml", configurableFlags);
const kind = (rest: string) => read(`kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4\n${rest}`);
const k3d = (version: number, rest: string) => read(`apiVersion: k3d.io/v1alpha${version}\nkind: Simple\n${rest}`);
const valuesOf = ({ values }: ReturnType<typeof read>) =>
  Object.fromEntries([...values].map(([name, { value }]) => [name, value]));
const mebibyte = 2 ** 20;
const listenAddress = "127.0.0.1";

Deno.test("kind config: feature gates, subnets and SANs take effect from any place in the file, and other settings get a note", () => {
  const found = kind(`featureGates: {ClusterTrustBundle: true, GangScheduling: false, WatchList: true}
networking: {podSubnet: 10.0.0.0/8}
kubeadmConfigPatches:
- |
  kind: ClusterConfiguration
  apiServer: {certSANs: [dev.example.test, "*.example.test"], extraArgs: {enable-aggregator-routing: "true"}}
  scheduler: {extraArgs: {v: "4", feature-gates: GenericWorkload=true}}
  networking: {serviceSubnet: 10.96.0.0/12}
kubeadmConfigPatchesJSON6902:
- {kind: ClusterConfiguration, patch: "[{op: add, path: /apiServer/certSANs/-, value: other.test}]"}
`);
  equal(valuesOf(found), {
    controlPlanes: 1,
    featureGates: ["ClusterTrustBundle", "GangScheduling=false", "WatchList", "GenericWorkload"],
    podCidr: "10.0.0.0/16",
    serviceCidr: "10.96.0.0/12",
    tlsSan: ["dev.example.test", "other.test"],
  });
  const noted = [
    /only 10.0.0.0\/16/,
    /"\*.example.test"/,
    /aggregator-routing/,
    /extraArgs.v:/,
  ];
  equal(found.notes.map((note) => noted.findIndex((each) => each.test(note))), [0, 1, 2, 3], found.notes.join("\n"));
  const narrow = kind("networking: {podSubnet: 10.244.0.0/24}");
  equal(valuesOf(narrow), { controlPlanes: 1 });
  match(narrow.notes.join(), /chooses another range than 10.244.0.0\/24: it must be a \/16/);
});

Deno.test("kind config: a worker's kubeadm patch overrides the cluster-wide one for that node, and an ignored patch is noted", () => {
  const { nodes, notes, ports, values } = kind(`kubeadmConfigPatches: ["{kind: KubeletConfiguration, maxPods: 50}"]
nodes:
- role: control-plane
- role: control-plane
- role: worker
  extraMounts: [{hostPath: ./data, containerPath: /data/, readOnly: true}]
  extraPortMappings:
  - {containerPort: 53, listenAddress: 127.0.0.1}
  - {containerPort: 53, hostPort: 53, protocol: udp, listenAddress: 127.0.0.1}
  kubeadmConfigPatches:
  - "{kind: KubeletConfiguration, maxPods: 20, evictionHard: {memory.available: 1Gi}, kubeReserved: {memory: 1Mi}}"
  - "{kind: JoinConfiguration, nodeRegistration: {kubeletExtraArgs: {system-reserved: 'memory=2Mi,cpu=1', register-with-taints: 'a=b:NoSchedule'}}}"
  - "{kind: InitConfiguration, nodeRegistration: {kubeletExtraArgs: {node-labels: a=b}}}"
`);
  equal([values.get("controlPlanes")?.value, nodes[0]?.options, nodes[1]?.options], [1, { maxPods: 50 }, {
    maxPods: 50,
  }]);
  equal(nodes[2], {
    isHollow: false,
    labels: {},
    taints: [{ key: "a", value: "b", effect: "NoSchedule" }],
    options: {
      maxPods: 20,
      evictionHard: "memory.available<1Gi",
      reservedCpuMillis: 1_000,
      reservedMemoryBytes: 3 * mebibyte,
      mounts: [{ hostPath: "./data", nodePath: "/data", readOnly: true }],
    },
  });
  equal(ports, [
    { listenAddress, node: "worker-3", hostPort: 0, nodePort: 53 },
    { listenAddress, node: "worker-3", hostPort: 53, nodePort: 53, protocol: "UDP" },
  ]);
  match(notes.join("\n"), /^.*all 2 nodes are made, with 1 of the control planes.*\n.*reads no InitConfiguration$/);
});

Deno.test("k3d config: volumes, memory limits and k3s flags apply to the nodes that their nodeFilters select", () => {
  const found = k3d(
    5,
    `agents: 2
volumes:
- {volume: "/srv:/data:z,ro", nodeFilters: ["agent:1"]}
- volume: /cache@server:0
- volume: /apps:/var/lib/rancher/k3s/server/manifests/apps
ports: [{port: "5000-5001:30000-30001/udp"}, {port: "80", nodeFilters: [loadbalancer]}]
registries: {create: {name: r, hostPort: "5002"}}
options:
  runtime: {serversMemory: 1g, agentsMemory: 512m}
  k3s: {extraArgs: [{arg: --tls-san=a.test}, {arg: --cluster-cidr=10.42.0.0/16}, {arg: "--kubelet-arg=max-pods=9@agent:0"}]}
`,
  );
  equal(found.nodes.map(({ options }) => options), [
    { memoryBytes: 1_024 * mebibyte, mounts: [{ hostPath: "/cache", nodePath: "/cache", readOnly: false }] },
    { memoryBytes: 512 * mebibyte, maxPods: 9 },
    { memoryBytes: 512 * mebibyte, mounts: [{ hostPath: "/srv", nodePath: "/data", readOnly: true }] },
  ]);
  equal(found.manifests, [{ path: "/apps" }]);
  equal(
    found.ports,
    [
      { listenAddress, hostPort: 5000, nodePort: 30000, protocol: "UDP" },
      { listenAddress, hostPort: 5001, nodePort: 30001, protocol: "UDP" },
      { listenAddress, hostPort: 0, nodePort: 80 },
    ].map((each) => ({ ...each, loadBalancer: true })),
  );
  equal(valuesOf(found), { controlPlanes: 1, registry: 5002, tlsSan: ["a.test"], podCidr: "10.42.0.0/16" });
  match(found.notes.join("\n"), /k3d takes 0.0.0.0[^]*localhost:5002[^]*there is no Traefik/);
});

Deno.test("k3d config: the older v1alpha2 and v1alpha3 formats are parsed with their own field names and node filter syntax", () => {
  equal(valuesOf(k3d(3, "name: a")), { controlPlanes: 1, name: "a" });
  const found = k3d(
    2,
    `agents: 2
ports: [{port: 8080:30080, nodeFilters: ["agent[1]"]}]
registries: {create: true}
options: {k3s: {extraServerArgs: [--tls-san, a.test, --no-deploy=traefik], extraAgentArgs: [--node-label=a=b]}}
`,
  );
  equal(valuesOf(found), { controlPlanes: 1, registry: 5000, tlsSan: ["a.test"] });
  equal([found.ports[0]?.node, found.nodes.map(({ labels }) => labels.a)], ["worker-3", [undefined, "b", "b"]]);
});

Deno.test("a cluster config file sets per-node CPU, memory, mounts and ports, and reads back the same after being printed", () => {
  const own = (rest: string) => read(`apiVersion: sauropod.dev/v1alpha1\nkind: Cluster\n${rest}`);
  const found = own(`ports: [{nodePort: 53, protocol: UDP, loadBalancer: true}]
nodes:
- count: 2
  cpus: 1.5
  memory: 2Gi
  reservedCpus: 100m
  reservedMemory: 1Gi
  mounts: [{hostPath: /a, nodePath: /b}]
  maxPods: 5
  podPidsLimit: 100
  evictionHard: memory.available<1%
  seccompDefault: true
`);
  equal([found.nodes[1]?.options?.cpuMillis, Object.keys(found.nodes[1]?.options ?? {}).length], [1_500, 9]);
  const again = read(renderConfigView({}, found));
  equal([again.nodes, again.ports], [found.nodes, found.ports]);
  const shaped = own("nodes: [{hollow: true, count: 2, cpus: 96, maxPods: 9, zone: b, resources: {a.io/gpu: 8}}]");
  equal(shaped.nodes[1]?.options, { cpuMillis: 96_000, maxPods: 9, zone: "b", resources: { "a.io/gpu": "8" } });
  equal(read(renderConfigView({}, shaped)).nodes, shaped.nodes);
  for (const form of ["{a.io/gpu: 8000}", "a.io/gpu = 8k", "[a.io/gpu=8000]"]) {
    equal(valuesOf(own(`nodeResources: ${form}`)), { nodeResources: ["a.io/gpu=8k"] }, form);
  }
  for (const bad of ["{gpu: 1}", "{cpu: 1}", "{a.io/gpu: 0.5}", "{a.io/gpu: -1}", "{a.io/gpu: 9Ei}", "{a.io/gpu: }"]) {
    throws(() => own(`nodes: [{hollow: true, resources: ${bad}}]`), /a domain|of its own|whole number/, bad);
  }
  throws(() => own("nodes: [{hollow: true, podPidsLimit: 1}]"), /a simulated node takes no/);
  throws(() => own("nodes: [{memory: 2}]"), /128Mi or more/);
  throws(() => own("nodeCpus: 0"), /Not a number of CPUs/);
});

Deno.test("the parsers of node mounts and port mappings return a valid value or throw ValueError for random input", () => {
  const { random } = createWorld({ seed: 1 }).host("any").platform;
  const parts = [":", ":", "/", "/a", "..", "ro", ",", "80", "81", "-", "0", "udp", "0.0.0.0", " ", "\0", "C:\\"];
  let accepted = 0;
  for (let i = 0; i < 3_000; i++) {
    const text = Array.from({ length: 1 + random.int(6) }, () => parts[random.int(parts.length)]).join("");
    const checks = [
      () => ok(/^(\/(?!\.\.?(\/|$))[^/\0]+)+$/.test(mount(text).nodePath), text),
      () =>
        ok(
          parsePortMappings(text).every(({ hostPort, nodePort }) =>
            hostPort < 65_536 && nodePort > 0 && nodePort < 65_536
          ),
          text,
        ),
    ];
    for (const check of checks) {
      try {
        check();
        accepted++;
      } catch (error) {
        if (!(error instanceof ValueError)) throw error;
      }
    }
  }
  ok(accepted > 100);
});

Deno.test("a kubeadm extraArg repeated in a kind config keeps both values, and unsupported settings get a note or an error", () => {
  const twice = kind(`kubeadmConfigPatches:
- |
  kind: ClusterConfiguration
  apiServer:
    extraArgs:
    - {name: enable-admission-plugins, value: DenyServiceExternalIPs}
    - {name: enable-admission-plugins, value: AlwaysPullImages}
- "{kind: KubeletConfiguration, evictionHard: {memory.available: 200Mi, nodefs.available: 5%}}"
- "{kind: KubeletConfiguration, evictionHard: {nodefs.available: 1%}}"
`);
  equal(valuesOf(twice)["enableAdmissionPlugins"], ["DenyServiceExternalIPs", "AlwaysPullImages"]);
  equal(twice.nodes[0]?.options?.evictionHard, "memory.available<200Mi,nodefs.available<1%");
  const withoutBalancer = k3d(5, "options: {k3s: {extraArgs: [{arg: --disable=servicelb, nodeFilters: [server:*]}]}}");
  match(withoutBalancer.notes.join(), /LoadBalancer.*loadBalancerClass/);
  throws(() => k3d(5, "volumes: [{volume: $NO_SUCH_VARIABLE/data:/data}]"), /NO_SUCH_VARIABLE is not set/);
});

Deno.test("the Kubernetes version is read from kind or k3d image tags or a kubeadm patch, and the first in the file wins", () => {
  const versionOf = (
    found: ReturnType<typeof read>,
  ) => [found.values.get("kubernetesVersion")?.value, found.notes.length];
  const node = (tag: string) => `{image: "kindest/node:${tag}"}`;
  equal(versionOf(kind(`nodes: [${node("v1.34.0@sha256:7416a6")}]`)), ["1.34", 0]);
  equal(versionOf(kind(`nodes: [${node("v1.35.1")}, ${node("v1.35.0")}, ${node("v1.33.4")}]`)), ["1.35", 1]);
  equal(versionOf(kind(`nodes: [${node("latest")}]`)), [undefined, 1]);
  equal(versionOf(kind(`kubeadmConfigPatches: ["{kind: ClusterConfiguration, kubernetesVersion: v1.37.0}"]`)), [
    "1.37",
    0,
  ]);
  equal(versionOf(k3d(5, "image: rancher/k3s:v1.33.4-k3s1"))[0], "1.33");
  equal(versionOf(read("{apiVersion: sauropod.dev/v1alpha1, kind: Cluster, kubernetesVersion: 1.40}")), ["1.40", 0]);
});
