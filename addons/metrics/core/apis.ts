import { SelectorError } from "../../../api/labels.ts";
import { badRequest, methodNotAllowed, pathNotFound } from "../../../api/status.ts";
import type { MetricsRequest, MetricsView } from "../types.ts";
import { answerCustom, customResources } from "./custom_api.ts";
import { answerUsage, usageResources } from "./resource_api.ts";

export const apis = [
  { group: "metrics.k8s.io", version: "v1beta1", resources: () => usageResources, answer: answerUsage },
  { group: "custom.metrics.k8s.io", version: "v1beta2", resources: customResources, answer: answerCustom },
];

/** @throws ApiError if the path is not under an API group version */
export function readPath(path: string): Omit<MetricsRequest, "query" | "wantsTable"> {
  let segments: string[];
  try {
    segments = path.split("/").filter((each) => each !== "").map(decodeURIComponent);
  } catch {
    throw badRequest("the path is not percent-encoded UTF-8");
  }
  const [root, group = "", version = "", ...rest] = segments;
  const [, namespace = ""] = rest[0] === "namespaces" && rest.length > 2 ? rest.splice(0, 2) : [];
  if (root !== "apis" || version === "" || rest.length > 3) throw pathNotFound();
  const [resource = "", name = "", subresource = ""] = rest;
  return { group, version, namespace, resource, name, subresource };
}

/** Returns the response body for a GET request. @throws ApiError */
export function handleRequest(question: MetricsRequest, view: MetricsView, nowMs: number): object {
  const api = apis.find(({ group, version }) => group === question.group && version === question.version);
  if (api === undefined) throw pathNotFound();
  if (question.resource === "") {
    const groupVersion = `${api.group}/${api.version}`;
    return { kind: "APIResourceList", apiVersion: "v1", groupVersion, resources: api.resources(view) };
  }
  if (["true", "1"].includes(question.query.watch ?? "")) throw methodNotAllowed(question, "watch");
  try {
    return api.answer(question, view, nowMs);
  } catch (error) {
    throw error instanceof SelectorError ? badRequest(error.message) : error;
  }
}
