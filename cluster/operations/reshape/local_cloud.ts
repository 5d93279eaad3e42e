/** A cloud provider whose instances are this machine's workers and simulated nodes. */
import type { RestClient } from "../../../client/mod.ts";
import type { CloudProvider, Instance, NodePool } from "../../../controllers/cloud/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import {
  type CloudSpec,
  type ClusterSpec,
  trailingNumber,
  workerName,
  workerNumberOf,
  workerNumbers,
} from "../../model/mod.ts";
import { addWorkers, freeWorkerNumbers, reconfigureCluster, removeWorkers } from "./mod.ts";

const zones = ["a", "b", "c"];
/** The timeout for each step of adding or removing a worker. */
const waitMs = 120_000;

export interface LocalCloudDeps {
  /** Returns the current spec without caching, so that a worker that was just added is included. */
  readSpec(): ClusterSpec;
  readonly client: RestClient;
  readonly platform: Platform;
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

/** Returns a pool that scales by the same steps, and under the same lock, as `cluster node add` and `remove`. */
function workerPool(describe: (number: number) => Instance, deps: LocalCloudDeps): Omit<NodePool, "min" | "max"> {
  const { readSpec, client, platform } = deps;
  const { name } = readSpec();
  const options = { waitMs, client, platform, report: (line: string) => platform.log.info(line) };
  return {
    list(nodes) {
      const spec = readSpec();
      const freeInstances = freeWorkerNumbers(spec, nodes).map(describe);
      return Promise.resolve({ instances: workerNumbers(spec).map(describe), vacancies: freeInstances });
    },
    create: (names) =>
      reconfigureCluster(
        name,
        options,
        (reshaping) => addWorkers(reshaping, names.map((node) => workerNumberOf(reshaping.spec, node))),
      ),
    remove: (names) =>
      reconfigureCluster(name, options, (reshaping) => removeWorkers(reshaping, names, { force: false })),
  };
}
