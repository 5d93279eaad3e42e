import { errorMessage } from "../../base/errors.ts";
import { ApiError } from "../../api/status.ts";
import { onStreamEnd } from "../../platform/async/mod.ts";
import type { Clock } from "../../platform/mod.ts";
import { apparentUser } from "../authn/user.ts";
import { attributesOf } from "../authz/attributes.ts";
import { type AuditRecord, type Exchange, type Filter, isLongRunning } from "../exchange.ts";
import type { Json } from "../../api/json_value.ts";
import type { AuditLog } from "./log.ts";
import { type AuditPolicy, evaluatePolicy, type Stage } from "./policy.ts";
import { type AuditedResponse, buildAuditEvent, decodeBodyForAudit, failureStatus } from "./record.ts";

export interface AuditDeps {
  readonly policy: AuditPolicy;
  readonly log: AuditLog;
  readonly clock: Clock;
}

/** Later filters add the impersonated user, the body and the authorization reason to `exchange.audit`. */
export function audit({ policy, log, clock }: AuditDeps): Filter {
  return async (exchange, next) => {
    const user = apparentUser(exchange.user);
    const decision = evaluatePolicy(policy, user, attributesOf(exchange.info));
    if (decision === null) return await next(exchange);
    const auditRecord: AuditRecord = { verdict: decision, receivedAt: clock.now(), exchange, user, annotations: {} };
    exchange.audit = auditRecord;
    const write = (stage: Stage, outcome: AuditedResponse | null) => {
      if (!decision.omitStages.has(stage)) log.write(buildAuditEvent(auditRecord, stage, clock.now(), outcome));
    };
    write("RequestReceived", null);
    let response: Response;
    try {
      response = await next(exchange);
    } catch (error) {
      if (error instanceof ApiError) write("ResponseComplete", { status: failureStatus(error.status) });
      else write("Panic", { status: panicStatus(error) });
      throw error;
    }
    return await auditResponse(exchange, auditRecord, response, write);
  };
}

function panicStatus(error: unknown): Json {
  const message = `APIServer panic'd: ${errorMessage(error)}`;
  return { metadata: {}, status: "Failure", message, reason: "InternalError", code: 500 };
}

async function auditResponse(
  exchange: Exchange,
  { verdict }: AuditRecord,
  response: Response,
  write: (stage: Stage, outcome: AuditedResponse | null) => void,
): Promise<Response> {
  const { info } = exchange;
  const status = { metadata: {}, code: response.status };
  if (isLongRunning(info)) {
    write("ResponseStarted", { status });
    // The end of an upgraded connection is not observable here, so log it as complete immediately.
    if (response.body === null || response.status === 101) write("ResponseComplete", { status });
    else return withEndCallback(response, () => write("ResponseComplete", { status }));
    return response;
  }
  if (verdict.level !== "RequestResponse" || info.kind !== "resource" || response.body === null) {
    write("ResponseComplete", { status });
    return response;
  }
  const bytes = new Uint8Array(await response.arrayBuffer());
  const responseObject = decodeBodyForAudit(bytes, response.headers.get("content-type") ?? "", info.info);
  write("ResponseComplete", { status, ...(responseObject === undefined ? {} : { responseObject }) });
  return new Response(bytes, { status: response.status, headers: response.headers });
}

/** Returns the same response, and calls `onEnd` when either side ends its body. */
function withEndCallback({ body, status, headers }: Response, onEnd: () => void): Response {
  return new Response(body && onStreamEnd(body, onEnd), { status, headers });
}

/** Audits requests that fail authentication. This filter must wrap the authentication filter. */
export function auditUnauthenticated({ policy, log, clock }: AuditDeps): Filter {
  return async (exchange, next) => {
    try {
      return await next(exchange);
    } catch (error) {
      // The `audit` filter never ran if authentication rejected the request.
      const isUnauthenticated = exchange.audit === undefined && error instanceof ApiError && error.status.code === 401;
      if (!isUnauthenticated) throw error;
      const verdict = evaluatePolicy(policy, null, attributesOf(exchange.info));
      if (verdict !== null && !verdict.omitStages.has("ResponseStarted")) {
        const header = exchange.request.headers.get("authorization");
        const message = header === null
          ? "Authentication failed, no credentials provided"
          : `Authentication failed, attempted: ${/^\s*bearer\s/i.test(header) ? "bearer" : "basic"}`;
        const status = { metadata: {}, status: "Failure", message, reason: "Unauthorized", code: 401 };
        const audited = { verdict, receivedAt: clock.now(), exchange, user: null, annotations: {} };
        log.write(buildAuditEvent(audited, "ResponseStarted", clock.now(), { status }));
      }
      throw error;
    }
  };
}
