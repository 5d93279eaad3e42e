import type { KubeObject } from "../../api/meta.ts";
import {
  persistentVolumes,
  pods as podsInfo,
  type ResourceInfo,
  resourceSlices,
  volumeAttachments,
} from "../../api/resources.ts";
import { asRecord, getPath, text } from "../../api/json_value.ts";
import { podReferences as references } from "../../api/pod_references.ts";
import { parseCached } from "../watchcache/cached.ts";
import type { ResourceCache } from "../watchcache/resource_cache.ts";
import type { NodeResource, NodeView } from "./node.ts";

/** Builds a NodeView on the watch cache. If the cache lags, a kubelet is denied and retries. */
export function nodeView(cacheOf: (info: ResourceInfo) => ResourceCache): NodeView {
  const pods = cacheOf(podsInfo);

  const isUsedByPod = (node: string, resource: PodReference, namespace: string, name: string) =>
    pods.list(namespace).some((pod) =>
      pod.nodeName === node &&
      (resource === "serviceaccounts"
        ? pod.fields["spec.serviceAccountName"] === name
        : references[resource](parseCached(pod)).includes(name))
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

  return { podNode: (namespace, name) => pods.get(namespace, name)?.nodeName, nodeUses };
}

type PodReference = Exclude<NodeResource, "persistentvolumes" | "resourceslices" | "volumeattachments">;
