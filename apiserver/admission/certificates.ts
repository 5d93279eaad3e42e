import { errorMessage } from "../../base/errors.ts";
import { decodeBase64 } from "../../base/base64.ts";
import { invalid as invalidField } from "../../api/field_errors.ts";
import type { KubeObject } from "../../api/meta.ts";
import { certificateSigningRequests } from "../../api/resources.ts";
import { forbidden, invalid } from "../../api/status.ts";
import type { CertificateRequest, Certificates } from "../../platform/mod.ts";
import { fromUtf8 } from "../../base/bytes.ts";
import type { User } from "../authn/user.ts";
import { resourceAttributes } from "../authz/attributes.ts";
import type { Authorizer } from "../authz/authorizer.ts";
import { superuserGroup } from "../authz/decide.ts";
import { asRecord, equalJson, getPath, text } from "../../api/json_value.ts";
import type { AdmissionPluginDefinition } from "./plugin.ts";

const clientSigner = "kubernetes.io/kube-apiserver-client";

/** Records the requesting user in a CSR and verifies the self-signature of its PKCS#10 request. */
export const csrRequesterPlugin: AdmissionPluginDefinition = {
  name: "CertificateSigningRequests",
  takesPart: "always",
  make: ({ certificates }) => ({
    conclude({ operation, info, object }, { user }) {
      if (operation !== "CREATE" || info !== certificateSigningRequests || object === null) return;
      const { username: _name, uid: _uid, groups: _groups, extra: _extra, ...rest } = asRecord(getPath(object, "spec"));
      Object.assign(object, { spec: { ...rest, ...requester(user) } });
      return readRequest(certificates, object).then(() => {});
    },
  }),
};

/** Rejects requests for a client certificate in the superuser group. */
export const certificateSubjectRestriction: AdmissionPluginDefinition = {
  name: "CertificateSubjectRestriction",
  takesPart: "by default",
  make: ({ certificates }) => ({
    validate({ operation, info, object }) {
      if (operation !== "CREATE" || info !== certificateSigningRequests || object === null) return;
      if (getPath(object, "spec", "signerName") !== clientSigner) return;
      return refuseSuperuser(certificates, object);
    },
  }),
};

async function refuseSuperuser(certificates: Certificates | undefined, object: KubeObject): Promise<void> {
  const request = await readRequest(certificates, object);
  if (request === null || !request.organizations.includes(superuserGroup)) return;
  const why = `use of ${clientSigner} signer with ${superuserGroup} group is not allowed`;
  throw forbidden(certificateSigningRequests, object.metadata?.name ?? "", why);
}

/** Requires the `approve` permission on the signer to approve or deny a CSR. */
export const certificateApproval: AdmissionPluginDefinition = {
  name: "CertificateApproval",
  takesPart: "by default",
  make: ({ authorizer }) => ({
    validate({ info, subresource, old }, { user }) {
      if (info !== certificateSigningRequests || subresource !== "approval" || old === null) return;
      requireSigner(authorizer, user, "approve", old);
    },
  }),
};

/** Requires the `sign` permission on the signer to change a CSR's certificate or conditions. */
export const certificateSigning: AdmissionPluginDefinition = {
  name: "CertificateSigning",
  takesPart: "by default",
  make: ({ authorizer }) => ({
    validate({ info, subresource, object, old }, { user }) {
      if (info !== certificateSigningRequests || subresource !== "status" || object === null || old === null) return;
      const part = (
        of: KubeObject,
      ) => [getPath(of, "status", "certificate") ?? "", getPath(of, "status", "conditions") ?? []];
      if (!equalJson(part(object), part(old))) requireSigner(authorizer, user, "sign", old);
    },
  }),
};

/**
 * Parses `spec.request`. Returns null if it is empty (validation reports that) or there is no parser.
 * @throws ApiError 422
 */
export async function readRequest(
  certificates: Certificates | undefined,
  object: KubeObject,
): Promise<CertificateRequest | null> {
  const encoded = text(getPath(object, "spec", "request"));
  if (encoded === "" || certificates === undefined) return null;
  try {
    return await certificates.readRequest(fromUtf8(decodeBase64(encoded) ?? new Uint8Array(0)));
  } catch (error) {
    const why = errorMessage(error);
    const problem = invalidField("spec.request", encoded, why);
    throw invalid(certificateSigningRequests, object.metadata?.name ?? "", [problem]);
  }
}

function requester({ name, uid, groups, extra }: User): Record<string, unknown> {
  return {
    username: name,
    ...(uid === "" ? {} : { uid }),
    groups: [...groups],
    ...(extra === undefined || Object.keys(extra).length === 0 ? {} : { extra: structuredClone(extra) }),
  };
}

function requireSigner(authorizer: Authorizer, user: User, verb: "approve" | "sign", old: KubeObject): void {
  const signer = text(getPath(old, "spec", "signerName"));
  if (isAuthorizedForSigner(authorizer, user, verb, signer)) return;
  const why = `user not permitted to ${verb} requests with signerName ${JSON.stringify(signer)}`;
  throw forbidden(certificateSigningRequests, old.metadata?.name ?? "", why);
}

/** Returns whether the user has `verb` on the signer, by its name or by the wildcard `<domain>/*`. */
export function isAuthorizedForSigner(authorizer: Authorizer, user: User, verb: string, signer: string): boolean {
  const signers = { group: "certificates.k8s.io", resource: "signers" };
  return [signer, `${signer.split("/")[0]}/*`].some((name) =>
    authorizer.decide(user, resourceAttributes(verb, signers, "", name)).allowed
  );
}
