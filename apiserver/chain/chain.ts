import type { Filter, Handler } from "../exchange.ts";

/** Composes the filters around `handler`, with the first filter outermost. */
export function chain(filters: readonly Filter[], handler: Handler): Handler {
  return filters.reduceRight<Handler>((next, filter) => (exchange) => filter(exchange, next), handler);
}
