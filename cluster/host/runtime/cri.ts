import type { CriParts } from "../../../kubelet/mod.ts";
import { http2 } from "../../../platform/deno/mod.ts";
import { cgroupNameOf, type ClusterSpec } from "../../model/mod.ts";

/** How a cluster's kubelets reach the machine's container runtime, and whose pods they call their own there. */
export function criOf(spec: ClusterSpec): CriParts {
  return { address: spec.criAddress ?? "", cluster: cgroupNameOf(spec), dialHttp2: http2.dial };
}
