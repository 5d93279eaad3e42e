import { ApiError, timeout } from "../../api/status.ts";
import type { Filter } from "../exchange.ts";

/**
 * Answers 504 if the store becomes unavailable between two writes of one request. Clients repeat a request that gets
 * 503 with a Retry-After, which would use a disruption budget twice, or delete the replacement of a pod.
 */
export const reportInterruption: Filter = (exchange, next) =>
  next(exchange).catch((error) => {
    const invitesRetry = error instanceof ApiError && error.code === 503 && error.retryAfterSeconds !== undefined;
    if (!invitesRetry || !exchange.hasWritten) throw error;
    throw timeout("the store became unavailable: the request was carried out in part");
  });
