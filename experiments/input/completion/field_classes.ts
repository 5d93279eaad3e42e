/**
 * Says of each field of pods, Services, workloads, budgets and volumes what a run with simulated pods makes of it, and
 * which fields a capacity answer understands.
 */
import { getPath, isRecord } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { resources } from "../../../api/resources.ts";
import { elementType, schemaOf } from "../../../api/schema.ts";
import { type Assumption, assumption } from "../../objects/assumption.ts";
import { isBuiltIn, podPartOf } from "../../objects/objects.ts";

export interface FieldClasses {
  /** The real admission, controllers, scheduler and kubelet, or the model of requests, follow these. */
  readonly modelled: string;
  /** These change neither where a pod runs nor when it serves. */
  readonly irrelevant: string;
  /** These matter in a real cluster, and not here. Each has the sentence that a report says about it. */
  readonly ignored?: Readonly<Record<string, string>>;
}

const diskSources = "awsElasticBlockStore azureDisk cinder fc gcePersistentDisk iscsi photonPersistentDisk " +
  "portworxVolume rbd scaleIO storageos vsphereVolume";
const sharedSources = "azureFile cephfs csi flexVolume flocker glusterfs nfs quobyte";
const drivenSources = {
  ...sentenceFor(diskSources, "The disk is attached at once, and to any number of nodes."),
  ...sentenceFor(sharedSources, "The volume is mounted at once, although its driver does not run."),
};
const outsideTraffic = "Only requests that are modelled with via follow it, as those of a survey are.";

/** The keys are types of `k8s.io/api`, and the lists are separated by spaces. A field of a listed type is looked into. */
export const fieldClasses: Readonly<Record<string, FieldClasses>> = {
  "core.v1.PodSpec": {
    modelled:
      "activeDeadlineSeconds affinity containers hostNetwork initContainers nodeName nodeSelector os overhead " +
      "preemptionPolicy priority priorityClassName readinessGates resourceClaims resources restartPolicy " +
      "runtimeClassName schedulerName schedulingGates schedulingGroup serviceAccount serviceAccountName " +
      "terminationGracePeriodSeconds tolerations topologySpreadConstraints volumes workloadRef " +
      "hostIPC hostPID hostUsers securityContext",
    irrelevant: "automountServiceAccountToken dnsConfig dnsPolicy enableServiceLinks ephemeralContainers hostAliases " +
      "hostname hostnameOverride imagePullSecrets setHostnameAsFQDN " +
      "shareProcessNamespace subdomain",
    ignored: { evictionResponders: "No responder runs, so an eviction is not delayed." },
  },
  "core.v1.Container": {
    modelled: "envFrom lifecycle livenessProbe name ports readinessProbe resources restartPolicy restartPolicyRules " +
      "securityContext startupProbe",
    irrelevant: "args command env image imagePullPolicy resizePolicy stdin stdinOnce " +
      "terminationMessagePath terminationMessagePolicy tty volumeDevices volumeMounts workingDir",
  },
  "core.v1.Lifecycle": {
    modelled: "preStop",
    irrelevant: "stopSignal",
    ignored: { postStart: "The hook takes no time." },
  },
  "core.v1.Volume": {
    modelled: "configMap ephemeral name persistentVolumeClaim projected secret",
    irrelevant: "downwardAPI emptyDir gitRepo image",
    ignored: { ...drivenSources, hostPath: "Every node has the path." },
  },
  "core.v1.ServiceSpec": {
    modelled: "clusterIP clusterIPs ports publishNotReadyAddresses selector sessionAffinity sessionAffinityConfig type",
    irrelevant: "allocateLoadBalancerNodePorts externalIPs healthCheckNodePort ipFamilies ipFamilyPolicy " +
      "loadBalancerClass loadBalancerIP loadBalancerSourceRanges",
    ignored: {
      ...sentenceFor("externalTrafficPolicy internalTrafficPolicy trafficDistribution", outsideTraffic),
      externalName: "Nothing outside the cluster is modelled.",
    },
  },
  "core.v1.ServicePort": { modelled: "name port protocol targetPort", irrelevant: "appProtocol nodePort" },
  "apps.v1.DeploymentSpec": {
    modelled: "minReadySeconds paused progressDeadlineSeconds replicas revisionHistoryLimit selector strategy template",
    irrelevant: "",
  },
  "apps.v1.StatefulSetSpec": {
    modelled: "minReadySeconds ordinals persistentVolumeClaimRetentionPolicy podManagementPolicy replicas " +
      "revisionHistoryLimit selector serviceName template updateStrategy volumeClaimTemplates",
    irrelevant: "",
  },
  "apps.v1.DaemonSetSpec": {
    modelled: "minReadySeconds revisionHistoryLimit selector template updateStrategy",
    irrelevant: "",
  },
  "batch.v1.JobSpec": {
    modelled: "activeDeadlineSeconds backoffLimit backoffLimitPerIndex completionMode completions manualSelector " +
      "maxFailedIndexes parallelism podFailurePolicy podReplacementPolicy scheduling selector successPolicy suspend " +
      "template ttlSecondsAfterFinished",
    irrelevant: "",
    ignored: { managedBy: "That controller does not run, so the Job gets no pods." },
  },
  "policy.v1.PodDisruptionBudgetSpec": {
    modelled: "maxUnavailable minAvailable selector unhealthyPodEvictionPolicy",
    irrelevant: "",
  },
  "core.v1.PersistentVolumeClaimSpec": {
    modelled: "dataSource dataSourceRef resources selector storageClassName volumeAttributesClassName volumeMode " +
      "volumeName",
    irrelevant: "",
    ignored: {
      accessModes:
        "A ReadWriteOnce volume attaches as soon as it is detached, and one of the class standard can be used on two nodes at once.",
    },
  },
  "core.v1.PersistentVolumeSpec": {
    modelled: "accessModes capacity claimRef local nodeAffinity persistentVolumeReclaimPolicy storageClassName " +
      "volumeAttributesClassName volumeMode",
    irrelevant: "mountOptions",
    ignored: {
      ...drivenSources,
      csi:
        "Its driver does not run, so mounting takes no time. A dump's disk must first be detached from its last node.",
      hostPath: "Every node has the path.",
    },
  },
};

/**
 * A capacity answer is a fit only if the manifests set no other field of these types. A field of any other type is
 * understood with all its parts. The lists are written out, so that a new field of Kubernetes is on none of them.
 */
export const understoodFields: Readonly<Record<string, string>> = {
  "core.v1.PodSpec": "activeDeadlineSeconds affinity automountServiceAccountToken containers dnsConfig dnsPolicy " +
    "enableServiceLinks hostAliases hostIPC hostNetwork hostPID hostname hostnameOverride imagePullSecrets " +
    "initContainers nodeSelector overhead preemptionPolicy priority priorityClassName readinessGates resources " +
    "restartPolicy runtimeClassName securityContext serviceAccount serviceAccountName setHostnameAsFQDN " +
    "shareProcessNamespace subdomain terminationGracePeriodSeconds tolerations topologySpreadConstraints volumes",
  "core.v1.Container": "args command env envFrom image imagePullPolicy lifecycle livenessProbe name ports " +
    "readinessProbe resizePolicy resources restartPolicy securityContext startupProbe stdin stdinOnce " +
    "terminationMessagePath terminationMessagePolicy tty volumeDevices volumeMounts workingDir",
  "core.v1.PodSecurityContext": "fsGroup fsGroupChangePolicy runAsGroup runAsNonRoot runAsUser seLinuxOptions " +
    "seccompProfile supplementalGroups",
  "core.v1.SecurityContext": "allowPrivilegeEscalation capabilities privileged readOnlyRootFilesystem runAsGroup " +
    "runAsNonRoot runAsUser seLinuxOptions seccompProfile",
  "core.v1.Volume": "configMap downwardAPI emptyDir ephemeral hostPath name nfs persistentVolumeClaim projected secret",
  "core.v1.PersistentVolumeClaimSpec": "accessModes resources selector storageClassName volumeMode volumeName",
  "apps.v1.DeploymentSpec":
    "minReadySeconds progressDeadlineSeconds replicas revisionHistoryLimit selector strategy template",
  "apps.v1.StatefulSetSpec": "minReadySeconds ordinals persistentVolumeClaimRetentionPolicy podManagementPolicy " +
    "replicas revisionHistoryLimit selector serviceName template updateStrategy volumeClaimTemplates",
  "apps.v1.DaemonSetSpec": "minReadySeconds revisionHistoryLimit selector template updateStrategy",
  "batch.v1.JobSpec": "activeDeadlineSeconds backoffLimit backoffLimitPerIndex completionMode completions " +
    "manualSelector maxFailedIndexes parallelism podFailurePolicy podReplacementPolicy selector successPolicy " +
    "suspend template ttlSecondsAfterFinished",
};

/** Charts often state these defaults of the fields that are not understood. */
const defaultValues: Readonly<Record<string, unknown>> = {
  hostUsers: true,
  managedBy: "kubernetes.io/job-controller",
  paused: false,
  procMount: "Default",
  schedulerName: "default-scheduler",
  supplementalGroupsPolicy: "Merge",
};

/** Kinds whose objects are stored, although nothing in a simulated run acts on them. */
const ignoredKinds: ReadonlyMap<string, string> = new Map([
  ["NetworkPolicy", "It blocks no modelled request."],
  ["HorizontalPodAutoscaler", "It does not scale, because simulated pods have no load."],
]);

function sentenceFor(fields: string, sentence: string): Record<string, string> {
  return Object.fromEntries(fields.split(" ").map((field) => [field, sentence]));
}

/** With these values, a field asks for nothing that the model lacks. */
function isNeutral(field: string, value: unknown): boolean {
  if (field === "accessModes") return ![value].flat().includes("ReadWriteOnce");
  return value === undefined || value === "Cluster" || value === "kubernetes.io/job-controller";
}

/** Returns an assumption for each ignored field that the object sets. */
export function ignoredFieldsOf(object: KubeObject): Assumption[] {
  if (!isBuiltIn(object)) return [];
  const sentence = ignoredKinds.get(object.kind ?? "");
  const code = object.kind === "NetworkPolicy" ? "network-policy-ignored" : "pods-simulated";
  const found = sentence === undefined ? [] : [assumption(code, object, "", sentence)];
  function visit(value: unknown, type: string, path: string): void {
    const classes = fieldClasses[type.replace("io.k8s.api.", "")];
    if (classes === undefined) return;
    for (const { name, type: fieldType } of schemaOf(type).fields.values()) {
      const field = getPath(value, name);
      if (isNeutral(name, field)) continue;
      const assumed = classes.ignored?.[name];
      if (assumed !== undefined) found.push(assumption("pods-simulated", object, `${path}.${name}`, assumed));
      const inner = elementType(fieldType);
      if (inner.kind !== "ref") continue;
      if (!Array.isArray(field)) visit(field, inner.type, `${path}.${name}`);
      else field.forEach((item, i) => visit(item, inner.type, `${path}.${name}[${i}]`));
    }
  }
  const info = resources.find(({ kind }) => kind === object.kind);
  if (info !== undefined && object.kind !== "Pod") visit(getPath(object, "spec"), `${info.type}Spec`, "spec");
  const part = podPartOf(object);
  if (part !== undefined) visit(part.pod.spec, "io.k8s.api.core.v1.PodSpec", part.path);
  for (const [i, claim] of [getPath(object, "spec", "volumeClaimTemplates") ?? []].flat().entries()) {
    visit(
      getPath(claim, "spec"),
      "io.k8s.api.core.v1.PersistentVolumeClaimSpec",
      `spec.volumeClaimTemplates[${i}].spec`,
    );
  }
  return found;
}

/** Returns the paths of the fields that an object sets, and that {@linkcode understoodFields} leaves out. */
export function unlistedFieldsOf(object: KubeObject): string[] {
  function* visit(value: unknown, type: string, path: string): Generator<string> {
    if (Array.isArray(value)) { for (const [i, item] of value.entries()) yield* visit(item, type, `${path}[${i}]`); }
    if (!isRecord(value)) return;
    const listed = understoodFields[type.replace("io.k8s.api.", "")]?.split(" ");
    for (const { name, type: fieldType } of schemaOf(type).fields.values()) {
      const field = value[name] ?? "";
      const isEmpty = field === "" || typeof field === "object" && Object.keys(field).length === 0;
      if (isEmpty || field === defaultValues[name]) continue;
      const inner = elementType(fieldType);
      if (listed !== undefined && !listed.includes(name)) yield `${path}.${name}`;
      else if (inner.kind === "ref") yield* visit(field, inner.type, `${path}.${name}`);
    }
  }
  const info = resources.find(({ kind }) => kind === object.kind);
  const hasListedType = isBuiltIn(object) &&
    /^(Pod|PersistentVolumeClaim|\w+Set|Deployment|\w*Job|\w+Controller)$/.test(object.kind ?? "");
  return info !== undefined && hasListedType ? [...visit(getPath(object, "spec"), `${info.type}Spec`, "spec")] : [];
}
