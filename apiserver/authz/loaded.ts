import { type ApiError, forbidden, serviceUnavailable } from "../../api/status.ts";
import type { User } from "../authn/user.ts";
import { type Attributes, type Decision, deniedText } from "./attributes.ts";
import type { Authorizer } from "./authorizer.ts";

/** Authorizes a request, waiting during startup for the roles to load before denying it. @throws ApiError 503 */
export async function decideWhenLoaded(authorizer: Authorizer, user: User, attributes: Attributes): Promise<Decision> {
  const decision = authorizer.decide(user, attributes);
  if (decision.allowed) return decision;
  if (!(await authorizer.whenLoaded())) throw serviceUnavailable("the roles are not loaded yet", 1);
  return authorizer.decide(user, attributes);
}

/** Builds the 403 error with upstream's message. */
export function forbiddenError(user: User, attributes: Attributes, reason: string): ApiError {
  const sentence = deniedText(user.name, attributes);
  const text = reason === "" ? sentence : `${sentence}: ${reason}`;
  if (attributes.kind === "path") return forbidden({ group: "", resource: "" }, "", text);
  return forbidden(attributes, attributes.name, text);
}
