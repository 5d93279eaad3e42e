import type { Cgroup, Cgroups } from "../../containers/mod.ts";
import { defaultBuckets, exponentialBuckets } from "../../platform/metrics.ts";
import type { Platform } from "../../platform/mod.ts";
import type { ContainerRuntime } from "./types.ts";

type Deps = Pick<Platform, "metrics" | "clock">;

/** Upstream's `operation_type` of each call that is measured. */
const operationTypes: Readonly<Record<string, string>> = {
  runPodSandbox: "run_podsandbox",
  stopPodSandbox: "stop_podsandbox",
  removePodSandbox: "remove_podsandbox",
  listPodSandboxes: "list_podsandbox",
  createContainer: "create_container",
  startContainer: "start_container",
  stopContainer: "stop_container",
  removeContainer: "remove_container",
  listContainers: "list_containers",
  updateResources: "update_container",
  exec: "exec",
  pullImage: "pull_image",
  imageStatus: "image_status",
  listImages: "list_images",
  removeImage: "remove_image",
} satisfies Partial<Record<keyof ContainerRuntime, string>>;

/** Returns the runtime with its calls counted and timed as `kubelet_runtime_operations_*`. */
export function measuredRuntime(runtime: ContainerRuntime, { metrics, clock }: Deps): ContainerRuntime {
  const name = "kubelet_runtime_operations";
  const total = metrics.counter(`${name}_total`, "Calls to the container runtime.");
  const errors = metrics.counter(`${name}_errors_total`, "Calls to the container runtime that failed.");
  const seconds = metrics.histogram(
    `${name}_duration_seconds`,
    "Seconds per call.",
    exponentialBuckets(0.005, 2.5, 14),
  );
  function measured(operation_type: string, call: (...args: unknown[]) => unknown) {
    const labels = { operation_type };
    const calls = total.with(labels);
    const failures = errors.with(labels);
    const duration = seconds.with(labels);
    return async (...args: unknown[]) => {
      const startedAt = clock.monotonic();
      try {
        return await call(...args);
      } catch (error) {
        failures.add();
        throw error;
      } finally {
        calls.add();
        duration.observe((clock.monotonic() - startedAt) / 1000);
      }
    };
  }
  const methods = new Map<PropertyKey, unknown>();
  // Runtimes are classes with private fields and optional methods, which a copy would lose.
  return new Proxy(runtime, {
    get(target, key) {
      const value: unknown = Reflect.get(target, key);
      if (typeof value !== "function" || key === "onChange") return value;
      return methods.getOrInsertComputed(key, () => {
        const type = operationTypes[String(key)];
        return type === undefined ? value.bind(target) : measured(type, value.bind(target));
      });
    },
    set: (target, key, value) => Reflect.set(target, key, value),
  });
}

/** Returns the cgroups with their changes timed as `kubelet_cgroup_manager_duration_seconds`. */
export function measuredCgroups(cgroups: Cgroups, { metrics, clock }: Deps): Cgroups {
  if (cgroups.version === null) return cgroups;
  const seconds = metrics.histogram("kubelet_cgroup_manager_duration_seconds", "Seconds per change.", defaultBuckets);
  async function timed<T>(operation_type: string, work: () => Promise<T>): Promise<T> {
    const startedAt = clock.monotonic();
    try {
      return await work();
    } finally {
      seconds.observe((clock.monotonic() - startedAt) / 1000, { operation_type });
    }
  }
  const measured = (group: Cgroup): Cgroup => ({
    ...group,
    update: (resources) => timed("update", () => group.update(resources)),
    remove: () => timed("destroy", () => group.remove()),
  });
  return {
    ...cgroups,
    create: async (path, resources) => measured(await timed("create", () => cgroups.create(path, resources))),
    open: (path) => measured(cgroups.open(path)),
  };
}
