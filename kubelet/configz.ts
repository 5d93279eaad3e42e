import type { Taint } from "../api/gen/types.ts";
import { omitUndefined } from "../base/objects.ts";
import { defaultThresholds } from "./core/eviction/thresholds.ts";
import * as limits from "./limits.ts";

/** The part of a kubelet's configuration that is shown. */
interface ShownConfig {
  readonly nodeAddress: string;
  readonly podCidr: string;
  readonly manifestsDirectory?: string;
  readonly clusterDomain?: string;
  readonly clusterDns?: readonly string[];
  readonly evictionHard?: string;
  readonly seccompDefault?: boolean | undefined;
  readonly taints?: readonly Taint[];
  readonly timers: {
    readonly monitorGraceMs: number;
    readonly pressureTransitionMs?: number;
    readonly restartBackoffMaxMs?: number;
  };
}

/**
 * Returns the body of `GET /configz`: the fields of upstream's KubeletConfiguration that have a meaning here.
 * @param found the values that the kubelet has worked out at its start
 */
export function configzOf(
  config: ShownConfig,
  found: { readonly port: number; readonly maxPods: number; readonly podPidsLimit: number | undefined },
): unknown {
  const { timers, evictionHard = defaultThresholds } = config;
  const seconds = (ms: number) => `${ms / 1000}s`;
  const thresholds = evictionHard.split(",").filter((each) => each.includes("<"));
  return {
    kubeletconfig: omitUndefined({
      apiVersion: "kubelet.config.k8s.io/v1beta1",
      kind: "KubeletConfiguration",
      enableServer: true,
      address: config.nodeAddress,
      port: found.port,
      authentication: { anonymous: { enabled: false }, webhook: { enabled: true } },
      authorization: { mode: "Webhook" },
      staticPodPath: config.manifestsDirectory,
      clusterDomain: config.clusterDomain ?? "cluster.local",
      clusterDNS: config.clusterDns,
      podCIDR: config.podCidr,
      maxPods: found.maxPods,
      podPidsLimit: found.podPidsLimit ?? -1,
      nodeLeaseDurationSeconds: Math.ceil(timers.monitorGraceMs * 0.8 / 1000),
      evictionHard: Object.fromEntries(thresholds.map((each) => each.split("<").map((part) => part.trim()))),
      evictionPressureTransitionPeriod: seconds(timers.pressureTransitionMs ?? limits.pressureTransitionMs),
      crashLoopBackOff: {
        maxContainerRestartPeriod: seconds(timers.restartBackoffMaxMs ?? limits.restartBackoffMaxMs),
      },
      containerLogMaxSize: `${limits.maxLogFileBytes / 2 ** 20}Mi`,
      containerLogMaxFiles: limits.maxLogFiles,
      seccompDefault: config.seccompDefault ?? false,
      registerNode: true,
      registerWithTaints: config.taints,
    }),
  };
}
