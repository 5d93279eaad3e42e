import { isAlreadyExists } from "../../client/mod.ts";
import { Mutex } from "../../platform/async/mod.ts";
import { applySpec, waitForComponents } from "../operations/control/mod.ts";
import {
  awaitPodCidr,
  joinedMachineSpec,
  makeNode,
  objectsForJoining,
  sharedSpec,
  workerNumberOf,
} from "../operations/machines/mod.ts";
import { applySpecChange, type ReconfigureContext, replaceComponents } from "../operations/reshape/mod.ts";
import { callTimeoutMs } from "./limits.ts";
import type { SimMachineSet } from "./fleet.ts";

/** The prefix of the machines' addresses, which only identify them and are never dialed. */
const machinePrefix = "192.168.0";

/** The commands that change the machines of a simulated cluster. They load the live ones, which no browser can. */
export class MachineSetChanges {
  readonly #fleet: SimMachineSet;
  /** The counterpart of a live cluster's reshape lock. */
  readonly #reshapeMutex = new Mutex();

  constructor(fleet: SimMachineSet) {
    this.#fleet = fleet;
  }

  /** Runs one of the live cluster's changes, such as `scaleWorkers`. */
  reshape(change: (reshaping: ReconfigureContext) => Promise<void>, machine = this.#fleet.first): Promise<void> {
    return this.#reshapeMutex.run(async () => {
      const { control } = machine;
      await applySpec(control, callTimeoutMs);
      const client = machine.client(machine.spec.joined?.node ?? "admin");
      const logLine = (line: string) => control.platform.log.info(line);
      await change({ ...control, spec: machine.spec, client, waitMs: callTimeoutMs, report: logLine });
      // Simulated joined machines have no balancer, so they need the current control-plane count.
      for (const each of this.#fleet.joined) {
        each.spec = { ...each.spec, controlPlanes: this.#fleet.first.spec.controlPlanes };
      }
    });
  }

  /** Upgrades one machine after the other, the control planes first. */
  async upgrade(): Promise<void> {
    for (const machine of [this.#fleet.first, ...this.#fleet.joined]) {
      await this.reshape((reshaping) => replaceComponents(reshaping, machine.handOver(), true), machine);
    }
  }

  /** Simulates `join` after it has its certificate: registers a Node, gets a pod range, and starts components. */
  join(node: string): Promise<void> {
    return this.reshape(async (reshaping) => {
      const { platform } = this.#fleet.admin;
      if (node === "admin" || this.#fleet.machines.some(({ name }) => name === node)) {
        throw new RangeError(`The name "${node}" is taken`);
      }
      const listen = `${machinePrefix}.1`;
      await applySpecChange(reshaping, { listen });
      for (const [info, object] of objectsForJoining("", sharedSpec(reshaping.spec))) {
        await reshaping.client.create(info, object).catch((error) => isAlreadyExists(error) || Promise.reject(error));
      }
      const client = this.#fleet.first.client(node);
      await makeNode(client, { name: node, address: `${machinePrefix}.${this.#fleet.joined.length + 2}` }, platform);
      const number = workerNumberOf(await awaitPodCidr(client, node, platform));
      const { name, port } = reshaping.spec;
      const joined = { node, number, server: `${listen}:${port}` };
      const machine = this.#fleet.addMachine(
        joinedMachineSpec(sharedSpec(reshaping.spec), { name, port, joined }),
      );
      machine.startAll();
      await waitForComponents(machine.control, machine.pool.statuses().map(({ name }) => name), callTimeoutMs);
    });
  }
}
