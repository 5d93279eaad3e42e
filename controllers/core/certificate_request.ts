/** Approves, signs and garbage-collects CertificateSigningRequests. @see kubernetes pkg/controller/certificates */
import type { CertificateSigningRequest, Node } from "../../api/gen/types.ts";
import { type ClockJumpCorrection, noClockJumpCorrection, parseTime } from "../../api/time.ts";
import { canBeTakenOver } from "../../api/volume_binding.ts";
import * as limits from "../limits.ts";
import { minDelay } from "./action.ts";

export const clientSigner = "kubernetes.io/kube-apiserver-client";
const kubeletClientSigner = "kubernetes.io/kube-apiserver-client-kubelet";
const kubeletServingSigner = "kubernetes.io/kubelet-serving";
const nodeUserPrefix = "system:node:";

export interface Subject {
  readonly commonName: string;
  readonly organizations: readonly string[];
  readonly dnsNames: readonly string[];
  readonly ipAddresses: readonly string[];
  readonly emailAddresses: readonly string[];
  readonly uris: readonly string[];
}

export type Phase = "pending" | "approved" | "denied" | "failed" | "issued";

export function phaseOf({ status }: Readonly<CertificateSigningRequest>): Phase {
  if ((status?.certificate ?? "") !== "") return "issued";
  const has = (type: string) => (status?.conditions ?? []).some((it) => it.type === type && it.status === "True");
  if (has("Failed")) return "failed";
  if (has("Denied")) return "denied";
  return has("Approved") ? "approved" : "pending";
}

/** A permission that gets a request approved automatically if the requester has it. */
export interface AutoApproval {
  /** The subresource of certificatesigningrequests on which the requester needs the verb `create`. */
  readonly subresource: "selfnodeclient" | "nodeclient";
  readonly message: string;
}

export function autoApprovals({ spec }: Readonly<CertificateSigningRequest>, subject: Subject): AutoApproval[] {
  if (spec.signerName !== kubeletClientSigner) return [];
  if (kubeletClientProblem(subject, spec.usages ?? []) !== null) return [];
  const self: AutoApproval = {
    subresource: "selfnodeclient",
    message: "Auto approving self kubelet client certificate after SubjectAccessReview.",
  };
  const other: AutoApproval = {
    subresource: "nodeclient",
    message: "Auto approving kubelet client certificate after SubjectAccessReview.",
  };
  return spec.username === subject.commonName ? [self, other] : [other];
}

/** Returns the name of the node whose certificate the holder of a bootstrap token asks for, or null for other users. */
export function joiningNodeName({ spec }: Readonly<CertificateSigningRequest>, subject: Subject): string | null {
  return spec.groups?.includes("system:bootstrappers") ? subject.commonName.slice(nodeUserPrefix.length) : null;
}

/**
 * Returns why a bootstrap token may not have the certificate of this Node, or null. Upstream approves any name, which
 * lets a token read the Secrets of every node's pods.
 */
export function takeoverRejection(node: Readonly<Node> | undefined): string | null {
  return node === undefined || canBeTakenOver(node) ? null : `the name ${node.metadata?.name} is in use`;
}

/** Returns why the signer rejects the request, null if it accepts it, or undefined for an unknown signer. */
export function signerRejection(
  { spec }: Readonly<CertificateSigningRequest>,
  subject: Subject,
): string | null | undefined {
  const usages = spec.usages ?? [];
  switch (spec.signerName) {
    case clientSigner:
      return clientProblem(usages);
    case kubeletClientSigner:
      return kubeletClientProblem(subject, usages);
    case kubeletServingSigner:
      return kubeletServingProblem(subject, usages);
    default:
      return undefined;
  }
}

function clientProblem(usages: readonly string[]): string | null {
  const optional = ["digital signature", "key encipherment", "client auth"];
  const other = usages.find((usage) => !optional.includes(usage));
  if (other !== undefined) return `invalid usage for client certificate: ${other}`;
  return usages.includes("client auth") ? null : "missing required usage for client certificate: client auth";
}

function kubeletClientProblem(subject: Subject, usages: readonly string[]): string | null {
  if (!isOfNodes(subject)) return "subject organization is not system:nodes";
  if (subject.dnsNames.length > 0) return "DNS subjectAltNames are not allowed";
  if (subject.emailAddresses.length > 0) return "Email subjectAltNames are not allowed";
  if (subject.ipAddresses.length > 0) return "IP subjectAltNames are not allowed";
  if (subject.uris.length > 0) return "URI subjectAltNames are not allowed";
  if (!isNodeName(subject)) return "subject common name does not begin with system:node:";
  return usagesProblem(usages, "client auth");
}

function kubeletServingProblem(subject: Subject, usages: readonly string[]): string | null {
  if (!isOfNodes(subject)) return "subject organization is not system:nodes";
  if (subject.dnsNames.length + subject.ipAddresses.length === 0) return "DNS or IP subjectAltName is required";
  if (subject.emailAddresses.length > 0) return "Email subjectAltNames are not allowed";
  if (subject.uris.length > 0) return "URI subjectAltNames are not allowed";
  const problem = usagesProblem(usages, "server auth");
  if (problem !== null) return problem;
  return isNodeName(subject) ? null : "subject common name does not begin with system:node:";
}

function isOfNodes({ organizations }: Subject): boolean {
  return organizations.length === 1 && organizations[0] === "system:nodes";
}

function isNodeName({ commonName }: Subject): boolean {
  return commonName.startsWith(nodeUserPrefix);
}

/** Validates key usages. Key encipherment is optional because it applies only to RSA keys. */
function usagesProblem(usages: readonly string[], purpose: string): string | null {
  const allowedUsages = [purpose, "digital signature", "key encipherment"].sort();
  const given = new Set(usages);
  const hasExtraUsage = [...given].some((usage) => !allowedUsages.includes(usage));
  if (!hasExtraUsage && given.has(purpose) && given.has("digital signature")) return null;
  return `usages did not match [${allowedUsages.join(" ")}]`;
}

/** Backdates `notBefore`, and also `notAfter` unless the certificate is short-lived. @param now ms since the epoch */
export function validityPeriod(
  now: number,
  expirationSeconds: number | undefined,
): { notBefore: number; notAfter: number } {
  const requestedTtlMs = expirationSeconds === undefined ? limits.certificateTtlMs : expirationSeconds * 1000;
  const ttl = Math.min(Math.max(requestedTtlMs, limits.certificateTtlMinMs), limits.certificateTtlMs);
  const isShort = ttl < limits.shortLivedCertificateMs;
  return {
    notBefore: now - limits.certificateBackdateMs,
    notAfter: now + ttl - (isShort ? 0 : limits.certificateBackdateMs),
  };
}

/** Returns whether to delete the CSR, or when to recheck. @param notAfter epoch ms, or null without a certificate */
export function csrCleanupDecision(
  request: Readonly<CertificateSigningRequest>,
  notAfter: number | null,
  now: number,
  rebase: ClockJumpCorrection = noClockJumpCorrection,
): { readonly over: boolean; readonly requeueAfterMs: number | undefined } {
  const phase = phaseOf(request);
  const created = parseTime(request.metadata?.creationTimestamp ?? "") ?? now;
  const settled = (request.status?.conditions ?? [])
    .map((condition) => parseTime(condition.lastUpdateTime ?? condition.lastTransitionTime ?? ""))
    .reduce<number>((latest, at) => Math.max(latest, at ?? 0), created);
  const end = phase === "pending"
    ? rebase(created) + limits.pendingCsrRetentionMs
    : rebase(settled) + limits.decidedCsrRetentionMs;
  const remainingMs = minDelay(end - now, notAfter === null ? undefined : notAfter - now) ?? 0;
  return remainingMs <= 0 ? { over: true, requeueAfterMs: undefined } : { over: false, requeueAfterMs: remainingMs };
}
