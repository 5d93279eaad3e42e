import { csiMetadataKeys } from "../../api/csi.ts";
import type { CSIDriver } from "../../api/gen/types.ts";
import { localProvisioner } from "../../api/volume_binding.ts";
import type { Informer } from "../../client/mod.ts";
import { controllerCapability, type Csi, type CsiConnection, pluginCapability } from "../../platform/csi/mod.ts";

export type ConnectCsi = (socket: string, onLost: () => void) => CsiConnection;

export interface Driver extends Csi {
  readonly can: (ability: keyof typeof controllerCapability) => boolean;
  readonly hasTopology: boolean;
}

/** The drivers that this process calls: the local one and those whose CSIDriver names a socket. Others use sidecars. */
export class Drivers {
  readonly #objects: Informer<CSIDriver>;
  readonly #local: CsiConnection | undefined;
  readonly #connect: ConnectCsi | undefined;
  readonly #opened = new Map<string, { readonly connection: CsiConnection; readonly driver: Promise<Driver> }>();

  constructor(objects: Informer<CSIDriver>, local: CsiConnection | undefined, connect: ConnectCsi | undefined) {
    this.#objects = objects;
    this.#local = local;
    this.#connect = connect;
    const forget = ({ metadata }: Readonly<CSIDriver>) => this.#forget(metadata?.name ?? "");
    objects.subscribe({ updated: (old, next) => socketOf(old) !== socketOf(next) && forget(old), deleted: forget });
  }

  serves(name: string | undefined): boolean {
    if (name === localProvisioner) return this.#local !== undefined;
    return this.#connect !== undefined && socketOf(this.#objects.get(name ?? "")) !== undefined;
  }

  /** @throws Error with a user-facing message */
  async open(name: string): Promise<Driver> {
    const known = this.#opened.get(name);
    if (known !== undefined) return await known.driver;
    // Drop the driver on disconnect, because a different version or program may listen on the socket next.
    const forget = () => void (this.#opened.get(name)?.connection === connection && this.#forget(name));
    const socket = socketOf(this.#objects.get(name)) ?? "";
    const connection: CsiConnection | undefined = name === localProvisioner
      ? this.#local
      : socket.startsWith("/")
      ? this.#connect?.(socket, forget)
      : undefined;
    if (connection === undefined) {
      throw new Error(`${csiMetadataKeys.controllerSocket} of CSIDriver ${name} must be an absolute path`);
    }
    const driver = identify(name, connection);
    this.#opened.set(name, { connection, driver });
    driver.catch(forget);
    return await driver;
  }

  /** Closes all connections, which aborts in-flight calls. */
  close(): void {
    for (const name of [...this.#opened.keys()]) this.#forget(name);
  }

  #forget(name: string): void {
    const known = this.#opened.get(name);
    this.#opened.delete(name);
    known?.connection.close();
  }
}

function socketOf(driver: Readonly<CSIDriver> | undefined): string | undefined {
  return driver?.metadata?.annotations?.[csiMetadataKeys.controllerSocket]?.replace(/^unix:\/\//, "");
}

/** Verifies the driver's name and reads its capabilities, before any secret is sent to it. */
async function identify(name: string, { call }: Csi): Promise<Driver> {
  const info = await call("GetPluginInfo", {});
  if (info.name !== name) throw new Error(`the driver at the socket of CSIDriver ${name} is called "${info.name}"`);
  const plugin = await call("GetPluginCapabilities", {});
  const { capabilities } = await call("ControllerGetCapabilities", {});
  return {
    call,
    can: (ability) => capabilities.some(({ service }) => service?.type === controllerCapability[ability]),
    hasTopology: plugin.capabilities.some(({ service }) => service?.type === pluginCapability.topology),
  };
}
