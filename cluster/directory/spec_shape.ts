/** The types of the fields of `cluster.json`. A type error here names a new field of the spec. */
import { kubernetesVersions } from "../../api/versions/mod.ts";
import {
  anyObject,
  between,
  boolean,
  count,
  list,
  map,
  nullable,
  number,
  object,
  objectOf,
  oneOf,
  type Shape,
  tagged,
  text,
} from "../../base/validation/shapes.ts";
import type { ProfileSettings } from "../../scheduler/mod.ts";
import {
  addOns,
  type ClusterSpec,
  injectableStoreBugs,
  type NodeMount,
  portBlockSize,
  type PortMapping,
  type WorkerOptions,
  workerRuntimes,
} from "../model/mod.ts";
import { clusterOptions, storedOptionShapes } from "../options/mod.ts";

type Field<Name extends keyof ClusterSpec> = NonNullable<ClusterSpec[Name]>;
type Machine = Field<"roster">["machines"][number];

const texts = list(text);
const port = between(0, 65_535);

export const workerOptionsShape: Shape = objectOf<WorkerOptions>({}, {
  cpuMillis: count,
  memoryBytes: count,
  reservedCpuMillis: count,
  reservedMemoryBytes: count,
  mounts: list(objectOf<NodeMount>({ hostPath: text, nodePath: text, readOnly: boolean }, {})),
  maxPods: count,
  resources: map(text),
  zone: text,
  podPidsLimit: number,
  evictionHard: text,
  seccompDefault: boolean,
});

const schedulerProfile = objectOf<ProfileSettings>({ schedulerName: text }, {
  off: map(texts),
  weights: map(number),
  args: anyObject,
  userPlugins: list(object({}, { name: text, module: text, args: anyObject })),
  extenders: list(anyObject),
});

const machine = objectOf<Machine>({
  id: text,
  name: text,
  address: text,
  apiPort: port,
  controlPlanes: list(count),
  members: list(objectOf<Machine["members"][number]>({ number: count, port }, { isRetired: boolean })),
  state: text,
  version: text,
}, { deadline: number, isReachable: boolean, isFirst: boolean, keyGeneration: count });

const storeMembers: Shape = (tree, reader) => {
  const members = object({ numbers: list(count), next: count }, {})(tree, reader);
  if (members === undefined) return;
  const { numbers, next } = members;
  if (numbers.length === 0 || numbers.some((each) => each >= next)) {
    reader.refuseType(tree, "one or more numbers, all below next");
  }
};

/** The shapes of the fields that `Cluster.up` also takes. */
export const requestFieldShapes = {
  kindName: text,
  workerNames: texts,
  controlPlaneWorkers: list(count),
  federation: tagged("role", {
    hub: objectOf<{ members: [] }>({ members: texts }, {}),
    member: objectOf<{ hub: string; name: string }>({ hub: text, name: text }, {}),
  }),
  schedulerProfiles: list(schedulerProfile),
  bug: oneOf(injectableStoreBugs),
  losesPageCache: boolean,
  storeOnly: boolean,
  ports: list(
    objectOf<PortMapping>({ listenAddress: text, hostPort: port, nodePort: port }, {
      protocol: oneOf(["UDP"]),
      node: text,
      loadBalancer: boolean,
    }),
  ),
} as const;

export const specShape: Shape = objectOf<ClusterSpec>({
  version: count,
  name: text,
  clusterId: text,
  controlPlanes: count,
  workers: count,
  hollowNodes: count,
  runtime: oneOf(workerRuntimes),
  timers: oneOf(clusterOptions.timers.choices),
  slice: between(0, 255),
  port,
}, {
  ...storedOptionShapes(),
  ...requestFieldShapes,
  kubernetesVersion: text,
  upgradingFrom: oneOf(kubernetesVersions),
  featureGates: texts,
  storeId: text,
  formerStoreIds: texts,
  workerNumbers: list(count),
  workerOptions: map(workerOptionsShape),
  hollowShapes: objectOf<Field<"hollowShapes">>({
    common: workerOptionsShape,
    groups: list(objectOf<Field<"hollowShapes">["groups"][number]>({ count, shape: workerOptionsShape }, {})),
  }, {}),
  firstControlPlanes: count,
  containerObstacle: text,
  criAddress: text,
  cni: objectOf<Field<"cni">>({ configDirectory: text, pluginDirectories: texts }, {}),
  enclosed: boolean,
  proxyMode: oneOf(["nft", "userspace"]),
  advertisesToPods: boolean,
  // A machine of a newer version may pass on an add-on that this one does not know.
  addOns: list((tree, reader) => (reader.acceptsUnknown ? text : oneOf(addOns))(tree, reader)),
  podCidr: text,
  serviceCidr: text,
  nodePrefix: text,
  nodeLifecycle: boolean,
  cloud: objectOf<Field<"cloud">>({ name: text }, {
    workers: objectOf<{ min: number; max: number }>({ min: count, max: count }, {}),
  }),
  store: objectOf<Field<"store">>({ endpoints: texts, tls: boolean, clientCertificate: boolean }, {}),
  storeMembers,
  storeOptions: objectOf<Field<"storeOptions">>({}, {
    compaction: tagged("mode", {
      revision: objectOf<{ keepRevisions: number }>({ keepRevisions: count }, {}),
      periodic: objectOf<{ keepMs: number }>({ keepMs: count }, {}),
      off: object({}, {}),
    }),
    quotaBytes: nullable(count),
    corruptCheckMs: number,
  }),
  apiServer: objectOf<Field<"apiServer">>({}, {
    encryption: boolean,
    audit: boolean,
    authentication: boolean,
    tokens: boolean,
    tokenWebhook: boolean,
    eventTtlMs: number,
    admissionPlugins: objectOf<{ enable: []; disable: [] }>({ enable: texts, disable: texts }, {}),
  }),
  encryptionKeys: objectOf<Field<"encryptionKeys">>({ generation: count, sealed: text }, {}),
  backupSchedule: nullable(objectOf<Field<"backupSchedule">>({ everyMs: number, keep: count }, {})),
  traceSamplingPerMillion: count,
  registryPort: port,
  firstPort: between(0, 65_536 - portBlockSize),
  joined: objectOf<Field<"joined">>({ node: text, number: count, server: text }, { address: text, joinedAtMs: count }),
  roster: objectOf<Field<"roster">>({
    format: count,
    epoch: number,
    serial: count,
    nextMember: count,
    machines: list(machine),
  }, {}),
  machineId: text,
  addressChanges: list(objectOf<Field<"addressChanges">[number]>({ id: text, from: text, to: text }, {})),
  isRemoved: boolean,
});
