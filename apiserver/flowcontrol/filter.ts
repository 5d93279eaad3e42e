import { tooManyRequests } from "../../api/status.ts";
import type { Clock } from "../../platform/mod.ts";
import type { Filter } from "../exchange.ts";
import { limits } from "../limits.ts";
import type { FlowControl } from "./control.ts";

/**
 * Admits each request when its priority level has a free seat. A watch holds its seat only until the response starts.
 * Exec, attach and followed logs take no seat; they have a separate limit.
 */
export function flowControlFilter(control: FlowControl, clock: Clock): Filter {
  return async (exchange, next) => {
    const { info, user } = exchange;
    const assignment = control.assign(user, info);
    const { flow, level } = assignment;
    exchange.flow = { schemaUid: flow.uid, levelUid: level.uid };
    if (hasSeparateLimit(exchange)) return await next(exchange);
    if (!control.tryStart(level)) {
      const queuedAt = clock.monotonic();
      const refusal = await control.wait(assignment, user, info);
      exchange.waitedMs = clock.monotonic() - queuedAt;
      if (refusal !== null) {
        exchange.isTerminated = true;
        throw tooManyRequests("Too many requests, please try again later.", limits.retryAfterSeconds);
      }
    }
    try {
      return await next(exchange);
    } finally {
      control.finish(level);
    }
  };
}

function hasSeparateLimit({ info }: Parameters<Filter>[0]): boolean {
  return info.kind === "resource" && (info.subresource === "exec" || info.subresource === "attach" ||
    (info.subresource === "log" && info.query.has("follow")));
}
