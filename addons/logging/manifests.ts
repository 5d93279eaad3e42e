import * as kinds from "../../api/resources.ts";
import { localProvisioner } from "../../api/volume_binding.ts";
import type { KeyPair } from "../../platform/mod.ts";
import * as common from "../common/manifests.ts";
import { excludeAnnotation, logCollector, logDataDirectory, logsApi, logStore, permissionsGroup } from "./names.ts";

const { manifest, rule } = common;
const image = "sauropod.dev/logging:1";
const resources = { requests: { cpu: "50m", memory: "64Mi" } };
const dataMount = { name: "data", mountPath: logDataDirectory };
const writeRule = rule("create", permissionsGroup, "lines");

/** Returns the add-on's objects in creation order. @param serving a self-signed certificate */
export function loggingObjects(serving: KeyPair): common.Manifest[] {
  return [...roles(), ...storeObjects(serving), ...collectorObjects()];
}

function roles(): common.Manifest[] {
  const apiGroup = kinds.clusterRoles.group;
  const name = "system:log-store-caller";
  return [
    // The API server would misread Elasticsearch paths as names and subresources, so it admits every authenticated user
    // and the store authorizes each request itself.
    manifest(kinds.clusterRoles, { name }, { rules: [rule("*", logsApi.group, "*")] }),
    manifest(kinds.clusterRoleBindings, { name }, {
      roleRef: { apiGroup, kind: "ClusterRole", name },
      subjects: [{ apiGroup, kind: "Group", name: "system:authenticated" }],
    }),
    manifest(kinds.clusterRoles, { name: "log-writer" }, { rules: [writeRule] }),
  ];
}

function storeObjects(serving: KeyPair): common.Manifest[] {
  const { name, port, secret, certificateDirectory } = logStore;
  const labels = common.addOnLabels(name);
  const template = common.podTemplate({
    name,
    image,
    args: ["store"],
    resources,
    ports: [{ name: "https", containerPort: port }],
    volumeMounts: [dataMount, { name: "tls", mountPath: certificateDirectory, readOnly: true }],
    ...common.healthProbes("https", "HTTPS"),
  }, [{ name: "data", persistentVolumeClaim: { claimName: name } }, { name: "tls", secret: { secretName: secret } }]);
  return [
    ...common.extensionServerAccount(name, []),
    common.tlsSecret(secret, serving),
    // Use a dedicated StorageClass, because the cluster may have no default.
    manifest(kinds.storageClasses, { name }, { provisioner: localProvisioner, reclaimPolicy: "Delete" }),
    manifest(kinds.persistentVolumeClaims, { name, labels }, {
      spec: { storageClassName: name, accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "2Gi" } } },
    }),
    manifest(kinds.services, { name, labels }, { spec: { selector: labels, ports: [{ name: "https", port }] } }),
    manifest(kinds.deployments, { name, labels }, {
      spec: { replicas: 1, strategy: { type: "Recreate" }, selector: { matchLabels: labels }, template },
    }),
    common.apiService(logsApi, { name, port }, serving),
  ];
}

function collectorObjects(): common.Manifest[] {
  const { name, port } = logCollector;
  const labels = common.addOnLabels(name);
  const { spec } = common.podTemplate({
    name,
    image,
    args: ["collector"],
    env: [{ name: "LOG_NODE", valueFrom: { fieldRef: { fieldPath: "spec.nodeName" } } }],
    resources,
    ports: [{ name: "forward", containerPort: port }],
    volumeMounts: [dataMount],
    startupProbe: { tcpSocket: { port: "forward" }, periodSeconds: 1, timeoutSeconds: 30, failureThreshold: 300 },
  }, [{ name: "data", emptyDir: {} }]);
  const template = {
    // Exclude the collector's own log, or an error about one line would produce another line.
    metadata: { labels, annotations: { ...common.quietStartupAnnotations, [excludeAnnotation]: "true" } },
    spec: { ...spec, priorityClassName: "system-node-critical", tolerations: [{ operator: "Exists" }] },
  };
  return [
    ...common.serviceAccountWithRbac(name, {
      everywhere: [rule("list watch", "", "pods"), rule("get", "", "pods/log"), writeRule],
      atHome: [],
    }),
    manifest(kinds.services, { name, labels }, { spec: { selector: labels, ports: [{ name: "forward", port }] } }),
    manifest(kinds.daemonSets, { name, labels }, { spec: { selector: { matchLabels: labels }, template } }),
  ];
}
