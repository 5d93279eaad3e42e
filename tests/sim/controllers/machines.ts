import { uninitializedTaint } from "../../../api/cloud.ts";
import type { Node } from "../../../api/gen/types.ts";
import { leases, nodes, type ResourceInfo } from "../../../api/resources.ts";
import { formatMicroTime, formatTime } from "../../../api/time.ts";
import type { RestClient } from "../../../client/mod.ts";
import type { CloudProvider, Instance } from "../../../controllers/cloud/mod.ts";
import { isNodeReady } from "../../../controllers/core/node_lifecycle.ts";
import type { Random } from "../../../platform/mod.ts";
import type { FaultDeps } from "./faults.ts";
import type { Truth } from "./truth.ts";

const heartbeatMs = 5_000;
const possible: readonly Instance[] = [1, 2, 3, 4, 5, 6].map((n) => ({
  name: `m${n}`,
  providerId: `sim://m${n}`,
  type: "small",
  region: "r",
  zone: `z${n % 2}`,
}));

/** How the kubelets reach the cluster. */
interface Cluster {
  readonly client: RestClient;
  readonly truth: Truth;
  make(info: ResourceInfo, name: string, object?: object): Promise<unknown>;
}

/** A cloud of two to five machines with one CPU each, and their kubelets. */
export class Machines {
  /** When each last renewed its Lease; undefined before it has registered. */
  readonly running = new Map<string, number | undefined>();
  /** They exist, and say nothing. */
  readonly cutOff = new Set<string>();
  beforeRemoval: (name: string) => void = () => {};

  answers(name: string): boolean {
    return this.running.has(name) && !this.cutOff.has(name);
  }

  /** A call may fail after any part of its work. */
  provider({ strikes, life }: Pick<FaultDeps, "strikes" | "life">): CloudProvider {
    const exists = ({ name }: Instance) => this.running.has(name);
    const each = (work: (name: string) => void) => async (names: readonly string[]) => {
      for (const name of names) {
        if (strikes("death")) life.abort();
        life.signal.throwIfAborted();
        work(name);
        if (strikes("unanswered")) throw new Error("the cloud does not answer");
      }
    };
    return {
      name: "sim",
      instance: async (name) => possible.filter(exists).find((it) => it.name === name),
      pool: {
        min: 2,
        max: 5,
        list: async (known) => ({
          instances: possible.filter(exists),
          vacancies: possible.filter((it) => !exists(it) && known.every(({ metadata }) => metadata?.name !== it.name)),
        }),
        create: each((name) => this.running.set(name, undefined)),
        remove: each((name) => {
          this.beforeRemoval(name);
          this.running.delete(name);
        }),
      },
    };
  }

  /** Machines take some steps to boot. */
  async step({ client, truth, make }: Cluster, random: Random, now: number): Promise<void> {
    for (const [name, renewedAt] of this.running) {
      if (!this.answers(name) || (renewedAt === undefined ? random.int(12) > 0 : now - renewedAt < heartbeatMs)) {
        continue;
      }
      this.running.set(name, now);
      const metadata = { name, namespace: "kube-node-lease" };
      if (renewedAt === undefined) {
        await make(nodes, name, {
          spec: { taints: [uninitializedTaint] },
          status: { capacity: { cpu: "1", memory: "1Gi", pods: "10" } },
        });
        await client.deleteCollection(leases, {
          namespace: metadata.namespace,
          fieldSelector: `metadata.name=${name}`,
        });
        await client.create(leases, { metadata });
      }
      await client.patch(leases, metadata, "merge", { spec: { renewTime: formatMicroTime(now) } });
      if (isNodeReady(truth.get<Node>(nodes, name) ?? {})) continue;
      const conditions = [{ type: "Ready", status: "True", lastHeartbeatTime: formatTime(now) }];
      await client.patch(nodes, { name, subresource: "status" }, "merge", { status: { conditions } });
    }
  }
}
