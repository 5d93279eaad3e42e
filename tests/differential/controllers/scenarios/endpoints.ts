import type { Json } from "../../../../api/json_value.ts";
import { hold, labels, object, on, pod, podSpec, service, slowToStop, terminating } from "../manifests.ts";
import {
  condition,
  count,
  create,
  event,
  gone,
  has,
  patch,
  remove,
  type Scenario,
  settle,
  type Step,
  tell,
} from "../scenario.ts";

const slice = "EndpointSlice/*";
const withConditions = (conditions: Json) => has(slice, { endpoints: [{ conditions }] });
const serving = (name: string, containerPort: number) =>
  pod(name, podSpec("ready", {}, { ports: [{ name: "http", containerPort }] }));
const byHand = (subsets: Json[], metadata: Json = {}) => object("Endpoints", "web", { subsets }, metadata);

/** Pods come first: a Service that sees them start may or may not keep its empty slice. */
function behind(manifest: Json, ...pods: Json[]): Step[] {
  return [create(...pods), settle(count("Pod/*", pods.length, { status: { startTime: true } })), create(manifest)];
}

/** Kubernetes rewrites a slice without ports whenever it looks, and the second time without a trigger time. */
const racesWithoutPorts = /^EndpointSlice.*metadata|FailedTo(Update|Create)Endpoint/;

const scenarios: Scenario[] = [
  {
    name: "ready, not ready, terminating, gone",
    slice: true,
    steps: [
      create(service({}, { labels: { team: "a" } })),
      settle(has(slice), has("Endpoints/web")),
      create(pod("a", podSpec("unready", slowToStop), hold)),
      settle(withConditions({ ready: false })),
      tell("Pod/a", "ready"),
      settle(withConditions({ ready: true })),
      remove("Pod/a"),
      settle(withConditions({ terminating: true })),
      tell("Pod/a", "exit-0"),
      settle(has(slice, { endpoints: null })),
      remove("Service/web"),
      settle(gone(slice), gone("Endpoints/web")),
    ],
  },
  {
    name: "named ports",
    steps: [
      ...behind(
        service({
          ports: [{ name: "web", port: 80, targetPort: "http", appProtocol: "http" }, {
            name: "dns",
            port: 53,
            protocol: "UDP",
          }],
        }),
        serving("a", 8080),
        serving("b", 9090),
        pod("c"),
      ),
      settle(count(slice, 3), has("Endpoints/web")),
    ],
  },
  {
    name: "a named port that no pod has",
    races: racesWithoutPorts,
    steps: [...behind(service({ ports: [{ port: 80, targetPort: "http" }] }), pod("a")), settle(has(slice))],
  },
  {
    name: "headless, without ports, with host names",
    races: racesWithoutPorts,
    steps: [
      ...behind(
        service({ clusterIP: "None", ports: null }),
        pod("a", podSpec("ready", { hostname: "a", subdomain: "web" })),
        pod("b", podSpec("unready", { hostname: "b", subdomain: "other" })),
      ),
      settle(withConditions({ ready: false }), has("Endpoints/web")),
    ],
  },
  {
    name: "publishNotReadyAddresses",
    steps: [
      ...behind(
        service({ publishNotReadyAddresses: true }),
        pod("a", podSpec("unready", slowToStop)),
        pod("pending", podSpec("pending")),
        pod("done", podSpec("exit-0", { restartPolicy: "Never" })),
      ),
      settle(withConditions({ ready: true })),
      remove("Pod/a"),
      settle(withConditions({ terminating: true })),
    ],
  },
  {
    name: "ports, labels and selector change",
    steps: [
      ...behind(service({}, { labels: { team: "a" } }), pod("a"), pod("b", podSpec(), { labels: { app: "db" } })),
      settle(has(slice)),
      patch("Service/web", { metadata: { labels: { team: null, tier: "b" } }, spec: { ports: [{ port: 81 }] } }),
      settle(has(slice, { ports: [{ port: 81 }] })),
      patch("Service/web", { spec: { selector: { app: "db" } } }),
      settle(has(slice, { endpoints: [{ targetRef: { name: "b" } }] })),
      remove("Endpoints/web"),
      settle(has("Endpoints/web")),
    ],
  },
  {
    name: "the selector is taken away and comes back",
    steps: [
      ...behind(service(), pod("a")),
      settle(has(slice), has("Endpoints/web")),
      patch("Service/web", { spec: { selector: null } }),
      settle(count(slice, 2)),
      patch("Service/web", { spec: { selector: labels } }),
      settle(count(slice, 1)),
    ],
  },
  {
    name: "traffic distribution to close endpoints",
    steps: [
      ...behind(service({ trafficDistribution: "PreferClose" }), pod("a"), pod("b", podSpec("unready", on("b")))),
      settle(has(slice, { endpoints: [{ hints: { forZones: true } }] })),
    ],
  },
  {
    name: "traffic distribution",
    needs: "PreferSameTrafficDistribution",
    steps: [
      ...behind(service({ trafficDistribution: "PreferSameZone" }), pod("a"), pod("b", podSpec("unready", on("b")))),
      settle(has(slice, { endpoints: [{ hints: { forZones: true } }] })),
      patch("Service/web", { spec: { trafficDistribution: "PreferSameNode" } }),
      settle(has(slice, { endpoints: [{ hints: { forNodes: true } }] })),
    ],
  },
  {
    name: "too few endpoints for topology-aware routing",
    steps: [
      ...behind(service({}, { annotations: { "service.kubernetes.io/topology-mode": "Auto" } }), pod("a")),
      settle(has(slice), event("TopologyAwareHintsDisabled")),
    ],
  },
  {
    name: "a Service that is held by a finalizer keeps its endpoints",
    steps: [
      ...behind(service({}, hold), pod("a")),
      settle(has(slice), has("Endpoints/web")),
      remove("Service/web"),
      settle(has("Service/web", terminating)),
      tell("Pod/a", "unready"),
      settle(withConditions({ ready: false })),
    ],
  },
  {
    name: "ExternalName",
    steps: [
      ...behind(service({ type: "ExternalName", externalName: "example.com" }), pod("a")),
      settle(has("Service/web")),
    ],
  },
  {
    name: "mirroring",
    slice: true,
    steps: [
      create(
        service({ selector: null }),
        byHand([
          {
            addresses: [{ ip: "192.0.2.1", hostname: "a" }],
            notReadyAddresses: [{ ip: "192.0.2.2" }],
            ports: [{ port: 80 }],
          },
          { addresses: [{ ip: "2001:db8::1" }, { ip: "192.0.2.3", nodeName: "node-a" }], ports: [{ port: 81 }] },
        ], { labels: { team: "a" }, annotations: { note: "a" } }),
      ),
      settle(count(slice, 3)),
      patch("Endpoints/web", { subsets: [{ addresses: [{ ip: "192.0.2.9" }], ports: [{ port: 80 }] }] }),
      settle(count(slice, 1)),
      remove("Service/web"),
      settle(gone(slice), gone("Endpoints/web")),
    ],
  },
  {
    name: "mirroring is skipped",
    steps: [
      create(service({ selector: null, clusterIP: "None" }), byHand([{ addresses: [{ ip: "192.0.2.1" }] }])),
      settle(has(slice)),
      patch("Endpoints/web", { metadata: { labels: { "endpointslice.kubernetes.io/skip-mirror": "true" } } }),
      settle(gone(slice)),
    ],
  },
  {
    name: "a slice that is deleted or edited is restored",
    steps: [
      ...behind(service(), pod("a")),
      settle(has(slice)),
      remove(slice),
      settle(has(slice)),
      patch(slice, { endpoints: [] }),
      settle(withConditions({ ready: true })),
    ],
  },
  {
    name: "a sidecar's port",
    steps: [
      ...behind(
        service({ ports: [{ port: 80, targetPort: "http" }] }),
        pod(
          "a",
          podSpec("ready", {
            initContainers: [{
              name: "proxy",
              image: "ready",
              restartPolicy: "Always",
              ports: [{ name: "http", containerPort: 15_000 }],
            }],
          }),
        ),
      ),
      settle(has(slice, { ports: [{ port: 15_000 }] })),
    ],
  },
  {
    name: "topology-aware routing",
    steps: [
      ...behind(
        service({}, { annotations: { "service.kubernetes.io/topology-mode": "Auto" } }),
        ...["a", "b", "c"].map((zone) => pod(zone, podSpec("ready", { nodeSelector: null, nodeName: `node-${zone}` }))),
      ),
      settle(event("TopologyAwareHintsEnabled")),
    ],
  },
];

/** Kubernetes tells of its conflicts and of its stale caches, and may write one change of a slice in two steps. */
const races = /^Event .* FailedTo(Update|Create)Endpoint|^EndpointSlice.*metadata.generation/;

export const endpoints = scenarios.map((scenario): Scenario => ({ races, ...scenario }));

/** Not beside scenarios with Services, which would get addresses of the range. */
export const serviceRanges: Scenario[] = [
  {
    name: "a range of Service addresses",
    steps: [
      create(object("ServiceCIDR", "$NS-range", { spec: { cidrs: ["10.200.0.0/24"] } })),
      settle(condition("ServiceCIDR/*", "Ready"), has("ServiceCIDR/*", { metadata: { finalizers: true } })),
      remove("ServiceCIDR/*"),
      settle(gone("ServiceCIDR/*")),
    ],
  },
];
