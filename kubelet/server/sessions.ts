import type { RequestContext, Timers } from "../../platform/mod.ts";
import { byteTransport } from "../../platform/spdy/mod.ts";
import { acceptHeaders, ServerWebSocket } from "../../platform/websocket/mod.ts";
import { streamReadBytes } from "../limits.ts";
import {
  forwardOverChannels,
  forwardOverSpdy,
  type ForwardTarget,
  portForwardProtocol,
  portsOf,
  tunnelProtocol,
} from "./port_forward.ts";
import { openSpdyLink, remoteCommandProtocols, spdyOverWebSocket } from "./spdy_link.ts";
import type { StreamOptions } from "./exec.ts";
import { channelLink, channelProtocols, channels, type StreamLink, webSocketLink } from "./stream_link.ts";

/** The upgrade response and the session's link, which resolves to null if the client never opens its streams. */
export interface OpenedSession {
  readonly response: Response;
  readonly link: Promise<StreamLink | null>;
}

export interface UpgradeRejection {
  readonly refusal: string;
}

type UpgradeProtocol = "websocket" | "spdy" | null;

function requestedUpgrade(request: Request): UpgradeProtocol {
  const upgrade = (request.headers.get("upgrade") ?? "").toLowerCase();
  if (upgrade === "websocket") return "websocket";
  return upgrade === "spdy/3.1" ? "spdy" : null;
}

function headerValues(request: Request, header: string): string[] {
  return (request.headers.get(header) ?? "").split(",").map((it) => it.trim()).filter((it) => it !== "");
}

/** Returns the first offered protocol that the server supports. */
function choose(offered: readonly string[], known: readonly string[]): string | undefined {
  return offered.find((each) => known.includes(each));
}

function negotiationFailure(offered: readonly string[], known: readonly string[]): UpgradeRejection {
  return {
    refusal: `unable to negotiate protocol: client supports [${offered.join(" ")}], server accepts [${
      known.join(" ")
    }]`,
  };
}

function spdyResponseHeaders(protocol: string): Headers {
  return new Headers({ upgrade: "SPDY/3.1", connection: "Upgrade", "x-stream-protocol-version": protocol });
}

/** Opens an exec or attach session, using the client's preferred protocol. */
export function openSession(
  request: Request,
  context: RequestContext,
  options: StreamOptions,
  timers: Timers,
): OpenedSession | UpgradeRejection {
  const upgradeProtocol = requestedUpgrade(request);
  const { upgradeBytes } = context;
  if (upgradeProtocol === "websocket") {
    const offered = headerValues(request, "sec-websocket-protocol");
    const known = channelProtocols.map(({ name }) => name);
    const name = offered.length === 0 ? "" : choose(offered, known);
    const protocol = channelProtocols.find((each) => each.name === name);
    if (protocol === undefined) return negotiationFailure(offered, known);
    if (upgradeBytes !== undefined) {
      const { response, connection } = upgradeBytes(acceptHeaders(request.headers, protocol.name));
      const link = webSocketLink(new ServerWebSocket(connection), protocol);
      // As upstream, an empty message on the lowest output channel signals that the streams are ready.
      void link.send(
        Uint8Array.of(options.stdout ? channels.stdout : options.stderr ? channels.stderr : channels.error),
      );
      return { response, link: Promise.resolve(link) };
    }
    if (protocol.base64 || protocol.textStatus) return negotiationFailure(offered, known.slice(0, 2));
    const { response, channel } = context.upgradeWebSocket(request, protocol.name);
    return { response, link: Promise.resolve(channelLink(channel, timers)) };
  }
  if (upgradeProtocol === "spdy" && upgradeBytes !== undefined) {
    const offered = headerValues(request, "x-stream-protocol-version");
    const protocol = offered.length === 0 ? "channel.k8s.io" : choose(offered, remoteCommandProtocols);
    if (protocol === undefined) return negotiationFailure(offered, remoteCommandProtocols);
    const { response, connection } = upgradeBytes(spdyResponseHeaders(protocol));
    return { response, link: openSpdyLink(byteTransport(connection, streamReadBytes), protocol, options, timers) };
  }
  return { refusal: "an upgrade to a WebSocket or to SPDY/3.1 is needed" };
}

const forwardChannels = ["v4.channel.k8s.io", "v4.base64.channel.k8s.io", "portforward.k8s.io"];

/** Starts port forwarding. `done` resolves when the client disconnects. */
export function openPortForward(
  request: Request,
  context: RequestContext,
  target: ForwardTarget,
): { readonly response: Response; readonly done: Promise<void> } | UpgradeRejection {
  const asked = requestedUpgrade(request);
  const { upgradeBytes } = context;
  if (upgradeBytes === undefined || asked === null) {
    return { refusal: "an upgrade to a WebSocket or to SPDY/3.1 is needed" };
  }
  if (asked === "spdy") {
    const offered = headerValues(request, "x-stream-protocol-version");
    if (offered.length > 0 && !offered.includes(portForwardProtocol)) {
      return negotiationFailure(offered, [portForwardProtocol]);
    }
    const { response, connection } = upgradeBytes(spdyResponseHeaders(portForwardProtocol));
    return { response, done: forwardOverSpdy(byteTransport(connection, streamReadBytes), target) };
  }
  const offered = headerValues(request, "sec-websocket-protocol");
  const known = [tunnelProtocol, ...forwardChannels];
  const protocol = offered.length === 0 ? "" : choose(offered, known);
  if (protocol === undefined) return negotiationFailure(offered, known);
  if (protocol === tunnelProtocol) {
    const { response, connection } = upgradeBytes(acceptHeaders(request.headers, protocol));
    return { response, done: forwardOverSpdy(spdyOverWebSocket(new ServerWebSocket(connection)), target) };
  }
  const query = new URL(request.url).searchParams;
  // API servers of the previous release send `ports`.
  const ports = portsOf(query.getAll(query.has("port") ? "port" : "ports"));
  if (ports === null) return { refusal: 'query parameter "port" is required' };
  const { response, connection } = upgradeBytes(acceptHeaders(request.headers, protocol));
  const base64 = protocol.includes("base64");
  return { response, done: forwardOverChannels(new ServerWebSocket(connection), ports, base64, target) };
}
