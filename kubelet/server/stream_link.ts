import { concatBytes, fromUtf8, utf8 } from "../../base/bytes.ts";
import type { Timers, WebSocketChannel } from "../../platform/mod.ts";
import { opcodes, type ServerWebSocket } from "../../platform/websocket/mod.ts";
import * as limits from "../limits.ts";

/** The channel numbers of v5.channel.k8s.io (KEP-4006), which are the first byte of each message. */
export const channels = { stdin: 0, stdout: 1, stderr: 2, error: 3, resize: 4, close: 255 } as const;

/** The transport of an exec or attach session. It presents every protocol as v5.channel.k8s.io messages. */
export interface StreamLink {
  /** Receives a message. The link waits for the returned promise before it takes the next. */
  onMessage: (message: Uint8Array) => Promise<void> | void;
  onClose: () => void;
  /** Sends a message, and resolves when the buffer has room again. Messages after the close are dropped. */
  send(message: Uint8Array): Promise<void>;
  /** Closes the link after the last message. @param code an RFC 6455 close code */
  close(code: number, reason?: string): Promise<void>;
}

/** Creates a link over a standard WebSocket, which cannot apply backpressure to the client. */
export function channelLink(channel: WebSocketChannel, timers: Timers): StreamLink {
  let open = true;
  const link: StreamLink = {
    onMessage: () => {},
    onClose: () => {},
    async send(message) {
      while (open && channel.bufferedBytes > limits.maxSessionBufferedBytes) await timers.sleep(10);
      if (open) channel.send(message);
    },
    close: (code, reason) => Promise.resolve(channel.close(code, reason)),
  };
  channel.onMessage = (data) => void link.onMessage(typeof data === "string" ? utf8(data) : data);
  channel.onClose = () => {
    open = false;
    link.onClose();
  };
  return link;
}

/** The properties in which the WebSocket sub-protocols differ. */
export interface ChannelProtocol {
  readonly name: string;
  readonly base64: boolean;
  /** Whether the final status is plain text and omitted on success, as before v4. */
  readonly textStatus: boolean;
}

/** The WebSocket protocols, newest first. "" is the default. @see kubernetes pkg/kubelet/cri/streaming/remotecommand */
export const channelProtocols: readonly ChannelProtocol[] = [
  { name: "v5.channel.k8s.io", base64: false, textStatus: false },
  { name: "v4.channel.k8s.io", base64: false, textStatus: false },
  { name: "v4.base64.channel.k8s.io", base64: true, textStatus: false },
  { name: "channel.k8s.io", base64: false, textStatus: true },
  { name: "base64.channel.k8s.io", base64: true, textStatus: true },
  { name: "", base64: false, textStatus: true },
];

/** Creates a link over a pull-based WebSocket. Reading starts in a microtask, so the caller can set handlers first. */
export function webSocketLink(socket: ServerWebSocket, protocol: ChannelProtocol): StreamLink {
  const link: StreamLink = {
    onMessage: () => {},
    onClose: () => {},
    async send(message) {
      const outgoing = protocol.textStatus ? withTextStatus(message) : message;
      if (outgoing !== null) await socket.send(protocol.base64 ? toBase64(outgoing) : outgoing);
    },
    close: (code, reason) => socket.close(code, reason),
  };
  async function run(): Promise<void> {
    for (let message = await socket.read(); message !== null; message = await socket.read()) {
      const data = protocol.base64 && message.opcode === opcodes.text ? fromBase64(message.data) : message.data;
      if (data !== null && data.length > 0) await link.onMessage(data);
    }
    link.onClose();
  }
  queueMicrotask(() => void run());
  return link;
}

/** Converts a final Status message to the pre-v4 text form. Returns null for success, which is not sent. */
export function withTextStatus(message: Uint8Array): Uint8Array | null {
  if (message[0] !== channels.error || message.length === 1) return message;
  // This server produced the JSON, so it needs no validation.
  const status = JSON.parse(fromUtf8(message.subarray(1))) as { status?: string; message?: string };
  if (status.status === "Success") return null;
  return concatBytes([Uint8Array.of(channels.error), utf8(status.message ?? "")]);
}

function toBase64(message: Uint8Array): string {
  return `${message[0] ?? 0}${message.subarray(1).toBase64()}`;
}

/** Decodes a channel digit followed by base64 data. Returns null if it is invalid. */
function fromBase64(text: Uint8Array): Uint8Array | null {
  try {
    return concatBytes([Uint8Array.of((text[0] ?? 48) - 48), Uint8Array.fromBase64(fromUtf8(text.subarray(1)))]);
  } catch {
    return null;
  }
}
