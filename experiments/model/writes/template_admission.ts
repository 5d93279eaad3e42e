/**
 * Asks the apiserver about one pod and one claim of each template, and gives its answer to all the others. A policy
 * can tell the ordinals of a StatefulSet apart, so a cluster with policies is asked about each of its pods and claims.
 */
import type { PersistentVolumeClaim, Pod, PodSpec, Toleration } from "../../../api/gen/types.ts";
import { clone } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { podTemplateHash } from "../../../api/pods.ts";
import { setPodDefaults } from "../../../api/rules/pod_defaults.ts";
import { must } from "../../../base/assert.ts";
import { copyField } from "../../../base/objects.ts";
import { keyOf } from "../../../client/cache.ts";
import { revisionLabel } from "../../../controllers/core/daemon_pods.ts";
import { trackingFinalizer } from "../../../controllers/core/job_observation.ts";
import { nameOf, namespaceOf, ofKind } from "../../objects/objects.ts";
import type { PodOwner } from "../../objects/owners.ts";
import { ephemeralClaimsOf } from "../new_pods.ts";
import type { Admission, AdmittedPod } from "./admission.ts";
import type { ClusterApi } from "./cluster_api.ts";
import { controllerObjectOf, standInUid } from "./controller_objects.ts";
import type { InMemoryApiServer } from "./in_memory_apiserver.ts";
import { joinCauses } from "./refusal_text.ts";
import type { WorkloadChange } from "./writes.ts";

/** The pods of one template differ in these fields, or the API merges each pod's own labels into them. */
const ownFields = ["affinity", "topologySpreadConstraints", "volumes", "hostname"] as const satisfies (keyof PodSpec)[];

/** The API shortens a `generateName` to this length, and appends five random characters. */
const prefixLength = 58;
const randomSuffix = "x7k2p";

/** The answer for the pod that was sent. */
interface Sample extends AdmittedPod {
  readonly name: string;
  /** Whether the refusal keeps this name for all pods of the template. */
  readonly keepsName?: boolean;
}

/**
 * @param present the cluster's objects
 * @param refused the API's message for each manifest that it refuses, by name
 */
export async function admissionOfTemplates(
  { server, bindings }: ClusterApi,
  changes: readonly WorkloadChange[],
  present: readonly KubeObject[],
  refused: ReadonlyMap<string, string>,
): Promise<Admission> {
  const hasPolicies = bindings.size > 0;
  const samples = new Map<PodOwner | Pod, Sample>();
  for (const { owner, changed, missing, renewed } of changes) {
    if (hasPolicies && owner.kind === "StatefulSet") {
      for (const each of [...missing, ...renewed.values()]) samples.set(each, await sampleOf(server, each));
      continue;
    }
    // The last pod of a StatefulSet has the longest name.
    const pod = missing.at(-1) ?? [...renewed.values()].at(-1);
    if (pod === undefined) continue;
    // Only a policy can tell such an object from its workload.
    const controller = changed && hasPolicies ? controllerObjectOf(server.sentFormOf(changed)) : undefined;
    const refusal = controller && (await server.create(controller)).refusal?.message;
    samples.set(owner, { ...await sampleOf(server, pod, controller), ...refusal !== undefined && { refusal } });
  }
  const refusals = new Map([
    ...await newClaimRefusalsOf(server, changes, present, hasPolicies),
    ...refused,
  ]);
  return {
    refusalOf: (object) => refusals.get(nameOf(object)),
    prepare: (pod, owner) =>
      admittedLike(must(samples.get(pod) ?? samples.get(owner), "a pod of each template was sent"), pod),
  };
}

/** @param controller the ReplicaSet or Job that creates the pod, if that is not its workload */
async function sampleOf(server: InMemoryApiServer, given: Readonly<Pod>, controller?: KubeObject): Promise<Sample> {
  const { apiVersion = "", kind = "", metadata: { name: controllerName = "" } = {} } = controller ?? {};
  const { ownerReferences, ...metadata } = {
    ...given.metadata,
    ...controller && {
      generateName: `${controllerName}-`,
      ownerReferences: [{
        apiVersion,
        kind,
        name: controllerName,
        uid: "",
        controller: true,
        blockOwnerDeletion: true,
      }],
    },
  };
  const { name: ownName = "", generateName } = metadata;
  // The model has made up the name of such a pod, and its owner has no UID yet.
  const isGenerated = generateName !== undefined && ownerReferences?.some(({ kind }) => kind !== "StatefulSet");
  if (isGenerated) metadata.generateName = generateName.slice(0, prefixLength).replace(/\.$/, "-");
  const name = isGenerated ? metadata.generateName + randomSuffix : ownName;
  const owners = ownerReferences?.map((each) => ({ ...each, uid: each.uid || standInUid }));
  const pod: Pod = {
    ...clone(given),
    apiVersion: "v1",
    kind: "Pod",
    metadata: { ...metadata, name, ...owners && { ownerReferences: owners } },
  };
  const { stored, refusal, deniedBy } = await server.create(withControllerMetadata(pod));
  if (stored !== undefined) return { name, pod: withoutDefaultTolerations(stored(), given) };
  setPodDefaults(pod);
  if (refusal === undefined) return { name, pod };
  const causes = joinCauses(refusal);
  const message = causes === undefined ? refusal.message ?? "" : `the pod is invalid: ${causes}`;
  // A policy may deny a pod for the length of its name, which the model's shorter name would make inexplicable.
  return { name, keepsName: Boolean(isGenerated) && deniedBy !== undefined, pod, refusal: message };
}

/** Adds the labels and the finalizer that a controller gives its pods, and that only a policy reads. */
function withControllerMetadata(pod: Pod): Pod {
  const { labels, finalizers = [], ownerReferences = [] } = pod.metadata ?? {};
  const { kind, name = "", uid = "" } = ownerReferences[0] ?? {};
  if (kind === "DaemonSet") {
    const added = { "pod-template-generation": "1", [revisionLabel]: podTemplateHash(pod) };
    return { ...pod, metadata: { ...pod.metadata, labels: { ...labels, ...added } } };
  }
  if (kind !== "Job") return pod;
  const added = {
    "job-name": name,
    "batch.kubernetes.io/job-name": name,
    "controller-uid": uid,
    "batch.kubernetes.io/controller-uid": uid,
  };
  const tracked = [...new Set([...finalizers, trackingFinalizer])];
  return { ...pod, metadata: { ...pod.metadata, labels: { ...labels, ...added }, finalizers: tracked } };
}

/** The default tolerations only delay an eviction, so they must not open a failed node to the model's pods. */
function withoutDefaultTolerations(stored: Pod, given: Readonly<Pod>): Pod {
  if (stored.spec === undefined) return stored;
  const isDefault = ({ key = "", tolerationSeconds }: Toleration) =>
    /^node\.kubernetes\.io\/(not-ready|unreachable)$/.test(key) && tolerationSeconds !== undefined &&
    !given.spec?.tolerations?.some((own) => own.key === key && own.effect === "NoExecute");
  const { tolerations = [], ...spec } = stored.spec;
  const kept = tolerations.filter((each) => !isDefault(each));
  return { ...stored, spec: { ...spec, ...kept.length > 0 && { tolerations: kept } } };
}

function admittedLike(sample: Sample, given: Readonly<Pod>): AdmittedPod {
  const spec: PodSpec = { containers: [], ...sample.pod.spec };
  for (const field of ownFields) copyField(spec, given.spec, field);
  const annotations = sample.pod.metadata?.annotations;
  const metadata = { ...given.metadata, ...annotations && { annotations } };
  const pod = { ...given, apiVersion: "v1", kind: "Pod", metadata, spec };
  if (sample.refusal === undefined) return { pod };
  return { pod, refusal: sample.keepsName ? sample.refusal : renamed(sample.refusal, sample.name, given) };
}

/** Returns the API's message for an object that is like the one that it names. */
function renamed(message: string, name: string, { metadata }: KubeObject): string {
  return message.replace(`"${name}"`, () => `"${metadata?.name}"`);
}

async function newClaimRefusalsOf(
  server: InMemoryApiServer,
  changes: readonly WorkloadChange[],
  present: readonly KubeObject[],
  hasPolicies: boolean,
): Promise<[name: string, refusal: string][]> {
  const existing = new Set(ofKind(present, "PersistentVolumeClaim").map(keyOf));
  const refusals: [string, string][] = [];
  for (const { owner, dependents, missing, renewed } of changes) {
    // The claim of a StatefulSet outlives its pod, whereas an ephemeral one of the same name is made anew.
    const ephemeral = new Set([...missing, ...renewed.values()].flatMap(ephemeralClaimsOf).map(keyOf));
    const claims = ofKind<PersistentVolumeClaim>(dependents, "PersistentVolumeClaim")
      .filter((each) => !existing.has(keyOf(each)) || ephemeral.has(keyOf(each)));
    const sendsEach = hasPolicies && owner.kind === "StatefulSet";
    for (const alike of Map.groupBy(claims, (each) => sendsEach ? each : JSON.stringify(each.spec)).values()) {
      const sent = must(alike.at(-1), "a group is not empty");
      const { name = "", labels = {}, annotations = {} } = sent.metadata ?? {};
      const metadata = { namespace: namespaceOf(sent), name, labels, annotations };
      const { message } = (await server.create({ ...sent, metadata })).refusal ?? {};
      if (message === undefined) continue;
      for (const each of alike) refusals.push([nameOf(each), renamed(message, name, each)]);
    }
  }
  return refusals;
}
