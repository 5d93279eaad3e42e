import type { SandboxConfig } from "../types.ts";

/** The labels and annotations that upstream's kubelet uses, by which `crictl` and others know pods. */
export const podNameLabel = "io.kubernetes.pod.name";
const podNamespaceLabel = "io.kubernetes.pod.namespace";
export const podUidLabel = "io.kubernetes.pod.uid";
export const containerNameLabel = "io.kubernetes.container.name";
const clusterLabel = "sauropod.dev/cluster";
const nodeLabel = "sauropod.dev/node";
/**
 * This annotation stores a sandbox's configuration. CRI wants that again with each container, also from a restarted
 * kubelet.
 */
export const configAnnotation = "sauropod.dev/sandbox";
/** On containers whose input is open, and that have a terminal. */
export const stdinAnnotation = "sauropod.dev/stdin";
export const ttyAnnotation = "sauropod.dev/tty";
/** On containers of a built-in image, which the runtime knows under another: its name, and its id. */
export const imageAnnotation = "sauropod.dev/image";
export const imageIdAnnotation = "sauropod.dev/image-id";

/** The owner of a pod in the runtime, which several kubelets may share. */
export interface PodOwner {
  readonly cluster: string;
  /** Absent: of any node. */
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
