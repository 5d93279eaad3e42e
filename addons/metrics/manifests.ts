import { defaultFeatures, type Features } from "../../api/versions/mod.ts";
import { services } from "../../api/resources.ts";
import type { KeyPair } from "../../platform/mod.ts";
import * as common from "../common/manifests.ts";
import { apis } from "./core/apis.ts";

const { manifest, namespace, rule } = common;

/** Dashboards and scripts look for this name. */
const name = "metrics-server";

export const metricsServer = {
  /** The Secret with the server's certificate, which must be valid for `host`. */
  secret: `${name}-tls`,
  host: `${name}.${namespace}.svc`,
  port: 4443,
  certificateDirectory: "/etc/metrics-server",
};

/** Returns the add-on's objects in creation order. @param serving a self-signed certificate */
export function metricsObjects(serving: KeyPair, features: Features = defaultFeatures): common.Manifest[] {
  const labels = common.addOnLabels(name);
  const { port, secret, certificateDirectory } = metricsServer;
  return [
    ...common.extensionServerAccount(name, [rule("list watch", "", "nodes pods"), rule("get", "", "nodes/metrics")]),
    common.aggregatedRole("view", "system:aggregated-metrics-reader", [
      rule("get list", "metrics.k8s.io", "nodes pods nodes/history pods/history"),
    ]),
    common.tlsSecret(secret, serving),
    manifest(services, { name, labels }, { spec: { selector: labels, ports: [{ name: "https", port }] } }),
    common.addOnDeployment({
      name,
      image: "sauropod.dev/metrics:1",
      resources: { requests: { cpu: "50m", memory: "64Mi" } },
      ports: [{ name: "https", containerPort: port }],
      volumeMounts: [{ name: "tls", mountPath: certificateDirectory, readOnly: true }],
      ...common.healthProbes("https", "HTTPS"),
    }, [{ name: "tls", secret: { secretName: secret } }]),
    ...apis.filter(({ version }) => version !== "v1" || features.has("metricsApiHasV1")).map((api) =>
      common.apiService(api, { name, port }, serving)
    ),
  ];
}
