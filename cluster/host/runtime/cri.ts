import type { CriConnectionSettings } from "../../../kubelet/mod.ts";
import { http2 } from "../../../platform/deno/mod.ts";
import { cgroupNameOf, type ClusterSpec } from "../../model/mod.ts";

/** Returns the kubelets' CRI settings: the runtime's address, and the name that marks this cluster's pods. */
export function criSettingsOf(spec: ClusterSpec): CriConnectionSettings {
  return { address: spec.criAddress ?? "", cluster: cgroupNameOf(spec), dialHttp2: http2.dial };
}
