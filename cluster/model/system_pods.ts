/**
 * How pods see the components: the addresses at which they reach the control plane, and the mirror pods in kube-system
 * (ADR 58).
 */
import { podFacingHost } from "./addresses.ts";
import type { ComponentKind } from "./components.ts";
import { controlPlaneWorkersOf } from "./control_plane_workers.ts";
import { maxControlPlanes } from "./limits.ts";
import { hasPodNetwork } from "./runtimes.ts";
import type { ClusterSpec } from "./spec.ts";
import { type Instance, instancesOf, numberedInstance, tcpEndpoint, type Worker, workersOf } from "./topology.ts";

/** A TCP port that pods reach at `ip`, and that a component serves at `to` on the loopback. */
export interface ControlPlanePort {
  readonly ip: string;
  readonly port: number;
  readonly to: string;
}

export interface SystemPod {
  /** The pod's name, without the Node's. */
  readonly name: string;
  readonly container: string;
  readonly labels: Readonly<Record<string, string>>;
  /** The instance whose state and log the pod shows. */
  readonly instance: Instance;
  readonly address: string;
  readonly ports: readonly { readonly name: string; readonly port: number }[];
}

/** The control-plane kinds that kubeadm runs as static pods, with its names for them. */
const kubeadmNames: Partial<Record<ComponentKind, string>> = {
  store: "etcd",
  apiserver: "kube-apiserver",
  "controller-manager": "kube-controller-manager",
  scheduler: "kube-scheduler",
};

function controlPlaneInstances(spec: ClusterSpec): Instance[] {
  return instancesOf(spec).filter(({ kind }) => kubeadmNames[kind] !== undefined);
}

function metricsEndpoint({ metricsUrl }: Instance): { host: string; port: number } {
  return tcpEndpoint({ address: (metricsUrl ?? "").replace(/\/metrics$/, "") });
}

/** Returns the ports that this machine's proxies forward: the API's and those of metrics, never the store's data. */
export function controlPlanePorts(spec: ClusterSpec): ControlPlanePort[] {
  // The balancer of a machine answers at the addresses of the other machines' apiservers.
  const remote = spec.joined === undefined && spec.roster === undefined
    ? []
    : Array.from({ length: maxControlPlanes }, (_, number) => numberedInstance(spec, "apiserver", number));
  const byName = new Map([...controlPlaneInstances(spec), ...remote].map((each) => [each.name, each]));
  return [...byName.values()].map(metricsEndpoint)
    .map(({ host, port }) => ({ ip: podFacingHost(spec, host), port, to: host }));
}

/** Returns the mirror pods of one worker: its proxy, and its share of this machine's control plane. */
export function systemPodsOf(spec: ClusterSpec, worker: Worker): SystemPod[] {
  if (!hasPodNetwork(spec) && spec.kindName === undefined) return [];
  const proxies = instancesOf(spec).filter((each) => each.kind === "proxy" && each.worker?.number === worker.number);
  return controlPlanePodsOf(spec, worker).concat(proxies.map((instance) => ({
    name: "kube-proxy",
    container: "kube-proxy",
    labels: { "k8s-app": "kube-proxy" },
    instance,
    address: worker.address,
    ports: [{ name: "metrics", port: metricsEndpoint(instance).port }],
  })));
}

/** Assigns each kind's instances round-robin to the control-plane nodes, or to all workers if there are none. */
function controlPlanePodsOf(spec: ClusterSpec, worker: Worker): SystemPod[] {
  const workers = workersOf(spec);
  const named = workers.filter(({ node, number }) =>
    controlPlaneWorkersOf(spec).includes(number) || /-control-plane\d*$/.test(node)
  );
  const hosts = named.length > 0 ? named : workers;
  return [...Map.groupBy(controlPlaneInstances(spec), ({ kind }) => kubeadmNames[kind] ?? "")]
    .flatMap(([component, instances]) =>
      instances.flatMap((instance, index) => {
        if (hosts[index % hosts.length]?.number !== worker.number) return [];
        const { host, port } = metricsEndpoint(instance);
        return [{
          name: index < hosts.length ? component : `${component}-${instance.number}`,
          container: component,
          labels: { component, tier: "control-plane" },
          instance,
          address: podFacingHost(spec, host),
          ports: [{ name: instance.kind === "apiserver" ? "https" : "metrics", port }],
        }];
      })
    );
}
