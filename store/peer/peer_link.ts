import { errorMessage } from "../../base/errors.ts";
import type { Address, FrameConnection } from "../../platform/mod.ts";
import type { MemberDialer } from "../routes.ts";
import type { Hello } from "./admission.ts";
import { decodePeerFrame, encodePeerFrame, type PeerFrame, protocolVersions } from "./codec.ts";
import { Keepalive } from "./keepalive.ts";
import { dialMs, keepaliveTimeoutMs, maxPeerBufferedBytes, redialTicksMax, redialTicksMin } from "./limits.ts";

export interface PeerLinkOptions {
  readonly routes: MemberDialer;
  readonly address: Address;
  readonly tickMs: number;
  readonly hello: Hello;
  readonly sentBytes?: { add(bytes: number): void } | undefined;
  readonly onOpened: () => void;
  /** Called when the connection ends. `isSilent` means that it timed out, so the peer may still be running. */
  readonly onLost: (isSilent: boolean) => void;
  readonly onRefused: (frame: PeerFrame) => void;
  readonly onUnreachable: (reason: string) => void;
  readonly onWelcome: () => void;
}

/** The outgoing connection to one peer. The peer sends its messages on a connection that it dials itself. */
export class PeerLink {
  readonly #options: PeerLinkOptions;
  #address: Address;
  #connection: FrameConnection | null = null;
  #dialing: AbortController | null = null;
  /** Ticks since the current dial or connection began. */
  #ageTicks = 0;
  /** Null for a Unix socket, where the kernel reports a disconnect. */
  #keepalive: Keepalive | null = null;
  /** The negotiated protocol version. It is null before the welcome, and for a version 4 peer. */
  #version: number | null = null;
  #waitTicks = 0;
  #backoffTicks = redialTicksMin;
  #closed = false;

  constructor(options: PeerLinkOptions) {
    this.#options = options;
    this.#address = options.address;
  }

  get connected(): boolean {
    return this.#connection !== null;
  }

  get version(): number {
    return this.#version ?? protocolVersions.oldest;
  }

  get #isWelcome(): boolean {
    return this.#version !== null;
  }

  get isRemote(): boolean {
    return this.#options.routes.isRemote(this.#address);
  }

  /** Sends a frame. Returns false if it was dropped because the link is down or congested. */
  send(frame: PeerFrame): boolean {
    return this.canSend && this.sendEncoded(encodePeerFrame(frame));
  }

  get canSend(): boolean {
    return this.#connection !== null && this.#connection.bufferedBytes <= maxPeerBufferedBytes;
  }

  /** Like {@linkcode send}, for an encoded frame that can be shared between peers. */
  sendEncoded(frame: Uint8Array): boolean {
    if (!this.canSend) return false;
    this.#options.sentBytes?.add(frame.length);
    this.#connection?.send(frame);
    return true;
  }

  /** Redials without back-off, because the peer has just connected to us. `address` is its authenticated address. */
  hurry(address = this.#address): void {
    this.#address = address;
    this.#backoffTicks = redialTicksMin;
    this.#waitTicks = 0;
    this.#dial();
  }

  /** Called for frames on the peer's own connection, which are a version 4 peer's only sign of life. */
  heardOtherwise(): void {
    if (!this.#isWelcome) this.#keepalive?.heard();
  }

  tick(): void {
    const { tickMs, onUnreachable } = this.#options;
    this.#ageTicks++;
    if (this.#waitTicks > 0) this.#waitTicks--;
    if (this.#dialing !== null && this.isRemote && this.#ageTicks * tickMs >= dialMs) {
      this.#dialing.abort();
      this.#dialing = null;
      onUnreachable(`no connection to ${this.#address} within ${dialMs} ms`);
    }
    if (this.#keepalive?.tick(tickMs) && this.#isWelcome) this.send({ kind: "keepalive" });
    if (this.#keepalive?.expired) {
      if (this.#isWelcome) onUnreachable(`${this.#address} has been silent for ${keepaliveTimeoutMs} ms`);
      this.#drop(true);
    }
    this.#dial();
  }

  close(): void {
    this.#closed = true;
    this.#dialing?.abort();
    this.#connection?.close();
    this.#connection = null;
  }

  #dial(): void {
    if (this.#closed || this.#connection !== null || this.#dialing !== null || this.#waitTicks > 0) return;
    const dialing = new AbortController();
    this.#dialing = dialing;
    this.#ageTicks = 0;
    this.#options.routes.dial(this.#address, dialing.signal).then(
      (connection) => dialing.signal.aborted ? connection.close() : this.#opened(connection),
      (error) => {
        if (dialing.signal.aborted) return;
        this.#dialing = null;
        this.#backOff();
        if (this.isRemote) this.#options.onUnreachable(errorMessage(error));
      },
    );
  }

  #backOff(): void {
    this.#waitTicks = this.#backoffTicks;
    this.#backoffTicks = Math.min(redialTicksMax, this.#backoffTicks * 2);
  }

  #opened(connection: FrameConnection): void {
    const { hello } = this.#options;
    this.#dialing = null;
    this.#connection = connection;
    this.#ageTicks = 0;
    this.#version = null;
    this.#keepalive = this.isRemote ? new Keepalive() : null;
    connection.onFrame = (bytes) => {
      if (this.#connection === connection) this.#receive(decodePeerFrame(bytes, { from: hello.to, to: hello.from }));
    };
    connection.onClose = () => {
      if (this.#connection === connection) this.#drop(false);
    };
    connection.send(encodePeerFrame(hello));
    connection.send(encodePeerFrame({ kind: "offer", version: protocolVersions.newest }));
    this.#options.onOpened();
  }

  #receive(frame: PeerFrame | null): void {
    this.#keepalive?.heard();
    if (frame?.kind === "keepalive") return;
    if (frame?.kind === "welcome") {
      this.#version = frame.version;
      return this.#options.onWelcome();
    }
    if (frame !== null) this.#options.onRefused(frame);
    this.#connection?.close();
  }

  #drop(isSilent: boolean): void {
    const connection = this.#connection;
    this.#connection = null;
    this.#keepalive = null;
    connection?.close();
    // A connection that was refused, by TLS or by the peer, counts as a failed dial.
    if (this.#isWelcome || this.#ageTicks >= redialTicksMax) this.#backoffTicks = redialTicksMin;
    this.#backOff();
    this.#options.onLost(isSilent);
  }
}
