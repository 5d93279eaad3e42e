import type { Node, Pod } from "../../../api/gen/types.ts";
import { nodes, pods } from "../../../api/resources.ts";
import { ApiError, TransportError } from "../../../client/mod.ts";
import type { RestClient } from "../../../client/types.ts";
import type { FaultableCluster } from "../../host/faults/mod.ts";
import { notReadyError, usageError } from "../../system/portable.ts";

/** Returns the functions by which faults find nodes and pods. */
export function objectListers(client: RestClient): Pick<FaultableCluster, "nodes" | "pods"> {
  return {
    nodes: async (labelSelector) => (await client.list<Node>(nodes, { labelSelector }).catch(explain)).items,
    pods: async (namespace, selectors) =>
      (await client.list<Pod>(pods, { namespace, ...selectors }).catch(explain)).items,
  };
}

function explain(error: unknown): never {
  if (error instanceof ApiError && error.code === 400) throw usageError(`Not a label selector: ${error.message}`);
  if (!(error instanceof ApiError || error instanceof TransportError)) throw error;
  throw notReadyError(`Pods and labels are looked up in the API, which fails: ${error.message}`);
}
