/** The part of NodeRestriction that limits which tokens and certificates a kubelet may ask for. */
import type { CSIDriver, PersistentVolume, PersistentVolumeClaim, Pod, Volume } from "../../api/gen/types.ts";
import { asRecord, asStrings, getPath, text } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { csiDrivers, persistentVolumeClaims, persistentVolumes, pods, type ResourceInfo } from "../../api/resources.ts";
import { ApiError, notFound } from "../../api/status.ts";
import { claimNameOf } from "../../api/volume_binding.ts";
import type { User } from "../authn/user.ts";
import { resourceAttributes } from "../authz/attributes.ts";
import { findObject } from "../registry/write.ts";
import { readRequest } from "./certificates.ts";
import type { AdmissionAttributes, AdmissionDeps } from "./plugin.ts";

const kubeletSigners = ["kubernetes.io/kubelet-serving", "kubernetes.io/kube-apiserver-client-kubelet"];

/** Returns why a kubelet may not create the CSR, or null if it may. */
export async function certificateProblem(needs: AdmissionDeps, node: string, csr: KubeObject): Promise<string | null> {
  if (!kubeletSigners.includes(text(getPath(csr, "spec", "signerName")))) return null;
  const request = await readRequest(needs.certificates, csr);
  if (request === null || request.commonName === `system:node:${node}`) return null;
  return `can only create a node CSR with CN=system:node:${node}`;
}

/** Returns why a kubelet may not have the token, or null if it is bound to one of its pods, for an audience of that pod. */
export async function tokenProblem(
  needs: AdmissionDeps,
  user: User,
  node: string,
  { namespace, name: account, object }: AdmissionAttributes,
): Promise<string | null> {
  const { apiVersion, kind, name, uid } = asRecord(getPath(object, "spec", "boundObjectRef"));
  if (apiVersion !== "v1" || kind !== "Pod" || text(name) === "") return "node requested token not bound to a pod";
  if (text(uid) === "") return "node requested token with a pod binding without a uid";
  const pod: Readonly<Pod> = await requireObject(needs, pods, namespace, text(name));
  if (pod.metadata?.uid !== uid) {
    return `the UID in the bound object reference (${uid}) does not match the UID in record. ` +
      "The object might have been deleted and then recreated";
  }
  if (pod.spec?.nodeName !== node) return "node requested token bound to a pod scheduled on a different node";
  if (!needs.features.has("ServiceAccountNodeAudienceRestriction")) return null;
  const [audience = "", ...others] = asStrings(getPath(object, "spec", "audiences"));
  if (others.length > 0) return "node may only request 0 or 1 audiences";
  const errors = new Set<string>();
  for (const volume of pod.spec.volumes ?? []) {
    try {
      if ((await audiencesOf(needs, pod, volume)).includes(audience)) return null;
    } catch (error) {
      if (!(error instanceof ApiError) || error.reason !== "NotFound") throw error;
      errors.add(error.message);
    }
  }
  const list = [...errors].join(", ");
  if (errors.size > 0) return `error validating audience "${audience}": ${errors.size > 1 ? `[${list}]` : list}`;
  const target = { group: "", resource: audience };
  const right = resourceAttributes("request-serviceaccounts-token-audience", target, namespace, account);
  if (needs.authorizer.decide(user, right).allowed) return null;
  return `audience "${audience}" not found in pod spec volume, ${user.name} is not authorized to request tokens for this audience`;
}

/** Returns the audiences of a volume's projected tokens, or those that its CSI driver asks for. @throws ApiError 404 */
async function audiencesOf(needs: AdmissionDeps, pod: Readonly<Pod>, volume: Readonly<Volume>): Promise<string[]> {
  const claimName = claimNameOf(pod, volume);
  let driverName = volume.csi?.driver;
  if (claimName !== undefined) {
    const namespace = pod.metadata?.namespace ?? "";
    const claim: PersistentVolumeClaim = await requireObject(needs, persistentVolumeClaims, namespace, claimName);
    const bound: PersistentVolume = await requireObject(needs, persistentVolumes, "", claim.spec?.volumeName ?? "");
    driverName = bound.spec?.csi?.driver;
  }
  const tokens = driverName === undefined
    ? volume.projected?.sources?.flatMap(({ serviceAccountToken }) => serviceAccountToken ?? [])
    : (await requireObject(needs, csiDrivers, "", driverName) as CSIDriver).spec.tokenRequests;
  return tokens?.map(({ audience }) => audience ?? "") ?? [];
}

async function requireObject(needs: AdmissionDeps, info: ResourceInfo, namespace: string, name: string) {
  const object = await findObject(needs, info, namespace, name);
  if (object === null) throw notFound({ group: info.group, resource: info.singular }, name);
  return object;
}
