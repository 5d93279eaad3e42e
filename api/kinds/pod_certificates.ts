/** The checks that need X.509 are in apiserver/admission/pod_certificates.ts. */
import { base64DecodedLength } from "../../base/base64.ts";
import { type FieldError, forbidden, invalid, required, tooLong } from "../field_errors.ts";
import type { V1beta1ClusterTrustBundle, V1beta1PodCertificateRequest } from "../gen/types.ts";
import { asRecord, equalJson, getPath, items, text } from "../json_value.ts";
import { dns1123SubdomainProblems } from "../names.ts";
import { lifetimeSeconds, trustBundleNamePrefix } from "../pod_certificates.ts";
import {
  clusterTrustBundles,
  clusterTrustBundlesV1,
  podCertificateRequests,
  podCertificateRequestsV1,
} from "../resources.ts";
import { checkSignerName } from "../rules/certificates.ts";
import { each, oneOf, unset, validateDnsSubdomain, validateRequiredFields } from "../rules/common.ts";
import { ensureSpec } from "../rules/generic.ts";
import { validateImmutable } from "../rules/meta.ts";
import { validateSignerAndLifetime, validateUserAnnotations } from "../rules/pod_certificates.ts";
import { missingFieldErrors } from "../rules/schema_rules.ts";
import { nameOf, selectorText, textOrPlaceholder } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { defineKind, type KindDefinition } from "./kind.ts";

const bytesMax = { bundle: 1024 * 1024, request: 10 * 1024, chain: 100 * 1024 };

const bundleDefinition: KindDefinition<V1beta1ClusterTrustBundle> = {
  updatesUnconditionally: false,
  example: { spec: { trustBundle: "PEM" } },
  fields: (it) => ({ "spec.signerName": text(getPath(it, "spec", "signerName")) }),
  rules: {
    // The name depends on the signer, so `check` validates it.
    name: () => [],
    check({ metadata: { name = "" } = {}, spec }) {
      const { signerName = "", trustBundle = "" } = spec ?? {};
      const prefix = signerName === "" ? "" : trustBundleNamePrefix(signerName);
      const problems = name.startsWith(prefix)
        ? dns1123SubdomainProblems(name.slice(prefix.length))
        : [`ClusterTrustBundle for signerName ${signerName} must be named with prefix ${prefix}`];
      return [
        ...validateRequiredFields(spec, "spec", "trustBundle"),
        ...each(problems, "metadata.name", name),
        ...(signerName === "" ? [] : checkSignerName(signerName, "spec.signerName")),
        ...(trustBundle.length > bytesMax.bundle ? [tooLong("spec.trustBundle", bytesMax.bundle)] : []),
      ];
    },
    checkUpdate: (next, old) => validateImmutable(next.spec?.signerName, old.spec?.signerName, "spec.signerName"),
  },
  printer: {
    columns: columns("Name", "SignerName"),
    cells: (it) => [nameOf(it), textOrPlaceholder(getPath(it, "spec", "signerName"), "<none>")],
  },
};

export const clusterTrustBundle = defineKind(clusterTrustBundles, bundleDefinition);
export const clusterTrustBundleV1 = defineKind(clusterTrustBundlesV1, bundleDefinition);

const requestDefinition: KindDefinition<V1beta1PodCertificateRequest> = {
  updatesUnconditionally: false,
  example: {
    spec: {
      signerName: "example.com/s",
      podName: "p",
      podUID: "1",
      serviceAccountName: "a",
      serviceAccountUID: "2",
      nodeName: "n",
      nodeUID: "3",
      stubPKCS10Request: "MAA=",
    },
  },
  fields: (it) =>
    Object.fromEntries(
      ["signerName", "podName", "nodeName"].map((field) => [`spec.${field}`, text(getPath(it, "spec", field))]),
    ),
  rules: {
    fixed: ["spec"],
    setDefaults: (object) => void (ensureSpec(object).maxExpirationSeconds ??= lifetimeSeconds.usual),
    check(object) {
      const { spec } = object;
      return [
        ...missingFieldErrors(podCertificateRequests, object),
        ...validateRequiredFields(spec, "spec", "stubPKCS10Request"),
        ...validateSignerAndLifetime(spec, "spec"),
        ...validateUserAnnotations(spec.unverifiedUserAnnotations, "spec.unverifiedUserAnnotations"),
        ...(["podName", "serviceAccountName", "nodeName"] as const).flatMap((field) =>
          unset(spec[field]) ? [] : validateDnsSubdomain(spec[field], `spec.${field}`)
        ),
        ...(spec.pkixPublicKey || spec.proofOfPossession
          ? [forbidden("spec.pkixPublicKey", "deprecated and not supported here: use stubPKCS10Request")]
          : []),
        ...(base64DecodedLength(spec.stubPKCS10Request ?? "") > bytesMax.request
          ? [tooLong("spec.stubPKCS10Request", bytesMax.request)]
          : []),
      ];
    },
    checkStatus,
  },
  printer: {
    columns: columns(
      "Name",
      "PodName",
      "ServiceAccountName",
      "NodeName",
      "SignerName",
      "State",
      "UnverifiedUserAnnotations",
    ),
    cells: (it) => [
      nameOf(it),
      ...["podName", "serviceAccountName", "nodeName", "signerName"].map((field) => text(getPath(it, "spec", field))),
      textOrPlaceholder(getPath(items(getPath(it, "status", "conditions"))[0], "type"), "Pending"),
      selectorText(getPath(it, "spec", "unverifiedUserAnnotations")),
    ],
  },
};

export const podCertificateRequest = defineKind(podCertificateRequests, requestDefinition);
export const podCertificateRequestV1 = defineKind(podCertificateRequestsV1, {
  ...requestDefinition,
  convertEarlier(object) {
    // These fields of v1beta1 are stored as null, since validation refuses any value.
    const spec = asRecord(getPath(object, "spec"));
    delete spec["pkixPublicKey"];
    delete spec["proofOfPossession"];
  },
});

/** Validates a status update. The status can be set only once, with exactly one condition. */
function checkStatus({ status = {} }: V1beta1PodCertificateRequest, old: V1beta1PodCertificateRequest): FieldError[] {
  if (equalJson(status, old.status ?? {})) return [];
  const refuse = (why: string) => [invalid("status", "<value omitted>", why)];
  if (old.status?.conditions?.length) {
    return refuse("immutable after PodCertificateRequest is issued, denied, or failed");
  }
  const { conditions: [verdict, second] = [], ...answer } = status;
  if (verdict === undefined) {
    return refuse('status is immutable unless transitioning to "Issued", "Denied", or "Failed"');
  }
  if (second !== undefined) {
    return refuse('There may be at most one condition with type "Issued", "Denied", or "Failed"');
  }
  const at = "status.conditions[0]";
  const errors = [
    ...oneOf(verdict.type, `${at}.type`, ["Issued", "Denied", "Failed"]),
    ...oneOf(verdict.status, `${at}.status`, ["True"]),
    ...(unset(verdict.reason) ? [required(`${at}.reason`)] : []),
  ];
  if (verdict.type !== "Issued" && Object.values(answer).some(Boolean)) {
    errors.push(
      ...refuse("non-condition status fields must be empty when denying or failing the PodCertificateRequest"),
    );
  }
  if ((answer.certificateChain ?? "").length > bytesMax.chain) {
    errors.push(tooLong("status.certificateChain", bytesMax.chain));
  }
  return errors;
}
