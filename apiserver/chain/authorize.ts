import { attributesOf } from "../authz/attributes.ts";
import type { Authorizer } from "../authz/authorizer.ts";
import { excludeCredentialSecrets, isForAllSecrets } from "../authz/hub_credentials.ts";
import { decideWhenLoaded, forbiddenError } from "../authz/loaded.ts";
import type { Filter } from "../exchange.ts";

export function authorize(authorizer: Authorizer): Filter {
  return async (exchange, next) => {
    const attributes = attributesOf(exchange.info);
    const decision = await decideWhenLoaded(authorizer, exchange.user, attributes);
    if (exchange.audit !== undefined) {
      const { annotations } = exchange.audit;
      annotations["authorization.k8s.io/decision"] = decision.allowed ? "allow" : "forbid";
      annotations["authorization.k8s.io/reason"] = decision.reason;
    }
    if (!decision.allowed) throw forbiddenError(exchange.user, attributes, decision.reason);
    if (isForAllSecrets(attributes) && authorizer.hidesCredentialsFrom(exchange.user)) {
      excludeCredentialSecrets(exchange.info.query);
    }
    return await next(exchange);
  };
}
