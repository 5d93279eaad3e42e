/** The ports on which modelled programs listen. The containers of a pod share an address, and so their ports. */
import type { Pod } from "../../../api/gen/types.ts";
import type { Prng } from "../../../base/prng.ts";
import { sentenceOf } from "./not_modelled.ts";
import type { HttpRequest, HttpResult, NetworkFailure } from "./types.ts";

/** A result, with the time after which its client gets it. */
export type Timed<T> = T & { readonly latencyMs?: number };

export interface Client {
  readonly ip: string;
  /** The terminal has no pod. */
  readonly pod?: Readonly<Pod>;
  /** Returns the text of /etc/hosts. */
  hosts?(): string;
}

export interface Call {
  readonly from: string;
  /** The page's own steady traffic is not logged, because it would bury the reader's requests. */
  readonly isLogged: boolean;
  readonly random: Prng;
  /** The number of servers that the request has reached, including this one. */
  readonly depth: number;
}

export interface Server {
  /** Whether it listens only on 127.0.0.1. */
  readonly isLocal?: boolean;
  /** Whether it listens only on the pod's address. */
  readonly refusesLoopback?: boolean;
  http(request: HttpRequest, call: Call): Timed<HttpResult>;
}

/** A running container, as the network sees it. */
export interface SocketOwner {
  readonly ip: string;
  readonly node: string;
  readonly servers: ReadonlyMap<number, Server>;
  /** The ports stay closed during the pod's `start-time`. */
  readonly isStarting: boolean;
  /** Whether it may listen on any port, because its program is not modelled. */
  readonly isUnknown: boolean;
}

const messages = {
  unknownHost: "no such host",
  refused: "connection refused",
  timeout: "i/o timeout",
  unreachable: "no route to host",
  emptyReply: "EOF",
} as const;

/** @param what is the noun phrase for `notModelled` */
export function failure(kind: NetworkFailure["failure"], latencyMs = 0, what = ""): Timed<NetworkFailure> {
  return { failure: kind, message: kind === "notModelled" ? sentenceOf(what) : messages[kind], what, latencyMs };
}

export class Sockets {
  /** Owners call this before their ports change, so that the requests that are due meet the old state. */
  readonly willChange: () => void;
  readonly #owners = new Map<string, readonly SocketOwner[]>();

  constructor(willChange: () => void) {
    this.willChange = willChange;
  }

  add(owner: SocketOwner): void {
    this.willChange();
    this.#owners.set(owner.ip, [...this.#at(owner.ip), owner]);
  }

  delete(owner: SocketOwner): void {
    this.willChange();
    this.#owners.set(owner.ip, this.#at(owner.ip).filter((each) => each !== owner));
  }

  nodeOf(ip: string): string | undefined {
    return this.#at(ip)[0]?.node;
  }

  isBound(ip: string, port: number): boolean {
    return this.#at(ip).some(({ servers }) => servers.has(port));
  }

  find(ip: string, port: number, isLocal = false): Server | NetworkFailure {
    const owners = this.#at(ip);
    const owner = owners.find(({ servers }) => servers.has(port));
    const server = owner?.servers.get(port);
    if (server !== undefined) {
      return owner?.isStarting || (isLocal ? server.refusesLoopback : server.isLocal) ? failure("refused") : server;
    }
    return owners.some(({ isUnknown }) => isUnknown)
      ? failure("notModelled", 0, `the program in the pod at ${ip}`)
      : failure("refused");
  }

  #at(ip: string): readonly SocketOwner[] {
    return this.#owners.get(ip) ?? [];
  }
}
