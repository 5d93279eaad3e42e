/** Returns the nodes and manifests of a configuration file of `up` as the objects that its cluster would have. */
import type { KubeObject } from "../../api/meta.ts";
import { utf8 } from "../../base/bytes.ts";
import { readConfiguration } from "../../cluster/compat/config/mod.ts";
import { configurableFlags, defaultValues } from "../../cluster/options/mod.ts";
import { readConfigurationFile, resolveConfiguration, upRequestOf } from "../../cluster/request/mod.ts";
import { usageError } from "../../cluster/system/mod.ts";
import { standardInput } from "../objects/objects.ts";
import { nodesOf } from "./configured_nodes.ts";
import { simulatedNodeSize } from "./limits.ts";
import { readObjects } from "./sources.ts";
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
      ...isSized ? [] : [{
        code: "stand-in" as const,
        object: file,
        field: "nodeCpus",
        assumed: `A node without a size has ${size}.`,
      }],
      ...manifests.assumptions,
    ],
  };
}
