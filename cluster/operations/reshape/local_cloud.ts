/** A cloud provider whose instances are this machine's workers and simulated nodes. */
import type { CloudProvider, Instance, NodePool } from "../../../controllers/cloud/mod.ts";
import { type FaultFeed, terminatedNodesOf } from "../../host/faults/mod.ts";
import {
  type CloudSpec,
  type ClusterSpec,
  trailingNumber,
  workerName,
  workerNumberOf,
  workerNumbers,
} from "../../model/mod.ts";
import { freeWorkerNumbers } from "./free_workers.ts";

const zones = ["a", "b", "c"];

export interface LocalCloudDeps {
  /** Returns the current spec without caching, so that a worker that was just added is included. */
  readSpec(): ClusterSpec;
  readonly faults: Pick<FaultFeed, "table">;
  addWorkers(numbers: readonly number[]): Promise<void>;
  removeWorkers(names: readonly string[]): Promise<void>;
}

export function localCloud(cloud: CloudSpec, deps: LocalCloudDeps): CloudProvider {
  const { name: cluster, runtime } = deps.readSpec();
  const describe = (name: string, type: string = runtime): Instance => ({
    name,
    providerId: `${cloud.name}://${cluster}/${name}`,
    type,
    region: cloud.name,
    zone: `${cloud.name}-${
      zones[((workerNumberOf(deps.readSpec(), name) || trailingNumber(name)) - 1) % zones.length]
    }`,
  });
  return {
    name: cloud.name,
    instance(name) {
      const spec = deps.readSpec();
      if (workerNumbers(spec).map((number) => workerName(spec, number)).includes(name)) {
        return Promise.resolve(describe(name));
      }
      const isHollow = /^hollow-[1-9]\d*$/.test(name) && trailingNumber(name) <= spec.hollowNodes;
      return Promise.resolve(isHollow ? describe(name, "hollow") : undefined);
    },
    ...(cloud.workers === undefined ? {} : {
      pool: { ...cloud.workers, ...workerPool((number) => describe(workerName(deps.readSpec(), number)), deps) },
    }),
  };
}

/** A terminated worker no longer counts, but keeps its number, so that no new machine inherits its fault. */
function workerPool(describe: (number: number) => Instance, deps: LocalCloudDeps): Omit<NodePool, "min" | "max"> {
  const { readSpec, faults } = deps;
  return {
    list(nodes) {
      const spec = readSpec();
      const freeInstances = freeWorkerNumbers(spec, nodes).map(describe);
      const terminated = terminatedNodesOf(faults.table);
      const instances = workerNumbers(spec).map(describe).filter(({ name }) => !terminated.has(name));
      return Promise.resolve({ instances, vacancies: freeInstances });
    },
    create: (names) => deps.addWorkers(names.map((node) => workerNumberOf(readSpec(), node))),
    remove: (names) => deps.removeWorkers(names),
  };
}
