import type { Pod } from "../api/gen/types.ts";
import type { KubeObject } from "../api/meta.ts";
import { pods } from "../api/resources.ts";
import { fullName, parseImage } from "../base/image_name.ts";
import { isNotFound } from "../client/mod.ts";
import { notReadyError, usageError } from "../cluster/system/mod.ts";
import { commitContainer, listContainerChanges, type WritableLayer } from "../containers/mod.ts";
import { findWritableLayer } from "../kubelet/runtime/mod.ts";
import { loadArchives } from "../platform/deno/mod.ts";
import { adminClient, cliPlatform } from "../cluster/host/access/mod.ts";
import { dataDirectory } from "../cluster/directory/mod.ts";
import { type ClusterSpec, runtimeOf } from "../cluster/model/mod.ts";
import { withImageStore } from "./image.ts";
import { ok, print } from "./output.ts";
import { escapeForTerminal } from "../base/printable.ts";

/** Implements `cluster container`, which inspects and commits a container's writable layer. */

interface ContainerRef {
  readonly pod: string;
  readonly namespace: string;
  readonly container: string | undefined;
}

export async function diff(spec: ClusterSpec, target: ContainerRef): Promise<void> {
  const writableLayer = await find(spec, target);
  const archives = await loadArchives();
  const changes = await withImageStore((images) => listContainerChanges(writableLayer, { images, archives }));
  for (const { kind, path } of changes) print(`${kind} ${escapeForTerminal(path)}`);
}

export async function commit(
  spec: ClusterSpec,
  { image, ...asked }: ContainerRef & { readonly image: string },
): Promise<void> {
  const name = parseImage(image);
  if (name === null || name.digest !== "") throw usageError(`Invalid image name "${image}"`);
  const writableLayer = await find(spec, asked);
  const archives = await loadArchives();
  const commitOptions = { name: fullName(name), createdBy: `container commit ${asked.pod}`, now: Date.now() };
  const { id } = await withImageStore((images) => commitContainer(writableLayer, commitOptions, { images, archives }));
  ok(`Made ${image} of ${asked.namespace}/${asked.pod}`);
  print(id);
}

async function find(spec: ClusterSpec, { pod: name, namespace, container }: ContainerRef): Promise<WritableLayer> {
  if (!runtimeOf(spec).managesContainers) {
    throw usageError(`Containers of the ${spec.runtime} runtime have no layer of their own`);
  }
  const platform = cliPlatform();
  const pod = await adminClient(spec, platform).get<Pod & KubeObject>(pods, name, namespace).catch((error) => {
    if (isNotFound(error)) throw notReadyError(`There is no pod ${namespace}/${name}`);
    throw error;
  });
  const names = [...pod.spec?.containers ?? [], ...pod.spec?.initContainers ?? []].map((each) => each.name);
  const containerName = container ?? names[0] ?? "";
  if (!names.includes(containerName)) {
    throw usageError(`Pod ${name} has no container "${containerName}": it has ${names.join(", ")}`);
  }
  const kubelet = `${dataDirectory(spec.name)}/data/kubelet-${pod.spec?.nodeName}`;
  const writableLayer = await findWritableLayer(platform.disk, kubelet, {
    podUid: pod.metadata?.uid ?? "",
    container: containerName,
  });
  if (writableLayer !== null) return writableLayer;
  throw notReadyError(`Container ${containerName} of pod ${name} has not been started`);
}
