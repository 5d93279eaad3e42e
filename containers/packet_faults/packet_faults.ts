/** Keeps a cluster's table of packet faults and its delay relay in line with the faults that are wanted. */
import { errorMessage } from "../../base/errors.ts";
import { type Launcher, LaunchError } from "../launch/types.ts";
import { parseRange } from "../network/addresses.ts";
import { type ClusterNetworkConfig, nftablesCall, nftTableNames } from "../network/cluster_network.ts";
import type { QueueDelay } from "./delay_line.ts";
import { delayQueuesMax } from "./limits.ts";
import { enqueue, type QueueStatement, queueStatements } from "./queue_messages.ts";
import type { DelayRelay } from "./relay.ts";
import { type PacketExemptions, packetFaultMessage, type PacketLoss, type PacketPath } from "./packet_rules.ts";
import { deleteTableMessage } from "../network/rules.ts";

export interface PacketDelay extends PacketPath, Omit<QueueDelay, "queue"> {}

interface PacketFaultDeps {
  readonly launcher: Pick<Launcher, "changeNetwork">;
  readonly relay: Pick<DelayRelay, "serve" | "stop">;
}

/** Without a fault there is no table and no process. Calls must not overlap. */
export class PacketFaults {
  readonly #table: string;
  /** The clusters of a network namespace share the queue numbers, so each has those of its address block. */
  readonly #firstQueue: number;
  readonly #exemptions: PacketExemptions;
  readonly #deps: PacketFaultDeps;
  #lossCount = 0;
  /** The queues that the rules use, by their delay. */
  #queues = new Map<string, QueueDelay>();
  #statements: readonly QueueStatement[] = queueStatements;

  constructor(
    config: Pick<ClusterNetworkConfig, "clusterCidr" | "relay">,
    exemptions: Omit<PacketExemptions, "relay">,
    deps: PacketFaultDeps,
  ) {
    const range = parseRange(config.clusterCidr);
    this.#table = nftTableNames(range).faults;
    this.#firstQueue = (range.address[1] ?? 0) * 2 * delayQueuesMax;
    this.#exemptions = { ...exemptions, relay: config.relay };
    this.#deps = deps;
  }

  /** Replaces the faults. @throws Error, after which the earlier faults still apply */
  async set(losses: readonly PacketLoss[], delays: readonly PacketDelay[]): Promise<void> {
    if (delays.length > 0) {
      await this.#setWithDelays(losses, delays).catch(async (error) => {
        if (this.#queues.size === 0) await this.#deps.relay.stop();
        throw new Error(`Cannot delay the pods' packets: ${errorMessage(error)}`, { cause: error });
      });
      return;
    }
    // The relay is drained after its rules have gone, and before the table does, whose end would drop its packets.
    if (losses.length + this.#queues.size > 0) await this.#write(losses, []);
    this.#queues = new Map();
    await this.#deps.relay.stop();
    if (losses.length > 0) return;
    await this.#deps.launcher.changeNetwork([
      nftablesCall(`remove table ${this.#table}`, deleteTableMessage(this.#table)),
    ]);
    this.#lossCount = 0;
  }

  async #setWithDelays(losses: readonly PacketLoss[], delays: readonly PacketDelay[]): Promise<void> {
    const queues = new Map<string, QueueDelay>();
    const paths = delays.map(({ from, to, delayMs, jitterMs }, index) => {
      // A queue keeps its packets in order, so paths share one only if no jitter would hold up the others' packets.
      const key = jitterMs === 0 ? `${delayMs}` : `${delayMs} ${jitterMs} ${index}`;
      const newQueue = () => this.#queues.get(key) ?? { queue: this.#freeQueue(queues), delayMs, jitterMs };
      return { from, to, queue: queues.getOrInsertComputed(key, newQueue).queue };
    });
    if (queues.size > delayQueuesMax) throw tooManyDelays();
    await this.#deps.relay.serve([...queues.values()]);
    for (const statement of this.#statements) {
      try {
        await this.#write(losses, paths.map(({ queue, ...path }) => ({ ...path, action: enqueue(queue, statement) })));
        this.#statements = [statement];
        this.#queues = queues;
        return;
      } catch (error) {
        if (!(error instanceof LaunchError && error.code === "ENOENT")) throw error;
      }
    }
    throw new Error("The kernel has neither the module nft_queue nor xt_NFQUEUE");
  }

  /** Returns a number that neither the present rules nor the next ones use. */
  #freeQueue(next: ReadonlyMap<string, QueueDelay>): number {
    const used = new Set([...this.#queues.values(), ...next.values()].map(({ queue }) => queue));
    if (used.size >= 2 * delayQueuesMax) throw tooManyDelays();
    let queue = this.#firstQueue;
    while (used.has(queue)) queue++;
    return queue;
  }

  async #write(losses: readonly PacketLoss[], delays: Parameters<typeof packetFaultMessage>[1]["delays"]) {
    const isHealing = losses.length < this.#lossCount;
    const message = packetFaultMessage(this.#table, { losses, delays, isHealing }, this.#exemptions);
    await this.#deps.launcher.changeNetwork([nftablesCall(`write table ${this.#table}`, message)]);
    this.#lossCount = losses.length;
  }
}

function tooManyDelays(): Error {
  return new Error(`At most ${delayQueuesMax} different delays can apply at once; with jitter, each direction is one`);
}
