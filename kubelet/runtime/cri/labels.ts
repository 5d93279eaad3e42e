import type { SandboxConfig } from "../types.ts";

/** The labels of upstream's kubelet, by which `crictl` and other tools identify pods. */
export const podNameLabel = "io.kubernetes.pod.name";
const podNamespaceLabel = "io.kubernetes.pod.namespace";
export const podUidLabel = "io.kubernetes.pod.uid";
export const containerNameLabel = "io.kubernetes.container.name";
const clusterLabel = "sauropod.dev/cluster";
const nodeLabel = "sauropod.dev/node";
/** Stores a sandbox's configuration, which CRI requires with each container, even after a kubelet restart. */
export const sandboxConfigAnnotation = "sauropod.dev/sandbox";
/** These annotations record whether a container has stdin open and has a terminal. */
export const stdinAnnotation = "sauropod.dev/stdin";
export const ttyAnnotation = "sauropod.dev/tty";
/** These annotations record a built-in image's name and ID, because the runtime sees only the sandbox image. */
export const imageAnnotation = "sauropod.dev/image";
export const imageIdAnnotation = "sauropod.dev/image-id";
/** Records the image as the pod's spec names it, because the runtime may report any of the image's names. */
export const specImageAnnotation = "sauropod.dev/spec-image";

/** The owner of a pod in the runtime, which several kubelets may share. */
export interface PodOwner {
  readonly cluster: string;
  /** If absent, pods of all nodes match. */
  readonly node?: string;
}

export type Pairs = readonly { readonly key: string; readonly value: string }[];

export function pairsOf(record: Readonly<Record<string, string>>): Pairs {
  return Object.entries(record).map(([key, value]) => ({ key, value }));
}

export function valueOf(pairs: Pairs, key: string): string {
  return pairs.find((each) => each.key === key)?.value ?? "";
}

export function podLabels({ name, namespace, podUid }: SandboxConfig, owner: PodOwner): Pairs {
  return [...pairsOf({ [podNameLabel]: name, [podNamespaceLabel]: namespace }), ...selectorOf(owner, podUid)];
}

/** Returns the label selector for the pods of an owner, or for one of them. */
export function selectorOf({ cluster, node }: PodOwner, podUid?: string): Pairs {
  return pairsOf({
    [clusterLabel]: cluster,
    ...(node === undefined ? {} : { [nodeLabel]: node }),
    ...(podUid === undefined ? {} : { [podUidLabel]: podUid }),
  });
}
