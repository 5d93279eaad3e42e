/** CertificateSigningRequests. @see kubernetes pkg/apis/certificates/validation, pkg/registry/certificates */
import { toLatin1 } from "../../base/bytes.ts";
import { decodeBase64 } from "../../base/base64.ts";
import { duplicate, type FieldError, forbidden, invalid, notSupported, required, tooLong } from "../field_errors.ts";
import type { CertificateSigningRequest, CertificateSigningRequestCondition } from "../gen/types.ts";
import { quote } from "../go_text.ts";
import { clone, equalJson } from "../json_value.ts";
import { dns1123LabelProblems } from "../names.ts";
import { readPem } from "../../base/pem.ts";
import { formatTime } from "../time.ts";
import type { Features } from "../versions/mod.ts";
import { each, unset, validateRequiredFields } from "./common.ts";
import { restoreAllButStatus } from "./generic.ts";
import { validateMetaUpdate } from "./meta.ts";
import type { RuleContext, Rules } from "./types.ts";

const legacyUnknownSigner = "kubernetes.io/legacy-unknown";
const secondsMin = 600;
const domainMax = 253;
/** The maximum length of a signer name's path, `NAMESPACE.NAME`: 63 + 1 + 253. */
const pathMax = 317;

const certificateUsages: readonly string[] = [
  "any",
  "cert sign",
  "client auth",
  "code signing",
  "content commitment",
  "crl sign",
  "data encipherment",
  "decipher only",
  "digital signature",
  "email protection",
  "encipher only",
  "ipsec end system",
  "ipsec tunnel",
  "ipsec user",
  "key agreement",
  "key encipherment",
  "microsoft sgc",
  "netscape sgc",
  "ocsp signing",
  "s/mime",
  "server auth",
  "signing",
  "timestamping",
];

/** Conditions that only the approval subresource may add, and that can never be removed. */
const approvalConditions: readonly string[] = ["Approved", "Denied"];
const permanentConditions: readonly string[] = [...approvalConditions, "Failed"];

/** @param base the rules derived from the schema */
export function signingRequestRules(base: Rules): Rules<CertificateSigningRequest> {
  return {
    ...base,
    prepareForCreate: (object) => void (object.status = {}),
    prepareForUpdate: (next, old) => {
      const { spec, status } = old;
      next.spec = clone(spec);
      if (status === undefined) delete next.status;
      else next.status = clone(status);
    },
    prepareForStatusUpdate: (next, old, context) => {
      restoreAllButStatus(next, old);
      stampConditions(next, old, context);
    },
    prepareForApproval: (next, old, context) => {
      restoreAllButStatus(next, old);
      const { certificate } = old.status ?? {};
      const { conditions } = next.status ?? {};
      next.status = {
        ...(certificate === undefined ? {} : { certificate }),
        ...(conditions === undefined ? {} : { conditions }),
      };
      stampConditions(next, old, context);
    },
    validateStatusUpdate: (next, old, { features }) =>
      checkStatus(next, old, { verdicts: false, certificate: true }, features),
    validateApproval: (next, old, { features }) =>
      checkStatus(next, old, { verdicts: true, certificate: false }, features),
  };
}

function stampConditions(next: CertificateSigningRequest, old: CertificateSigningRequest, { now }: RuleContext): void {
  const before = old.status?.conditions ?? [];
  for (const condition of next.status?.conditions ?? []) {
    if (unset(condition.lastTransitionTime)) {
      const previous = before.find(({ type, status }) => type === condition.type && status === condition.status);
      condition.lastTransitionTime = previous?.lastTransitionTime ?? formatTime(now);
    }
    if (unset(condition.lastUpdateTime)) condition.lastUpdateTime = formatTime(now);
  }
}

export function checkRequestSpec({ spec }: CertificateSigningRequest): FieldError[] {
  const errors = validateRequiredFields(spec, "spec", "usages", "signerName");
  if (unset(spec.request)) {
    errors.push(invalid("spec.request", spec.request, "PEM block type must be CERTIFICATE REQUEST"));
  }
  const seen = new Set<string>();
  for (const [index, usage] of (spec?.usages ?? []).entries()) {
    const path = `spec.usages[${index}]`;
    if (!certificateUsages.includes(usage)) errors.push(notSupported(path, usage, certificateUsages));
    if (seen.has(usage)) errors.push(duplicate(path, usage));
    seen.add(usage);
  }
  const { signerName = "", expirationSeconds } = spec ?? {};
  if (signerName === legacyUnknownSigner) {
    const text = "the legacy signerName is not allowed via this API version";
    errors.push(invalid("spec.signerName", signerName, text));
  } else if (signerName !== "") errors.push(...checkSignerName(signerName, "spec.signerName"));
  if (expirationSeconds !== undefined && expirationSeconds < secondsMin) {
    const text = `may not specify a duration less than ${secondsMin} seconds (10 minutes)`;
    errors.push(invalid("spec.expirationSeconds", expirationSeconds, text));
  }
  return errors;
}

export function checkSignerName(name: string, path: string): FieldError[] {
  const segments = name.split("/");
  const [domain = "", rest = ""] = segments;
  if (segments.length !== 2) {
    const text = "must be a fully qualified domain and path of the form 'example.com/signer-name'";
    return [invalid(path, name, text)];
  }
  const errors: FieldError[] = [];
  if (domain.length > domainMax) errors.push(tooLong(path, domainMax));
  const labels = domain.split(".");
  if (labels.length < 2) {
    errors.push(invalid(path, domain, "should be a domain with at least two segments separated by dots"));
  }
  for (const label of labels) {
    for (const text of dns1123LabelProblems(label)) {
      errors.push(invalid(path, domain, `validating label ${quote(label)}: ${text}`));
    }
  }
  if (rest.length > pathMax) errors.push(tooLong(path, pathMax));
  for (const label of rest.split(".")) {
    for (const text of dns1123LabelProblems(label)) {
      errors.push(invalid(path, rest, `validating label ${quote(label)}: ${text}`));
    }
  }
  return errors;
}

interface StatusPermissions {
  /** Whether the Approved and Denied conditions may be added or changed. */
  readonly verdicts: boolean;
  readonly certificate: boolean;
}

function checkStatus(
  next: CertificateSigningRequest,
  old: CertificateSigningRequest,
  may: StatusPermissions,
  features: Features,
): FieldError[] {
  const errors = validateMetaUpdate(next.metadata, old.metadata);
  const conditions = next.status?.conditions ?? [];
  errors.push(...checkConditions(conditions, features));
  const before = old.status?.conditions ?? [];
  for (const type of permanentConditions) {
    const oldOfType = before.filter((it) => it.type === type);
    const newOfType = conditions.filter((it) => it.type === type);
    const refuse = (verb: string) =>
      errors.push(forbidden("status.conditions", `updates may not ${verb} a condition of type ${quote(type)}`));
    if (newOfType.length < oldOfType.length) refuse("remove");
    else if (approvalConditions.includes(type) && !may.verdicts && !equalJson(newOfType, oldOfType)) {
      refuse(newOfType.length > oldOfType.length ? "add" : "modify");
    }
  }
  const certificate = next.status?.certificate ?? "";
  const oldCertificate = old.status?.certificate ?? "";
  if (certificate !== oldCertificate) {
    if (!may.certificate) errors.push(forbidden("status.certificate", "updates may not set certificate content"));
    else if (oldCertificate !== "") {
      errors.push(forbidden("status.certificate", "updates may not modify existing certificate content"));
    }
    if (certificate !== "") errors.push(...each(pemProblems(certificate), "status.certificate", "<certificate data>"));
  }
  return errors;
}

function pemProblems(base64: string): string[] {
  const blocks = readPem(toLatin1(decodeBase64(base64) ?? new Uint8Array()));
  if (blocks.length === 0) return ["must contain at least one CERTIFICATE PEM block"];
  const other = blocks.find(({ type }) => type !== "CERTIFICATE");
  return other === undefined ? [] : [`only CERTIFICATE PEM blocks are allowed, found ${quote(other.type)}`];
}

function checkConditions(conditions: readonly CertificateSigningRequestCondition[], features: Features): FieldError[] {
  const errors: FieldError[] = [];
  const seen = new Set<string>();
  for (const [index, { type = "", status = "" }] of conditions.entries()) {
    const path = `status.conditions[${index}]`;
    if (type === "") errors.push(required(`${path}.type`));
    const allowed = permanentConditions.includes(type) ? ["True"] : ["False", "True", "Unknown"];
    if (status === "") errors.push(required(`${path}.status`));
    else if (!allowed.includes(status)) errors.push(notSupported(`${path}.status`, status, allowed));
    const oppositeType = type === "Approved" ? "Denied" : type === "Denied" ? "Approved" : "";
    if (oppositeType !== "" && seen.has(oppositeType)) {
      const at = features.has("validationIsTerser") ? "status.conditions" : `${path}.type`;
      errors.push(invalid(at, type, "Approved and Denied conditions are mutually exclusive"));
    }
    if (seen.has(type)) errors.push(duplicate(`${path}.type`, type));
    seen.add(type);
  }
  return errors;
}
