import { encodeBase64 } from "../../base/base64.ts";
import type { Container, Deployment, PodTemplateSpec, PolicyRule, Volume } from "../../api/gen/types.ts";
import type { KubeObject, ObjectMeta } from "../../api/meta.ts";
import { quietStartupAnnotation } from "../../api/quiet_startup.ts";
import * as kinds from "../../api/resources.ts";
import { hollowNodeLabel } from "../../api/simulated.ts";
import { utf8 } from "../../base/bytes.ts";
import type { KeyPair } from "../../platform/mod.ts";

export type Manifest = readonly [kinds.ResourceInfo, KubeObject];

export const namespace = "kube-system";
/** Distinguishes an add-on's objects from unrelated objects with the same name. */
export const managedByLabel = "app.kubernetes.io/managed-by";

/** Annotations for add-on pods that keep a normal start-up from producing Warning Events. */
export const quietStartupAnnotations = { [quietStartupAnnotation]: "true" };

const rbac = "rbac.authorization.k8s.io";

export function manifest(info: kinds.ResourceInfo, metadata: ObjectMeta, fields: object = {}): Manifest {
  const labels = { ...metadata.labels, [managedByLabel]: "sauropod" };
  return [info, {
    apiVersion: kinds.apiVersionOf(info),
    kind: info.kind,
    metadata: { ...metadata, ...(info.namespaced ? { namespace } : {}), labels },
    ...fields,
  }];
}

/** Builds an RBAC rule from space-separated verbs and resources. */
export function rule(verbs: string, group: string, resources: string): PolicyRule {
  return { apiGroups: [group], resources: resources.split(" "), verbs: verbs.split(" ") };
}

/** Builds a ServiceAccount with cluster-wide (`everywhere`) and namespaced (`atHome`) RBAC rules. */
export function serviceAccountWithRbac(
  name: string,
  rules: { everywhere: PolicyRule[]; atHome: PolicyRule[] },
): Manifest[] {
  const role = { name: `system:${name}` };
  const subjects = [{ kind: "ServiceAccount", name, namespace }];
  return [
    manifest(kinds.serviceAccounts, { name }),
    manifest(kinds.clusterRoles, role, { rules: rules.everywhere }),
    manifest(kinds.clusterRoleBindings, role, { roleRef: { apiGroup: rbac, kind: "ClusterRole", ...role }, subjects }),
    manifest(kinds.roles, role, { rules: rules.atHome }),
    manifest(kinds.roleBindings, role, { roleRef: { apiGroup: rbac, kind: "Role", ...role }, subjects }),
  ];
}

/** Builds an extension API server's account, which may also write Events and review tokens and access. */
export function extensionServerAccount(name: string, rules: PolicyRule[]): Manifest[] {
  return serviceAccountWithRbac(name, {
    everywhere: [
      ...rules,
      rule("create patch update", "", "events"),
      rule("create", "authentication.k8s.io", "tokenreviews"),
      rule("create", "authorization.k8s.io", "subjectaccessreviews"),
    ],
    atHome: [{ ...rule("get", "", "configmaps"), resourceNames: ["extension-apiserver-authentication"] }],
  });
}

/** Builds a ClusterRole that is aggregated into the default `role`, and thus into more privileged ones. */
export function aggregatedRole(role: "view" | "edit", name: string, rules: PolicyRule[]): Manifest {
  return manifest(kinds.clusterRoles, { name, labels: { [`${rbac}/aggregate-to-${role}`]: "true" } }, { rules });
}

export function tlsSecret(name: string, { cert, key }: KeyPair): Manifest {
  const data = { "tls.crt": encodeBase64(utf8(cert)), "tls.key": encodeBase64(utf8(key)) };
  return manifest(kinds.secrets, { name }, { type: "kubernetes.io/tls", data });
}

export function addOnLabels(name: string): Record<string, string> {
  return { "k8s-app": name };
}

/** Builds a one-replica Deployment. The Deployment and its ServiceAccount take the container's name. */
export function addOnDeployment(container: Container, volumes: Volume[] = []): Manifest {
  const { name } = container;
  const labels = addOnLabels(name);
  const spec: Deployment["spec"] = {
    replicas: 1,
    strategy: { type: "RollingUpdate", rollingUpdate: { maxUnavailable: 0 } },
    selector: { matchLabels: labels },
    template: podTemplate(container, volumes),
  };
  return manifest(kinds.deployments, { name, labels }, { spec });
}

/** Builds an add-on's pod template. It excludes hollow nodes, which run no containers. */
export function podTemplate(container: Container, volumes: Volume[]): PodTemplateSpec {
  const { name } = container;
  const labels = addOnLabels(name);
  const nodeSelectorTerms = [{ matchExpressions: [{ key: hollowNodeLabel, operator: "DoesNotExist" }] }];
  return {
    metadata: { labels, annotations: quietStartupAnnotations },
    spec: {
      serviceAccountName: name,
      priorityClassName: "system-cluster-critical",
      affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } },
      containers: [{
        ...container,
        securityContext: {
          allowPrivilegeEscalation: false,
          // Unbundled builds mount the sources, which are owned by the user who created the cluster.
          capabilities: { add: ["DAC_OVERRIDE"], drop: ["ALL"] },
          readOnlyRootFilesystem: true,
        },
      }],
      volumes,
    },
  };
}

/** @param serving a self-signed certificate, which is also used as the CA bundle */
export function apiService(
  { group, version }: { readonly group: string; readonly version: string },
  service: { readonly name: string; readonly port: number },
  serving: KeyPair,
): Manifest {
  const caBundle = encodeBase64(utf8(serving.cert));
  return manifest(kinds.apiServices, { name: `${version}.${group}`, labels: addOnLabels(service.name) }, {
    spec: {
      group,
      version,
      service: { namespace, ...service },
      caBundle,
      groupPriorityMinimum: 100,
      versionPriority: 100,
    },
  });
}

/** Probes `/livez` and `/readyz`. The limits are generous because restarts do not help on a busy machine. */
export function healthProbes(port: string, scheme: "HTTP" | "HTTPS"): Partial<Container> {
  const httpProbe = (path: string) => ({ httpGet: { path, port, scheme }, timeoutSeconds: 30 });
  return {
    startupProbe: { ...httpProbe("/readyz"), periodSeconds: 1, failureThreshold: 300 },
    livenessProbe: { ...httpProbe("/livez"), periodSeconds: 10, failureThreshold: 6 },
  };
}
