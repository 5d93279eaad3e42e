import { ApiError, isNotFound, type RestClient, TransportError } from "../../client/mod.ts";
import type { SimulationDriver } from "./driver.ts";
import { type Duration, toMilliseconds } from "./duration.ts";
import type { SimMachineSet } from "./fleet.ts";
import { callTimeoutMs, pollIntervalMs, startTimeoutMs } from "./limits.ts";
import { parseTarget } from "./readiness.ts";

/** Starts a simulated cluster, waits for conditions in it, and powers it off at disposal. */
export class SimLifecycle implements Disposable {
  readonly #driver: SimulationDriver;
  readonly #fleet: SimMachineSet;
  readonly #client: RestClient;

  constructor(driver: SimulationDriver, fleet: SimMachineSet, client: RestClient) {
    this.#driver = driver;
    this.#fleet = fleet;
    this.#client = client;
  }

  async start(): Promise<void> {
    await this.#driver.drive(async () => this.#fleet.first.startAll(), callTimeoutMs, "start");
    await this.until(() => this.#fleet.ready, { within: startTimeoutMs });
    const workers = this.#fleet.machines.filter(({ kind }) => kind === "worker");
    await Promise.all(workers.map(({ name }) => this.ready(`node/${name.split("/").at(-1)}`)));
  }

  async ready(target: string, options: Within = {}): Promise<void> {
    const { info, name, namespace, isReady } = parseTarget(target);
    const checkReady = async () => isReady(await this.#client.get(info, name, namespace));
    await this.#pollUntil(`${target} is ready`, checkReady, options);
  }

  async until(check: () => boolean | Promise<boolean>, options: Within = {}): Promise<void> {
    await this.#pollUntil("the condition holds", check, options);
  }

  /** Polls `check`, which may use the simulation's client, because concurrent calls share one running simulation. */
  async #pollUntil(what: string, check: () => boolean | Promise<boolean>, options: Within): Promise<void> {
    const { timers } = this.#fleet.admin.platform;
    const look = async () => {
      while (!await holds(check)) await timers.sleep(pollIntervalMs);
    };
    await this.#driver.drive(look, toMilliseconds(options.within ?? callTimeoutMs), what);
  }

  [Symbol.dispose](): void {
    this.#fleet.end();
    if (this.#fleet.admin.running) this.#fleet.admin.crash();
  }
}

export interface Within {
  /** The timeout in virtual time. Defaults to 60 s. */
  readonly within?: Duration;
}

async function holds(check: () => boolean | Promise<boolean>): Promise<boolean> {
  try {
    return await check();
  } catch (error) {
    if (isNotFound(error) || error instanceof ApiError || error instanceof TransportError) return false;
    throw error;
  }
}
