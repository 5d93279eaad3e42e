/** These plug-ins authorize writes of trust bundles and pod certificates, and validate their X.509 data. */
import { type FieldError, invalid as invalidField } from "../../api/field_errors.ts";
import type { V1beta1PodCertificateRequest as Request } from "../../api/gen/types.ts";
import { equalJson, getPath, text } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { readPem, writePem } from "../../base/pem.ts";
import { keyTypes, lifetimeSeconds, requestMismatch, stubRequestPem } from "../../api/pod_certificates.ts";
import {
  clusterTrustBundles,
  clusterTrustBundlesV1,
  nodes,
  podCertificateRequests,
  podCertificateRequestsV1,
  pods,
  type ResourceInfo,
  serviceAccounts,
} from "../../api/resources.ts";
import { forbidden, invalid } from "../../api/status.ts";
import { parseTime } from "../../api/time.ts";
import type { Certificates } from "../../platform/mod.ts";
import { nodeOfUser, type User } from "../authn/user.ts";
import { findObject } from "../registry/write.ts";
import { isAuthorizedForSigner } from "./certificates.ts";
import type { AdmissionAttributes, AdmissionDeps, AdmissionPluginDefinition } from "./plugin.ts";

const minuteMs = 60_000;

const isBundle = (info: ResourceInfo) => info === clusterTrustBundles || info === clusterTrustBundlesV1;
const isRequest = (info: ResourceInfo) => info === podCertificateRequests || info === podCertificateRequestsV1;

/** Requires the `attest` permission on the signer to write a ClusterTrustBundle that has a signer name. */
export const trustBundleAttest: AdmissionPluginDefinition = {
  name: "ClusterTrustBundleAttest",
  takesPart: "by default",
  make: ({ authorizer }) => ({
    validate({ info, name, object, old }, { user }) {
      if (!isBundle(info) || object === null) return;
      const signer = text(getPath(object, "spec", "signerName"));
      // Label changes need `attest`, as pods select bundles by label. Finalizers and owners are exempt for GC.
      const attestedFields = (
        of: KubeObject | null,
      ) => [getPath(of, "spec"), of?.metadata?.labels, of?.metadata?.annotations];
      if (
        signer === "" || equalJson(attestedFields(object), attestedFields(old)) ||
        isAuthorizedForSigner(authorizer, user, "attest", signer)
      ) return;
      throw forbidden(info, name, `user not permitted to attest for signerName ${JSON.stringify(signer)}`);
    },
  }),
};

export const podCertificates: AdmissionPluginDefinition = {
  name: "PodCertificates",
  takesPart: "always",
  make: (needs) => ({
    validate(write, { user }) {
      const { info, object } = write;
      if (object === null || !(isBundle(info) || isRequest(info))) return;
      return (isBundle(info) ? checkBundle(needs, write) : checkRequest(needs, write, user)).then(
        (errors) => {
          if (errors.length > 0) throw invalid(info, object.metadata?.name ?? "", errors);
        },
      );
    },
  }),
};

function fieldErrors(field: string, why: string): FieldError[] {
  return [invalidField(field, "<value omitted>", why)];
}

async function checkBundle(
  { certificates }: AdmissionDeps,
  { object, old }: AdmissionAttributes,
): Promise<FieldError[]> {
  const pem = text(getPath(object, "spec", "trustBundle"));
  if (certificates === undefined || pem === getPath(old, "spec", "trustBundle")) return [];
  const refuse = (why: string) => fieldErrors("spec.trustBundle", why);
  const seen = new Map<string, number>();
  for (const [i, block] of readPem(pem).entries()) {
    if (block.type !== "CERTIFICATE") return refuse(`entry ${i} has bad block type: ${block.type}`);
    if (block.hasHeaders) return refuse(`entry ${i} has PEM block headers`);
    const found = await certificates.read(block.bytes);
    if (found === null) return refuse(`entry ${i} does not parse as X.509`);
    if (!found.isAuthority) return refuse(`entry ${i} does not have the CA bit set`);
    const normalizedPem = writePem(block);
    if (seen.has(normalizedPem)) return refuse(`duplicate trust anchor (indices [${seen.get(normalizedPem)} ${i}])`);
    seen.set(normalizedPem, i);
  }
  return seen.size === 0 ? refuse("at least one trust anchor must be provided") : [];
}

async function checkRequest(
  needs: AdmissionDeps,
  { info, name, namespace, object, old }: AdmissionAttributes,
  user: User,
): Promise<FieldError[]> {
  const { certificates, authorizer, clock } = needs;
  const request = object as Request; // already validated
  if (old === null) {
    const node = nodeOfUser(user);
    const refusal = node === null ? null : await refuseNode(needs, node, namespace, request);
    if (refusal !== null) throw forbidden(info, name, refusal);
    const stub = await certificates?.readRequest(stubRequestPem(request)).catch(() => null);
    if (stub === null) {
      return fieldErrors("spec.stubPKCS10Request", "must be a valid PKCS#10 CSR, signed with its own key");
    }
    return stub === undefined || keyTypes.includes(stub.keyType)
      ? []
      : fieldErrors("spec.stubPKCS10Request", `its key is ${stub.keyType}, not one of ${keyTypes.join(", ")}`);
  }
  if (equalJson(request.status ?? {}, getPath(old, "status") ?? {})) return [];
  const { signerName } = request.spec;
  if (!isAuthorizedForSigner(authorizer, user, "sign", signerName)) {
    throw forbidden(info, name, `user not permitted to sign requests with signerName ${JSON.stringify(signerName)}`);
  }
  const isIssued = request.status?.conditions?.[0]?.type === "Issued";
  return isIssued && certificates !== undefined ? await checkIssued(certificates, request, clock.now()) : [];
}

/**
 * Returns why a kubelet's request does not match its node, pod or service account, or null if it does. Signers trust
 * these fields without checking them.
 */
async function refuseNode(
  needs: AdmissionDeps,
  node: string,
  namespace: string,
  request: Request,
): Promise<string | null> {
  const { nodeName, nodeUID, podName, serviceAccountName, serviceAccountUID } = request.spec;
  if (nodeName !== node || (await findObject(needs, nodes, "", node))?.metadata?.uid !== nodeUID) {
    return `node "${node}" can only ask under its own name and UID`;
  }
  const mismatch = requestMismatch(request, await findObject(needs, pods, namespace, podName) ?? undefined);
  if (mismatch !== null) return mismatch;
  const account = await findObject(needs, serviceAccounts, namespace, serviceAccountName);
  return account?.metadata?.uid === serviceAccountUID
    ? null
    : `there is no service account "${serviceAccountName}" with the UID ${serviceAccountUID}`;
}

async function checkIssued(certificates: Certificates, request: Request, now: number): Promise<FieldError[]> {
  const { status = {}, spec: { maxExpirationSeconds = lifetimeSeconds.usual } } = request;
  const refuse = (why: string) => fieldErrors("status.certificateChain", why);
  const chain = await Promise.all(
    readPem(status.certificateChain ?? "").map(({ type, bytes }) =>
      type === "CERTIFICATE" ? certificates.read(bytes) : null
    ),
  );
  const [leaf] = chain;
  if (!leaf || chain.includes(null)) return refuse("must consist of one or more valid CERTIFICATE PEM blocks");
  const { publicKey } = await certificates.readRequest(stubRequestPem(request));
  if (leaf.publicKey !== publicKey) return refuse("leaf certificate was not issued to the requested public key");
  for (const field of ["notBefore", "notAfter"] as const) {
    if (parseTime(status[field] ?? "") !== leaf[field]) {
      return fieldErrors(`status.${field}`, "must be present and consistent with the issued certificate");
    }
  }
  if (Math.abs(leaf.notBefore - now) >= 5 * minuteMs) {
    return fieldErrors("status.notBefore", "must be set to within 5 minutes of kube-apiserver's current time");
  }
  const seconds = (leaf.notAfter - leaf.notBefore) / 1000;
  if (seconds < lifetimeSeconds.least) return refuse("leaf certificate lifetime must be >= 1 hour");
  if (seconds > maxExpirationSeconds) {
    return refuse(`leaf certificate lifetime must be <= spec.maxExpirationSeconds (${maxExpirationSeconds})`);
  }
  const refreshAt = parseTime(status.beginRefreshAt ?? "") ?? 0;
  if (Math.min(refreshAt - leaf.notBefore, leaf.notAfter - refreshAt) >= 10 * minuteMs) return [];
  return fieldErrors("status.beginRefreshAt", "must be present and in the range [notbefore+10min, notafter-10min]");
}
