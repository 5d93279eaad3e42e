import type { KubeObject } from "../../api/meta.ts";
import {
  persistentVolumes,
  podCertificateRequests,
  pods as podsInfo,
  type ResourceInfo,
  resourceSlices,
  volumeAttachments,
} from "../../api/resources.ts";
import { asRecord, getPath, items, text } from "../../api/json_value.ts";
import { isMirrorPod } from "../../api/pods.ts";
import { servedResource } from "../../api/versions/apis.ts";
import type { Features } from "../../api/versions/mod.ts";
import { podReferences as references } from "../../api/pod_references.ts";
import { parseCached } from "../watchcache/cached.ts";
import type { ResourceCache } from "../watchcache/resource_cache.ts";
import type { NodeResource, NodeView } from "./node.ts";

/** Builds a NodeView on the watch cache. If the cache lags, a kubelet is denied and retries. */
export function nodeView(cacheOf: (info: ResourceInfo) => ResourceCache, features: Features): NodeView {
  const pods = cacheOf(podsInfo);

  const isUsedByPod = (node: string, resource: PodReference, namespace: string, name: string) =>
    pods.list(namespace).some((pod) =>
      pod.nodeName === node &&
      (resource === "serviceaccounts"
        ? pod.fields["spec.serviceAccountName"] === name
        : namesInPod(parseCached(pod), resource).includes(name))
    );

  const object = (info: ResourceInfo, name: string): KubeObject | undefined => {
    const cached = cacheOf(info).get("", name);
    return cached === undefined ? undefined : parseCached(cached);
  };

  /** Returns whether a CSI volume used on the node references the Secret for a node (not controller) operation. */
  function isUsedByVolume(node: string, namespace: string, name: string): boolean {
    return cacheOf(persistentVolumes).list("").map(parseCached).some((volume) =>
      ["nodeStageSecretRef", "nodePublishSecretRef", "nodeExpandSecretRef"].some((field) => {
        const secret = asRecord(getPath(volume, "spec", "csi", field));
        return secret["name"] === name && secret["namespace"] === namespace;
      }) && nodeUses(node, "persistentvolumes", "", volume.metadata?.name ?? "")
    );
  }

  function nodeUses(node: string, resource: NodeResource, namespace: string, name: string): boolean {
    switch (resource) {
      case "persistentvolumes": {
        const claim = asRecord(getPath(object(persistentVolumes, name), "spec", "claimRef"));
        return isUsedByPod(node, "persistentvolumeclaims", text(claim["namespace"]), text(claim["name"]));
      }
      case "pods":
        return pods.get(namespace, name)?.nodeName === node;
      case "podcertificaterequests": {
        const info = servedResource(features, podCertificateRequests);
        return info !== null && getPath(cacheOf(info).get(namespace, name)?.parsed, "spec", "nodeName") === node;
      }
      case "secrets":
        return isUsedByPod(node, resource, namespace, name) || isUsedByVolume(node, namespace, name);
      case "volumeattachments":
        return getPath(object(volumeAttachments, name), "spec", "nodeName") === node;
      case "resourceslices":
        return getPath(object(resourceSlices, name), "spec", "nodeName") === node;
      default:
        return isUsedByPod(node, resource, namespace, name);
    }
  }

  return { features, nodeUses };
}

type PodReference = keyof typeof references | "serviceaccounts";

/** Returns the names that a pod lets its node read. A mirror pod gives none, because the node has written it itself. */
function namesInPod(pod: KubeObject, resource: keyof typeof references): string[] {
  if (isMirrorPod(pod)) return [];
  const names = references[resource](pod);
  if (resource === "resourceclaims") {
    return [...names, text(getPath(pod, "status", "extendedResourceClaimStatus", "resourceClaimName"))];
  }
  if (resource !== "secrets") return names;
  // No kubelet of ours mounts the in-tree volumes that name a Secret, but the decision is upstream's.
  const sources = items(getPath(pod, "spec", "volumes")).flatMap((volume) => Object.values(asRecord(volume)));
  return [...names, ...sources.map((it) => text(getPath(it, "secretRef", "name") ?? getPath(it, "secretName")))];
}
