/** The container runtimes that workers can use. Other code tests a capability here, and never a runtime's name. */

export const workerRuntimes = ["process", "hollow", "container", "cri"] as const;
export type WorkerRuntime = typeof workerRuntimes[number];

export interface RuntimeDefinition {
  /** A description of what the runtime runs, as `doctor` prints it. */
  readonly summary: string;
  /** The images that the runtime can run. With `built-in`, containers are plain host processes. */
  readonly images: "any" | "built-in" | "none";
  /** Where pods get their addresses: on the host's loopback, on the cluster's own bridges, or from the runtime's CNI. */
  readonly podNetwork: "loopback" | "own" | "external";
  /** Sauropod itself creates the containers' namespaces, cgroups and layers. It can do that in rootless mode too. */
  readonly managesContainers: boolean;
  /** The kubelet talks to a daemon on the host over a CRI socket. That needs root. */
  readonly usesCriSocket: boolean;
}

export const runtimes: Readonly<Record<WorkerRuntime, RuntimeDefinition>> = {
  container: {
    summary: "containers of any image, isolated",
    images: "any",
    podNetwork: "own",
    managesContainers: true,
    usesCriSocket: false,
  },
  cri: {
    summary: "containers of any image, by the container runtime that is installed",
    images: "any",
    podNetwork: "external",
    managesContainers: false,
    usesCriSocket: true,
  },
  process: {
    summary: "the built-in images, as plain processes",
    images: "built-in",
    podNetwork: "loopback",
    managesContainers: false,
    usesCriSocket: false,
  },
  hollow: {
    summary: "simulated containers",
    images: "none",
    podNetwork: "loopback",
    managesContainers: false,
    usesCriSocket: false,
  },
};

interface HasRuntime {
  readonly runtime: WorkerRuntime;
}

export function runtimeOf({ runtime }: HasRuntime): RuntimeDefinition {
  return runtimes[runtime];
}

/** The names of the runtimes that have a capability, the most capable first. */
export function runtimesWhere(test: (runtime: RuntimeDefinition) => boolean): WorkerRuntime[] {
  return (Object.keys(runtimes) as WorkerRuntime[]).filter((name) => test(runtimes[name]));
}

/** Whether pods have a network of their own, 10.S.0.0/16. Otherwise all addresses are in the loopback's 127.S.0.0/16. */
export function hasPodNetwork(cluster: HasRuntime): boolean {
  return runtimeOf(cluster).podNetwork !== "loopback";
}

/** Whether CNI plug-ins connect the pods: those of `--cni-conf-dir`, or those of a CRI runtime. */
export function hasCniNetwork(cluster: HasRuntime & { readonly cni?: object | undefined }): boolean {
  return cluster.cni !== undefined || runtimeOf(cluster).podNetwork === "external";
}

/** Whether the cluster connects its pods itself, with its own bridges and nftables rules. */
export function hasOwnPodNetwork(cluster: HasRuntime & { readonly cni?: object | undefined }): boolean {
  return hasPodNetwork(cluster) && !hasCniNetwork(cluster);
}
