/** Returns the nodes and manifests of a configuration file of `up` as the objects that its cluster would have. */
import type { Node } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { utf8 } from "../../../base/bytes.ts";
import { readConfiguration } from "../../../cluster/compat/config/mod.ts";
import { optionsOfWorker, overriddenCapacity, zoneLabelsAt } from "../../../cluster/model/mod.ts";
import type { UpRequest } from "../../../cluster/operations/lifecycle/mod.ts";
import { configurableFlags, defaultValues, storedOptions } from "../../../cluster/options/mod.ts";
import { readConfigurationFile, resolveConfiguration, upRequestOf } from "../../../cluster/request/mod.ts";
import { usageError } from "../../../cluster/system/mod.ts";
import { simulatedNodeSize } from "../limits.ts";
import { readObjects } from "./manifests.ts";
import { standardInput } from "./sources.ts";
import type { Input } from "./types.ts";

/** Whether the object is the configuration of Sauropod, kind, k3d or kwok. */
export function isConfiguration({ apiVersion = "" }: KubeObject): boolean {
  return /^(sauropod\.dev|kind\.x-k8s\.io|k3d\.io|config\.kwok\.x-k8s\.io)\//.test(apiVersion);
}

/** @throws CliError */
export async function configuredCluster(
  { file, text }: { readonly file: string; readonly text?: string },
): Promise<Input> {
  if (text === undefined && file === standardInput.path) {
    throw usageError("A cluster's configuration must be in a file");
  }
  const read = text === undefined
    ? await readConfigurationFile(file)
    : { file, configuration: readConfiguration(utf8(text), file, configurableFlags) };
  const resolved = resolveConfiguration(
    { given: defaultValues(configurableFlags), sources: new Map() },
    read,
    () => {},
  );
  const request = await upRequestOf(resolved, () => {});
  const manifests = await readObjects(resolved.extras.manifests);
  const isSized = request.nodeCpus !== undefined || request.nodes?.some(({ options }) => options?.cpuMillis);
  const size = `${simulatedNodeSize.cpuMillis / 1_000} CPUs and ${simulatedNodeSize.memoryBytes / 2 ** 30} GiB`;
  return {
    objects: [...nodesOf(request).map((object) => ({ object, file })), ...manifests.objects],
    assumptions: [
      ...isSized ? [] : [{ object: file, field: "nodeCpus", assumed: `A node without a size has ${size}.` }],
      ...manifests.assumptions,
    ],
  };
}

/** Returns the Nodes that a request describes, with the size of simulated nodes where it gives none. */
export function nodesOf(request: UpRequest): Node[] {
  return [false, true].flatMap((isHollow) => {
    const listed = request.nodes?.filter((each) => each.isHollow === isHollow) ?? [];
    return Array.from({ length: isHollow ? request.hollowNodes : request.workers }, (_, i): Node => {
      const name = isHollow ? `hollow-${i + 1}` : request.workerNames?.[i] ?? `worker-${i + 1}`;
      const { labels = {}, taints = [], options: own } = listed[i] ?? {};
      const options = { ...simulatedNodeSize, ...optionsOfWorker(storedOptions(request), i + 1), ...own };
      const { cpuMillis, memoryBytes, reservedCpuMillis = 0, reservedMemoryBytes = 0, zone } = options;
      const amounts = (cpu: number, memory: number) => ({
        cpu: `${cpu}m`,
        memory: `${memory}`,
        pods: "110",
        ...overriddenCapacity(options),
      });
      const builtIn = { "kubernetes.io/hostname": name, "kubernetes.io/os": "linux", "kubernetes.io/arch": "amd64" };
      return {
        apiVersion: "v1",
        kind: "Node",
        metadata: { name, labels: { ...builtIn, ...zoneLabelsAt(storedOptions(request), i, zone), ...labels } },
        spec: taints.length === 0 ? {} : { taints: [...taints] },
        status: {
          capacity: amounts(cpuMillis, memoryBytes),
          allocatable: amounts(cpuMillis - reservedCpuMillis, memoryBytes - reservedMemoryBytes),
          conditions: [{ type: "Ready", status: "True" }],
        },
      };
    });
  });
}
