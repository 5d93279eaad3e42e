import { invariant } from "../../base/assert.ts";
import { admitConnect } from "../admission/connect.ts";
import type { ServerConfig, ServerDeps } from "../config.ts";
import type { Exchange } from "../exchange.ts";
import { overWebSocket } from "../over_web_socket.ts";
import type { ReadDeps } from "../registry/context.ts";
import type { LongRunning } from "../long_running.ts";
import type { ServiceAccountTokens } from "../authn/service_account_tokens.ts";
import type { ApplyDeps } from "../registry/writing.ts";
import type { ResourceRequest } from "../request_info.ts";
import { writeContext } from "../resource_handler.ts";
import { handleBinding } from "./binding.ts";
import { handleEviction } from "./eviction.ts";
import { handleStream } from "./exec.ts";
import { handlePortForward } from "./port_forward.ts";
import { handleProxy } from "./proxy.ts";
import { handleLog } from "./log.ts";
import { handleScale } from "./scale.ts";
import { handleToken } from "./token.ts";

export type SubresourceDeps = ApplyDeps & ReadDeps & LongRunning & {
  readonly tokens: ServiceAccountTokens;
  readonly config: ServerConfig;
};

/** Returns whether the subresource reads and writes the parent object's own kind. */
export function isViewOfObject(subresource: string): boolean {
  return views.has(subresource);
}

const views: ReadonlySet<string> = new Set(["approval", "ephemeralcontainers", "finalize", "resize", "status"]);

/** Handles the subresources that have their own kind, and the streaming ones. */
export async function handleSubresource(
  registry: SubresourceDeps,
  deps: ServerDeps,
  exchange: Exchange,
  request: ResourceRequest,
): Promise<Response> {
  switch (request.subresource) {
    case "binding":
      return await handleBinding(registry, exchange, request);
    case "eviction":
      return await handleEviction(registry, exchange, request);
    case "scale":
      return await handleScale(registry, exchange, request);
    case "token":
      return await handleToken(registry, exchange, request);
    case "log":
      return overWebSocket(exchange, await handleLog(registry, deps, request), "bytes");
    case "proxy":
      return await handleProxy(registry, deps, exchange, request);
    case "portforward":
      return await handlePortForward(registry, deps, exchange, request);
    case "exec":
    case "attach":
      await admitConnect(registry.admission, request, writeContext(exchange));
      return await handleStream(registry, deps, exchange, request);
  }
  invariant(false, `sub-resource ${request.subresource} is listed and not handled`);
}
