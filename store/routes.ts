import type { Address, FrameConnection, FrameTransport, Listener, TlsIdentity } from "../platform/mod.ts";

export interface RouteConfig {
  /** Used only for `tcp:` addresses. Unix sockets are protected by their file mode. */
  readonly tls?: TlsIdentity | undefined;
  /** Maps local members' published addresses to Unix sockets. They listen on both; local dials use the socket. */
  readonly localAddresses?: ReadonlyMap<Address, Address> | undefined;
  /** Treats every address as remote. In the simulator, even Unix sockets connect different hosts. */
  readonly isAllRemote?: boolean;
}

/** Connects to published addresses: through a Unix socket for local members, and otherwise through TCP. */
export class MemberDialer {
  readonly #frames: FrameTransport;
  readonly #config: RouteConfig;

  constructor(frames: FrameTransport, config: RouteConfig) {
    this.#frames = frames;
    this.#config = config;
  }

  /** Whether a connection to `address` crosses a network, where it can fall silent without closing. */
  isRemote(address: Address): boolean {
    return this.#config.isAllRemote === true || isTcp(this.#resolve(address));
  }

  dial(address: Address, signal: AbortSignal): Promise<FrameConnection> {
    const target = this.#resolve(address);
    return this.#frames.dial(target, { signal, ...this.#tlsFor(target) });
  }

  /** Listens on `address` and its Unix socket. With TLS, only connections through the socket have no `peer`. */
  async listen(address: Address, accept: (connection: FrameConnection) => void): Promise<Pick<Listener, "close">> {
    const listeners: Listener[] = [];
    const close = async () => void await Promise.all(listeners.map((listener) => listener.close()));
    try {
      for (const each of new Set([address, this.#resolve(address)])) {
        const options = this.#tlsFor(each);
        const acceptNamed = (connection: FrameConnection) =>
          options.tls !== undefined && connection.peer === null ? connection.close() : accept(connection);
        listeners.push(await this.#frames.listen(each, options, acceptNamed));
      }
    } catch (error) {
      await close();
      throw error;
    }
    return { close };
  }

  #resolve(address: Address): Address {
    return this.#config.localAddresses?.get(address) ?? address;
  }

  #tlsFor(address: Address): { tls?: TlsIdentity } {
    const { tls } = this.#config;
    return tls !== undefined && isTcp(address) ? { tls } : {};
  }
}

export function isTcp(address: Address): boolean {
  return address.startsWith("tcp:");
}
