import { crc32c } from "../../base/crc32c.ts";
import { type Address, NetworkError, type PeerIdentity, type TlsIdentity } from "../mod.ts";
import { Arena } from "./arena.ts";
import { readSimCertificate } from "./identity.ts";
import type { Machine, ProcessLifetime } from "./life.ts";
import { type Links, nextResendMs, synResendMs } from "./links.ts";
import { Pipe, type PipeWorld } from "./pipe.ts";
import type { Scheduler, TaskHandle } from "./scheduler.ts";

export interface ServerTls extends TlsIdentity {
  readonly clientCertificates: "none" | "ask" | "require";
}

export interface ListenerRegistration {
  readonly life: ProcessLifetime;
  readonly kind: "frames" | "http" | "streams";
  readonly tls: ServerTls | null;
  readonly accept: (endpoint: Endpoint) => void;
}

export interface OpenOptions {
  readonly kind: ListenerRegistration["kind"];
  /** Null for a plaintext connection. */
  readonly tls: Partial<TlsIdentity> | null;
}

/** The segment that marks a graceful close. It is queued behind earlier data. */
const fin = Symbol("fin");

/** One end of a connection. Set the callbacks in the same tick in which you receive it. */
export class Endpoint {
  readonly life: ProcessLifetime;
  readonly peer: PeerIdentity | null;
  readonly remoteIp: string;
  onOpen: () => void = () => {};
  onMessage: (payload: unknown) => void = () => {};
  /** Called at most once, and not if this end closed or reset the connection. */
  onClose: (error?: NetworkError) => void = () => {};
  onDrained: () => void = () => {};
  readonly #early: { payload: unknown; bytes: number }[] = [];
  #out: Pipe | null = null;
  #in: Pipe | null = null;
  #closed = false;
  #pausedEarly = false;
  #unsubscribeFromExit: () => void;
  #scheduler: Scheduler;
  #other: Endpoint | null = null;
  #resetDelay: () => number | null = () => null;

  constructor(life: ProcessLifetime, scheduler: Scheduler, peer: PeerIdentity | null, remoteIp: string) {
    this.life = life;
    this.peer = peer;
    this.remoteIp = remoteIp;
    this.#scheduler = scheduler;
    this.#unsubscribeFromExit = life.onEnd((silent) => this.#ended(silent));
  }

  get closed(): boolean {
    return this.#closed;
  }

  get undeliveredBytes(): number {
    return this.#out?.undeliveredBytes ?? this.#early.reduce((sum, segment) => sum + segment.bytes, 0);
  }

  /** Connects this endpoint to its peer. `resetDelay` returns a reset's travel time, or null if it is lost. */
  join(other: Endpoint, out: Pipe, incoming: Pipe, resetDelay: () => number | null): void {
    this.#other = other;
    this.#out = out;
    this.#in = incoming;
    this.#resetDelay = resetDelay;
    incoming.onDeliver = (payload) => this.#deliver(payload);
    out.onDrained = () => {
      if (!this.#closed) this.onDrained();
    };
    out.onBroken = (reason) => this.#onBroken(reason);
    if (this.#pausedEarly) incoming.pause();
    for (const { payload, bytes } of this.#early.splice(0)) out.send(payload, bytes);
  }

  send(payload: unknown, bytes: number): void {
    if (this.#closed || !this.life.alive) return;
    if (this.#out === null) this.#early.push({ payload, bytes });
    else this.#out.send(payload, bytes);
  }

  pause(): void {
    if (this.#in === null) this.#pausedEarly = true;
    else this.#in.pause();
  }

  resume(): void {
    this.#pausedEarly = false;
    this.#in?.resume();
  }

  /** Closes gracefully, after the data already sent. */
  close(): void {
    if (this.#closed) return;
    this.send(fin, 0);
    if (this.#out === null) return this.reset();
    this.#release();
    this.#in?.close();
  }

  /** Aborts the connection. Data in flight is lost, and the peer sees an error. */
  reset(): void {
    if (this.#closed) return;
    this.#release();
    this.#out?.close();
    this.#in?.close();
    this.#resetOther("connection reset by peer");
  }

  fail(error: NetworkError): void {
    if (this.#closed) return;
    this.#release();
    this.onClose(error);
  }

  #release(): void {
    this.#closed = true;
    this.#early.length = 0;
    this.#unsubscribeFromExit();
  }

  #deliver(payload: unknown): void {
    if (this.#closed) return;
    if (payload !== fin) return this.onMessage(payload);
    this.#release();
    this.#out?.close();
    this.onClose();
  }

  #onBroken(reason: string): void {
    this.#in?.close();
    this.#resetOther(reason);
    // This end is already closed if the segment that hit the reset was its FIN.
    if (this.#closed) return;
    this.#release();
    this.life.schedule(0, "broken", () => this.onClose(new NetworkError(`Connection lost: ${reason}`)));
  }

  #resetOther(reason: string): void {
    const other = this.#other;
    const delayMs = this.#resetDelay();
    if (other === null || delayMs === null) return;
    this.#scheduler.schedule(delayMs, "reset", () => other.#receiveReset(reason));
  }

  #receiveReset(reason: string): void {
    if (this.#closed || !this.life.alive) return;
    this.#release();
    this.#out?.close();
    this.#in?.close();
    this.onClose(new NetworkError(`Connection lost: ${reason}`));
  }

  #ended(silent: boolean): void {
    this.#closed = true;
    this.#out?.close();
    if (!silent) this.#resetOther("the peer's process ended");
  }
}

export interface NetworkOptions {
  readonly scheduler: Scheduler;
  readonly links: Links;
  readonly dialTimeoutMs: number;
  readonly stallTimeoutMs: number;
}

/** Tracks all simulated listeners by address, and establishes connections to them. */
export class SimNetwork {
  readonly arena = new Arena();
  readonly #options: NetworkOptions;
  readonly #pipes: PipeWorld;
  readonly #listeners = new Map<Address, ListenerRegistration>();
  /** The machine that last listened at each address, which decides whether a dial is refused or times out. */
  readonly #owners = new Map<Address, Machine>();
  #nextPort = 30_000;

  constructor(options: NetworkOptions) {
    this.#options = options;
    const { scheduler, links, stallTimeoutMs } = options;
    this.#pipes = { scheduler, links, stallTimeoutMs };
  }

  /** Registers a listener and returns its address, with port 0 replaced by the assigned port. */
  listen(address: Address, registration: ListenerRegistration): { address: Address; close: () => void } {
    const at = address.replace(/^(tcp:.*):0$/, (_, host: string) => `${host}:${this.#nextPort++}`);
    const known = this.#listeners.get(at);
    if (known !== undefined && known.life.alive) {
      throw new NetworkError(`Address in use: ${at}`, { addressInUse: true });
    }
    this.#listeners.set(at, registration);
    this.#owners.set(at, registration.life.machine);
    const close = (): void => {
      if (this.#listeners.get(at) === registration) this.#listeners.delete(at);
    };
    registration.life.onEnd(close);
    return { address: at, close };
  }

  /** Adds `bytes` to the trace hash, so that runs that send different data have different hashes. */
  traceBytes(bytes: Uint8Array): void {
    this.#options.scheduler.trace.addNumber(crc32c(bytes));
  }

  /** Dials `address`. Data sent early is delivered right after the handshake. Failure is reported to `onClose`. */
  open(life: ProcessLifetime, address: Address, options: OpenOptions): Endpoint {
    const { scheduler, links, dialTimeoutMs } = this.#options;
    const owner = this.#owners.get(address) ?? null;
    const endpoint = new Endpoint(life, scheduler, null, owner?.ip ?? "");
    const from = life.machine.name;
    const to = owner?.name ?? from;
    const timeout = life.schedule(dialTimeoutMs, "dial timeout", () => {
      endpoint.fail(new NetworkError(`Cannot dial ${address}: timed out`, { notSent: true }));
    });
    const clogMs = Math.max(links.cloggedUntil(from, to), owner?.stalledUntilMs ?? 0) - scheduler.nowMs;
    const sendSyn = (delayMs: number, lostMs: number): void =>
      void scheduler.schedule(delayMs, "dial", () => {
        if (endpoint.closed || !life.alive) return;
        const isOff = owner !== null && owner.life === null && !owner.answering;
        if (!isOff && !links.blocked(from, to) && !links.blocked(to, from)) {
          return this.#arrive(endpoint, address, options, timeout);
        }
        const waitMs = nextResendMs(lostMs, synResendMs);
        sendSyn(waitMs, lostMs + waitMs);
      });
    sendSyn(Math.max(links.delay(from, to), clogMs), 0);
    return endpoint;
  }

  #arrive(endpoint: Endpoint, address: Address, options: OpenOptions, timeout: TaskHandle): void {
    const { scheduler, links } = this.#options;
    const target = this.#listeners.get(address);
    const sendReply = (run: () => void): void => {
      const from = target?.life.machine.name ?? this.#owners.get(address)?.name ?? endpoint.life.machine.name;
      const to = endpoint.life.machine.name;
      scheduler.schedule(links.delay(from, to), "dial answer", () => {
        timeout.cancel();
        if (endpoint.life.alive) run();
      });
    };
    const refuse = (why: string): void =>
      sendReply(() => endpoint.fail(new NetworkError(`Cannot dial ${address}: ${why}`, { notSent: true })));
    if (target === undefined || !target.life.alive) return refuse("connection refused");
    if (target.kind !== options.kind) return refuse(`it speaks ${target.kind}, not ${options.kind}`);
    const verdict = handshake(target.tls, options.tls);
    if ("refusal" in verdict) return refuse(verdict.refusal);
    this.#connect(endpoint, target, verdict.peer);
    sendReply(() => {
      if (!endpoint.closed) endpoint.onOpen();
    });
  }

  #connect(dialler: Endpoint, target: ListenerRegistration, peer: PeerIdentity | null): void {
    const { scheduler, links } = this.#options;
    const accepted = new Endpoint(target.life, scheduler, peer, dialler.life.machine.ip);
    const there = new Pipe(this.#pipes, dialler.life, target.life);
    const back = new Pipe(this.#pipes, target.life, dialler.life);
    function resetDelay(from: ProcessLifetime, to: ProcessLifetime): () => number | null {
      const a = from.machine.name;
      const b = to.machine.name;
      return () => links.blocked(a, b) ? null : links.delay(a, b);
    }
    accepted.join(dialler, back, there, resetDelay(target.life, dialler.life));
    target.accept(accepted);
    dialler.join(accepted, there, back, resetDelay(dialler.life, target.life));
  }
}

/** Simulates a TLS handshake, in which both sides verify certificates by comparing CA names. */
function handshake(
  server: ServerTls | null,
  client: Partial<TlsIdentity> | null,
): { peer: PeerIdentity | null } | { refusal: string } {
  if (server === null) return client === null ? { peer: null } : { refusal: "the server speaks no TLS" };
  if (client === null) return { refusal: "the server speaks TLS only" };
  const certificate = readSimCertificate(server.cert);
  if (certificate === null) return { refusal: "the server's certificate is not of the simulated world" };
  if (certificate.ca !== client.ca) return { refusal: "the server's certificate is signed by an unknown authority" };
  const clientCertificate = client.cert === undefined ? null : readSimCertificate(client.cert);
  const peer = server.clientCertificates !== "none" && clientCertificate?.ca === server.ca
    ? clientCertificate.peer
    : null;
  if (server.clientCertificates === "require" && peer === null) return { refusal: "a client certificate is required" };
  return { peer };
}
