import type { Address, FrameConnection, Frames, Listener, TlsIdentity } from "../platform/mod.ts";

export interface RouteConfig {
  /** Is used for `tcp:` addresses only. The mode of a unix socket protects it. */
  readonly tls?: TlsIdentity | undefined;
  /**
   * The unix sockets of this machine's members, by their published addresses. A member listens on both, and whoever
   * dials such an address uses the socket.
   */
  readonly localAddresses?: ReadonlyMap<Address, Address> | undefined;
  /** For the simulator, in which a unix socket leads to another host too. */
  readonly isAllRemote?: boolean;
}

/** How members and their clients reach a published address: by a unix socket on this machine, otherwise by TCP. */
export class Routes {
  readonly #frames: Frames;
  readonly #config: RouteConfig;

  constructor(frames: Frames, config: RouteConfig) {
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

  /** With TLS, an accepted connection has no `peer` only if it came through the unix socket. */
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
