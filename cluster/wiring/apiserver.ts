import { isControllerEnabled } from "../../api/controller_names.ts";
import { featuresOf } from "../../api/versions/mod.ts";
import type { ApiServerConfig } from "../../apiserver/mod.ts";
import { isHub, isPortable, podFacingHost, serviceCidr, simulatedRange, tcpEndpoint } from "../model/mod.ts";
import type { InstanceContext } from "./context.ts";

/** Derives an apiserver's configuration from the topology and the spec. @param keys the ServiceAccount token keys */
export function apiServerConfig(
  { spec, instance, timers, identity }: InstanceContext,
  keys: { readonly privateKeyPem: string; readonly publicKeyPem: string },
): ApiServerConfig {
  const { address, host, port } = tcpEndpoint(instance);
  const { enable = [], disable = [] } = spec.apiServer?.admissionPlugins ?? {};
  return {
    name: instance.name,
    features: featuresOf(spec),
    address,
    advertise: {
      address: spec.advertisesToPods === true ? podFacingHost(spec, host) : host,
      // All endpoints of default/kubernetes have one port, so apiservers that differ in it advertise the balancer's.
      port: isPortable(spec) ? spec.port : port,
    },
    tls: identity("apiserver"),
    kubeletClient: identity("apiserver-kubelet-client"),
    serviceAccount: { ...keys, issuer: "https://kubernetes.default.svc.cluster.local" },
    // Without the node lifecycle controller, nothing would remove the taint that new nodes get.
    admissionPlugins: {
      enable,
      disable: spec.nodeLifecycle === false || !isControllerEnabled("nodelifecycle", spec.controllers)
        ? [...disable, "TaintNodesByCondition"]
        : disable,
    },
    isHub: isHub(spec),
    serviceCidr: serviceCidr(spec),
    ...simulatedRange(spec),
    allowLoopbackEndpoints: true,
    traceSamplingPerMillion: spec.traceSamplingPerMillion ?? 0,
    timers: {
      endpointReconcileMs: timers.apiServer.endpointReconcileMs,
      eventTtlMs: spec.apiServer?.eventTtlMs,
      podTolerationSeconds: timers.node.podEvictionMs / 1000,
    },
  };
}
