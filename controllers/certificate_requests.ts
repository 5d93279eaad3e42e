import type { NewCondition } from "../api/conditions.ts";
import { decodeBase64, encodeBase64 } from "../base/base64.ts";
import type { CertificateSigningRequest } from "../api/gen/types.ts";
import type { KubeObject } from "../api/meta.ts";
import { certificateSigningRequests, subjectAccessReviews } from "../api/resources.ts";
import { formatTime } from "../api/time.ts";
import { fromUtf8, utf8 } from "../base/bytes.ts";
import type { RestClient } from "../client/mod.ts";
import type { Certificates, Random } from "../platform/mod.ts";
import type { Action } from "./core/action.ts";
import {
  type AutoApproval,
  autoApprovals,
  csrCleanupDecision,
  joiningNodeName,
  phaseOf,
  signerRejection,
  takeoverRejection,
  validityPeriod,
} from "./core/certificate_request.ts";
import type { Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { waitForInformers } from "./look_up.ts";
import { controllerFor } from "./object_controller.ts";
import type { Controller, ReconcileContext } from "./runner.ts";

export interface SignerConfig {
  readonly certificates: Certificates;
  readonly authority: { readonly cert: string; readonly key: string };
}

type Request = Readonly<CertificateSigningRequest>;

/** Approves kubelet client CSRs, signs approved CSRs, and garbage-collects old ones. */
export function certificateRequestController(
  { certificateSigningRequests: requests, nodes }: Informers,
  client: RestClient,
  random: Pick<Random, "bytes">,
  { certificates, authority }: SignerConfig,
): Controller {
  async function approve(request: Request): Promise<Action | null> {
    const subject = await certificates.readRequest(requestPem(request));
    for (const approval of autoApprovals(request, subject)) {
      if (!await isAllowed(client, request, approval)) continue;
      const rejection = await joinRejection(joiningNodeName(request, subject));
      return condition(request, "approval", rejection === null ? approved(approval) : denied(rejection));
    }
    return null;
  }

  async function joinRejection(node: string | null): Promise<string | null> {
    if (node === null) return null;
    await waitForInformers(client, [nodes]);
    return takeoverRejection(nodes.get(node));
  }

  async function signRequest(request: Request, now: number): Promise<Action | null> {
    const pem = requestPem(request);
    const problem = signerRejection(request, await certificates.readRequest(pem));
    if (problem === undefined) return null;
    if (problem !== null) return condition(request, "status", failedCondition(problem, now));
    const certificate = await certificates.sign(authority, {
      requestPem: pem,
      usages: request.spec.usages ?? [],
      serial: random.bytes(16),
      ...validityPeriod(now, request.spec.expirationSeconds),
      // Backdate kubelet certificates: a node whose certificate is not yet valid cannot request another. Those with a
      // requested lifetime are not backdated, because kubelets renew after a fraction of the validity period.
      ...request.spec.signerName.includes("kubelet") && request.spec.expirationSeconds === undefined &&
        { notBefore: now - limits.clockRollbackBackdateMs },
    });
    return patch(request, "status", { certificate: encodeBase64(utf8(certificate)) });
  }

  async function step(request: Request, context: ReconcileContext): Promise<Action | null> {
    switch (phaseOf(request)) {
      case "pending":
        return await approve(request);
      case "approved":
        return await signRequest(request, context.now);
      default:
        return null;
    }
  }

  return controllerFor(requests, {
    name: "certificatesigningrequest",
    queueName: "certificate",
    async reconcile(request, context) {
      const action = await step(request, context);
      if (action !== null) return await context.execute({ actions: [action] });
      const { certificate = "" } = request.status ?? {};
      const notAfter = certificate === "" ? null : await certificates.notAfter(text(certificate));
      const { over, requeueAfterMs = 0 } = csrCleanupDecision(request, notAfter, context.now, context.rebase);
      await context.execute(
        over
          ? { actions: [{ kind: "delete", info: certificateSigningRequests, objects: [request] }] }
          : { actions: [], requeueAfterMs: Math.min(requeueAfterMs, limits.maxRequeueMs) },
      );
    },
  });
}

function text(base64: string): string {
  return fromUtf8(decodeBase64(base64) ?? new Uint8Array(0));
}

function requestPem({ spec }: Request): string {
  return text(spec.request);
}

async function isAllowed(client: RestClient, { spec }: Request, { subresource }: AutoApproval): Promise<boolean> {
  const review: KubeObject & { spec: unknown } = {
    metadata: {},
    spec: {
      user: spec.username ?? "",
      groups: spec.groups ?? [],
      ...(spec.uid === undefined ? {} : { uid: spec.uid }),
      ...(spec.extra === undefined ? {} : { extra: spec.extra }),
      resourceAttributes: {
        group: certificateSigningRequests.group,
        resource: certificateSigningRequests.resource,
        verb: "create",
        subresource,
      },
    },
  };
  const response: KubeObject & { status?: { allowed?: boolean } } = await client.create(subjectAccessReviews, review);
  return response.status?.allowed === true;
}

type Condition = NewCondition & { readonly lastUpdateTime?: string };

function approved({ message }: AutoApproval): Condition {
  return { type: "Approved", status: "True", reason: "AutoApproved", message };
}

function denied(message: string): Condition {
  return { type: "Denied", status: "True", reason: "NodeNameInUse", message };
}

function failedCondition(message: string, now: number): Condition {
  return {
    type: "Failed",
    status: "True",
    reason: "SignerValidationFailure",
    message,
    lastUpdateTime: formatTime(now),
  };
}

function condition(request: Request, subresource: "approval" | "status", added: Condition): Action {
  return patch(request, subresource, { conditions: [...request.status?.conditions ?? [], added] });
}

function patch(request: Request, subresource: "approval" | "status", status: Record<string, unknown>): Action {
  return { kind: "patch", info: certificateSigningRequests, object: request, subresource, patch: { status } };
}
