import { methodNotAllowed, notFound, serviceUnavailable } from "../api/status.ts";
import type { ServerConfig } from "./config.ts";
import type { RemoteRequest } from "./request_info.ts";
import { respondJson } from "./respond.ts";

/** Serves a pod's scheduling explanation. It reveals node names, so it needs its own permission, `pods/why`. */
export async function handleSchedulingExplanation({ askWhy }: ServerConfig, request: RemoteRequest): Promise<Response> {
  if (request.verb !== "get") throw methodNotAllowed(request, request.verb);
  if (askWhy === undefined) throw serviceUnavailable("this apiserver reaches no scheduler");
  const answer = await askWhy(`${request.namespace}/${request.name}`);
  if (answer === null) throw notFound(request, request.name);
  return respondJson(200, answer);
}
