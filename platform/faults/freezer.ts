import type { ByteConnection, HttpClient, Network, Platform, Streams, Timers } from "../mod.ts";
import { must } from "../../base/assert.ts";
import { createSleep } from "../sleep.ts";
import { faultyHttpClient } from "./http.ts";
import { type Link, LinkFaults } from "./links.ts";
import { faultyByteConnection, faultyFrames, faultyStreams } from "./network.ts";

/** A connection that was accepted outside the platform. */
export interface FreezableConnection {
  stopReading(): void;
  startReading(): void;
  destroy(): void;
}

const cut = { cut: true, delayMs: 0, jitterMs: 0, lossRate: 0 };
const allCut = [{ from: "self", to: "peer", ...cut }, { from: "peer", to: "self", ...cut }];

/**
 * Does to one component of a process what SIGSTOP does to a whole process. While it is frozen, its timers do not fire,
 * its connections stay open and carry nothing, and datagrams for it are dropped.
 */
export class Freezer {
  /** All of the component's traffic crosses one link, which is cut while it is frozen. */
  readonly #links: LinkFaults;
  readonly #link: Link;
  readonly #connections = new Set<FreezableConnection>();
  readonly #clients = new Set<HttpClient>();
  #isClosed = false;

  constructor(deps: Pick<Platform, "clock" | "timers" | "random">) {
    this.#links = new LinkFaults({ self: "self", nameOf: () => "peer" }, deps);
    this.#link = must(this.#links.to(""), "every address has a name");
  }

  get isFrozen(): boolean {
    return this.#link.in.condition !== null;
  }

  freeze(): void {
    if (this.isFrozen) return;
    this.#links.set(allCut);
    for (const connection of this.#connections) connection.stopReading();
  }

  thaw(): void {
    if (!this.isFrozen) return;
    this.#links.set([]);
    for (const connection of this.#connections) connection.startReading();
  }

  /** Resolves when the component is not frozen. */
  thawed(): Promise<void> {
    return this.#link.in.pass();
  }

  /** Freezes this connection with the component. @returns a function to call when it has closed */
  track(connection: FreezableConnection): () => void {
    this.#connections.add(connection);
    if (this.isFrozen) connection.stopReading();
    return () => void this.#connections.delete(connection);
  }

  /** Ends the tracked connections without notice, as the death of a process does. */
  destroyConnections(): void {
    for (const connection of [...this.#connections]) connection.destroy();
  }

  /** Releases what a stopped component leaves to the exit of its process: its timers and its HTTP clients. */
  close(): void {
    this.#isClosed = true;
    this.thaw();
    for (const client of this.#clients) client.close();
    this.#clients.clear();
  }

  /** Returns the platform that the component must use. */
  wrap(platform: Platform): Platform {
    return { ...platform, timers: this.#wrapTimers(platform.timers), network: this.#wrapNetwork(platform.network) };
  }

  wrapStreams(streams: Streams): Streams {
    const wrap = (connection: ByteConnection) => faultyByteConnection(connection, this.#link);
    return {
      dial: faultyStreams(streams, this.#links).dial,
      listen: (address, options, accept) => streams.listen(address, options, (accepted) => accept(wrap(accepted))),
    };
  }

  #wrapTimers(timers: Timers): Timers {
    const schedule: Timers["schedule"] = (delayMs, fn) => {
      let isCancelled = false;
      const fire = (): void => {
        if (isCancelled || this.#isClosed) return;
        if (this.isFrozen) void this.thawed().then(fire);
        else fn();
      };
      const timer = timers.schedule(delayMs, fire);
      return {
        cancel() {
          isCancelled = true;
          timer.cancel();
        },
      };
    };
    return { schedule, sleep: createSleep(schedule) };
  }

  #wrapNetwork({ frames, streams, datagrams, http }: Network): Network {
    return {
      frames: faultyFrames(frames, this.#links),
      streams: this.wrapStreams(streams),
      datagrams: {
        bind: (address, receive) => datagrams.bind(address, (...received) => this.isFrozen || receive(...received)),
      },
      http: {
        serve: (options) =>
          http.serve({ ...options, handler: (...call) => this.thawed().then(() => options.handler(...call)) }),
        client: (options) => this.#wrapClient(http.client(options)),
      },
    };
  }

  #wrapClient(client: HttpClient): HttpClient {
    this.#clients.add(client);
    const close = () => {
      if (this.#clients.delete(client)) client.close();
    };
    return { ...faultyHttpClient(client, this.#links), close };
  }
}
