import { ingressClasses, services } from "../../api/resources.ts";
import type { KeyPair } from "../../platform/mod.ts";
import * as common from "../common/manifests.ts";
import type { ControllerLocation } from "./cluster_view.ts";
import { gatewayClasses, group } from "./core/gateway/objects.ts";
import { defaultClassAnnotation } from "./core/ingresses.ts";
import { controllerName } from "./core/plan.ts";
import { gatewayDefinitions } from "./definitions/mod.ts";
import { podPorts } from "./limits.ts";

const { manifest, namespace, rule } = common;
const name = "ingress";
const className = "sauropod";

export const controllerLocation: ControllerLocation = { namespace, service: name, secret: `${name}-default-tls` };

/** Returns the add-on's objects in creation order. */
export function ingressObjects(defaultCertificate: KeyPair): common.Manifest[] {
  const labels = common.addOnLabels(name);
  const userResources = "gateways httproutes grpcroutes referencegrants";
  const ports = [{ name: "http", port: 80, targetPort: "http" }, { name: "https", port: 443, targetPort: "https" }];
  return [
    ...gatewayDefinitions(),
    ...common.serviceAccountWithRbac(name, {
      everywhere: [
        rule("list watch", "", "services secrets namespaces"),
        rule("create patch update", "", "events"),
        rule("list watch", "discovery.k8s.io", "endpointslices"),
        rule("list watch", "networking.k8s.io", "ingresses ingressclasses"),
        rule("update", "networking.k8s.io", "ingresses/status"),
        rule("list watch", group, `gatewayclasses ${userResources}`),
        rule("update", group, "gatewayclasses/status gateways/status httproutes/status grpcroutes/status"),
      ],
      atHome: [
        rule("create patch delete", "", "services"),
        rule("create", "coordination.k8s.io", "leases"),
        { ...rule("get list watch update", "coordination.k8s.io", "leases"), resourceNames: [name] },
      ],
    }),
    common.aggregatedRole("view", "system:gateway-view", [rule("get list watch", group, userResources)]),
    // Gateways are excluded, because each consumes an address that no namespace quota counts.
    common.aggregatedRole("edit", "system:gateway-edit", [
      rule("create update patch delete deletecollection", group, "httproutes grpcroutes referencegrants"),
    ]),
    common.tlsSecret(controllerLocation.secret, defaultCertificate),
    manifest(services, { name, labels }, { spec: { type: "LoadBalancer", selector: labels, ports } }),
    common.addOnDeployment({
      name,
      image: "sauropod.dev/ingress:1",
      args: ["--skip-simulated"],
      resources: { requests: { cpu: "100m", memory: "64Mi" } },
      ports: Object.entries(podPorts).map(([name, containerPort]) => ({ name, containerPort })),
      ...common.healthProbes("health", "HTTP"),
    }),
    manifest(ingressClasses, { name: className, annotations: { [defaultClassAnnotation]: "true" } }, {
      spec: { controller: controllerName },
    }),
    manifest(gatewayClasses, { name: className }, { spec: { controllerName } }),
  ];
}
