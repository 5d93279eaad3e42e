import type { KubeObject } from "../../api/meta.ts";
import { pods } from "../../api/resources.ts";
import type { WriteContext } from "../registry/context.ts";
import { parseBooleanParameter } from "../query.ts";
import type { ResourceRequest } from "../request_info.ts";
import type { AdmissionChain } from "./admit.ts";

const optionKinds: Readonly<Record<string, string>> = {
  attach: "PodAttachOptions",
  exec: "PodExecOptions",
  portforward: "PodPortForwardOptions",
};

/**
 * Runs validating admission on the options of a pod exec, attach or port-forward request.
 * @throws ApiError 403
 */
export async function admitConnect(
  admission: AdmissionChain,
  request: ResourceRequest,
  context: WriteContext,
): Promise<void> {
  const kind = optionKinds[request.subresource];
  if (kind === undefined) return;
  const { namespace, name, subresource, query } = request;
  await admission.review({
    operation: "CONNECT",
    info: pods,
    kind: { group: "", version: "v1", kind },
    namespace,
    name,
    subresource,
    object: streamOptions(kind, query),
    old: null,
  }, context);
}

function streamOptions(kind: string, query: URLSearchParams): KubeObject {
  const flags = ["stdin", "stdout", "stderr", "tty"].filter((flag) => parseBooleanParameter(query.get(flag)));
  const command = query.getAll("command");
  const container = query.get("container") ?? "";
  // As in upstream, the options object has no metadata.
  return {
    kind,
    apiVersion: "v1",
    ...Object.fromEntries(flags.map((flag) => [flag, true])),
    ...(container === "" ? {} : { container }),
    ...(command.length === 0 ? {} : { command }),
  } as KubeObject;
}
