/**
 * Relays long-running responses over WebSockets, because watches would exhaust the browser's six HTTP/1.1 connections
 * per server. Binary messages carry the API's bytes; a text message is a final error Status.
 */
import { ApiError, errorFromBody, serviceUnavailable } from "../../api/status.ts";
import { utf8 } from "../../base/bytes.ts";
import { errorMessage } from "../../base/errors.ts";
import { chunksOf } from "../../client/wire.ts";
import type { Timers, WebSocketChannel } from "../../platform/mod.ts";
import * as limits from "./limits.ts";
import type { Session } from "./sessions.ts";

export function relayBody(
  browser: WebSocketChannel,
  session: Session,
  { path, accept }: { readonly path: string; readonly accept: string },
  timers: Timers,
): Promise<void> {
  return whileOpen(browser, session, async (signal) => {
    const response = await session.upstream.fetch(path, {
      headers: { accept, prefer: `gather=${limits.batchWindowMs}` },
      signal,
    });
    if (!response.ok) throw errorFromBody(response.status, await response.json().catch(() => null));
    for await (const chunk of chunksOf(response.body)) {
      browser.send(chunk);
      while (browser.bufferedBytes > limits.backlogBytes) await timers.sleep(limits.backlogPollMs, signal);
    }
  });
}

/** Relays `pods/exec` in both directions. An empty message signals to the browser that it may start sending. */
export function relayExec(
  browser: WebSocketChannel,
  session: Session,
  { path, first }: { readonly path: string; readonly first: string | null },
): Promise<void> {
  return whileOpen(browser, session, async (signal) => {
    const pod = await session.upstream.exec(path);
    // Send the terminal size from here, because the kubelet may time out before a busy browser sends it.
    if (first !== null) pod.send(utf8(first));
    await new Promise<void>((resolve, reject) => {
      const passTo = (to: WebSocketChannel) => (data: Uint8Array | string) => {
        if (to.bufferedBytes > limits.terminalBacklogBytesMax) reject(new Error("The terminal fell too far behind"));
        else if (typeof data !== "string") to.send(data);
      };
      pod.onMessage = passTo(browser);
      browser.onMessage = passTo(pod);
      pod.onClose = () => resolve();
      signal.addEventListener("abort", () => resolve());
      if (signal.aborted) resolve();
      browser.send(new Uint8Array());
    }).finally(() => pod.close());
  });
}

/** Runs `relay` until it finishes, the browser disconnects or the session ends. Never rejects. */
async function whileOpen(
  browser: WebSocketChannel,
  { sockets }: Session,
  relay: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const disconnect = new AbortController();
  const end = () => disconnect.abort();
  browser.onClose = end;
  sockets.add(end);
  try {
    await relay(disconnect.signal);
  } catch (error) {
    browser.send(JSON.stringify(asApiError(error).status));
  } finally {
    sockets.delete(end);
    browser.close();
  }
}

export function asApiError(error: unknown): ApiError {
  return error instanceof ApiError ? error : serviceUnavailable(errorMessage(error));
}
