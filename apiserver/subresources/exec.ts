import { badRequest, internalServerError } from "../../api/status.ts";
import { raceTimeout } from "../../platform/async/mod.ts";
import type { WebSocketChannel } from "../../platform/mod.ts";
import { offeredProtocols } from "../authn/websocket_token.ts";
import type { ServerDeps } from "../config.ts";
import { text } from "../../api/json_value.ts";
import type { Exchange } from "../exchange.ts";
import { limits } from "../limits.ts";
import type { ObjectDeps } from "../registry/context.ts";
import type { LongRunningDeps } from "../long_running.ts";
import { reserveLongRunningSlot } from "../long_running.ts";
import { parseBooleanParameter } from "../query.ts";
import type { ResourceRequest } from "../request_info.ts";
import { findContainer, type Kubelet, kubeletClient } from "./kubelet.ts";
import type { StreamType } from "./translate.ts";
import { canProxyUpgrade, proxyUpgrade } from "./upgrade.ts";

/** The supported subprotocols. v5 differs from v4 only by a frame that closes stdin. */
const protocols = ["v5.channel.k8s.io", "v4.channel.k8s.io"] as const;

/**
 * Handles exec and attach. Proxies the raw connection if possible, or else bridges two WebSockets. The kubelet is
 * contacted before the upgrade, so that any failure can be returned as a Status.
 */
export async function handleExecOrAttach(
  registry: ObjectDeps & LongRunningDeps,
  deps: ServerDeps,
  exchange: Exchange,
  request: ResourceRequest,
): Promise<Response> {
  const location = await findContainer(registry, request.namespace, request.name, request.query.get("container") ?? "");
  if (location.kubelet === null) throw badRequest(`pod ${request.name} does not have a host assigned`);
  const client = kubeletClient(deps);
  const bytes = canProxyUpgrade(exchange, client);
  const protocol = bytes ? "" : agreeOnProtocol(exchange.request.headers);
  const streams = streamsOf(request.query);
  const parts = [request.subresource, request.namespace, request.name, location.container].map(encodeURIComponent);
  const path = `${location.kubelet.address}/${parts.join("/")}?${streamQuery(request, streams, location.kubelet)}`;
  if (bytes) {
    const isV5 = offeredProtocols(exchange.request.headers).includes(protocols[0]);
    return await proxyUpgrade(registry, exchange, client, `https://${path}`, isV5 ? { translate: streams } : {});
  }
  const slot = reserveLongRunningSlot(registry);
  try {
    const backend = await dial(registry, deps, `wss://${path}`);
    const { response, channel } = exchange.context.upgradeWebSocket(exchange.request, protocol);
    bridgeSockets(channel, backend, slot.release);
    return response;
  } catch (error) {
    slot.release();
    throw error;
  }
}

/** Picks the WebSocket subprotocol. @throws ApiError 400 without an upgrade or a supported subprotocol */
function agreeOnProtocol(headers: Headers): string {
  const upgrade = text(headers.get("upgrade")).toLowerCase();
  if (upgrade !== "websocket") throw badRequest("Upgrade request required");
  const clientProtocols = offeredProtocols(headers);
  const chosen = protocols.find((it) => clientProtocols.includes(it));
  if (chosen === undefined) {
    throw badRequest(
      `unable to negotiate a sub-protocol: client offers [${clientProtocols.join(" ")}], server knows [${
        protocols.join(" ")
      }]`,
    );
  }
  return chosen;
}

/** Returns the requested streams. With a TTY, stderr is dropped and a resize stream is added. */
function streamsOf(query: URLSearchParams): StreamType[] {
  const requestedStreams = (["stdin", "stdout", "stderr"] as const).filter((name) =>
    parseBooleanParameter(query.get(name))
  );
  const tty = parseBooleanParameter(query.get("tty"));
  const streams = requestedStreams.filter((name) => !tty || name !== "stderr");
  if (streams.length === 0) throw badRequest("you must specify at least one of stdin, stdout, stderr");
  return tty ? [...streams, "resize"] : streams;
}

const kubeletNames = { stdin: "input", stdout: "output", stderr: "error", resize: "tty" } as const;

function streamQuery(request: ResourceRequest, streams: readonly StreamType[], kubelet: Kubelet): URLSearchParams {
  const query = new URLSearchParams();
  if (request.subresource === "exec") {
    const command = request.query.getAll("command");
    if (command.length === 0) throw badRequest("you must specify at least one command for the container");
    for (const part of command) query.append("command", part);
  }
  for (const name of streams) {
    if (name !== "error") query.set(kubeletNames[name], "1");
    if (kubelet.needsApiNames && name !== "resize") query.set(name, "true");
  }
  return query;
}

async function dial(registry: ObjectDeps & LongRunningDeps, deps: ServerDeps, url: string): Promise<WebSocketChannel> {
  const client = kubeletClient(deps);
  let hasTimedOut = false;
  const dialled = client.webSocket(url, { protocols: [protocols[0]] });
  // Close the connection if it opens after the timeout.
  dialled.then((channel) => hasTimedOut && channel.close(), () => {});
  try {
    return await raceTimeout(registry.timers, limits.kubeletDialMs, dialled, () => {
      hasTimedOut = true;
      throw internalServerError("the kubelet did not answer in time");
    });
  } catch (error) {
    throw hasTimedOut ? error : internalServerError(error);
  }
}

/** Relays messages in both directions until one side closes or its send buffer overflows. */
function bridgeSockets(client: WebSocketChannel, kubelet: WebSocketChannel, ended: () => void): void {
  let open = true;
  const finish = (code: number, reason: string) => {
    if (!open) return;
    open = false;
    ended();
    for (const side of [client, kubelet]) closeWith(side, code, reason);
  };
  const forwardTo = (to: WebSocketChannel) => (data: Uint8Array | string) => {
    if (!open) return;
    to.send(data);
    if (to.bufferedBytes > limits.channelBufferedBytes) finish(1011, "the other side does not read");
  };
  client.onMessage = forwardTo(kubelet);
  kubelet.onMessage = forwardTo(client);
  client.onClose = finish;
  kubelet.onClose = finish;
}

/** Closes a WebSocket, omitting reserved status codes that must not be sent. */
function closeWith(side: WebSocketChannel, code: number, reason: string): void {
  const sendable = code === 1000 || (code >= 1007 && code <= 1011) || (code >= 3000 && code <= 4999);
  if (sendable) side.close(code, reason);
  else side.close();
}
