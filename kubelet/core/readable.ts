import type { Pod } from "../../api/gen/types.ts";
import { allContainers, podLimits, podRequests } from "../../api/pods.ts";
import { podQosClass } from "../../api/qos.ts";
import { errorMessage } from "../../base/errors.ts";
import { storageEvictionMessage } from "./eviction/storage_limits.ts";
import { hostPortsOf } from "./isolation.ts";

const cache = new WeakMap<object, string | null>();

/**
 * Returns why a pod's spec cannot be parsed, or null if it can. Admission, eviction and statistics iterate over all
 * pods, so one invalid pod that bypassed validation must be excluded or it would break them all.
 */
export function podParseError(pod: Readonly<Pod>): string | null {
  return cache.getOrInsertComputed(pod.spec ?? pod, () => tryParsePod(pod));
}

function tryParsePod(pod: Readonly<Pod>): string | null {
  try {
    podRequests(pod);
    podLimits(pod);
    podQosClass(pod);
    hostPortsOf(pod);
    storageEvictionMessage(pod, {
      volumes: new Map(),
      containers: allContainers(pod.spec).map(({ name }) => ({ name, bytes: 0 })),
    });
    return null;
  } catch (error) {
    return errorMessage(error);
  }
}
