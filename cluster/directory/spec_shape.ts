/** The types of the fields of `cluster.json`. A type error here names a new field of the spec. */
import { kubernetesVersions } from "../../api/versions/mod.ts";
import {
  anyObject,
  between,
  boolean,
  count,
  list,
  map,
  number,
  object,
  oneOf,
  orNull,
  satisfying,
  type Shape,
  tagged,
  text,
} from "../../base/shape.ts";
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

export const workerOptionsShape: Shape = object<WorkerOptions>({}, {
  cpuMillis: count,
  memoryBytes: count,
  reservedCpuMillis: count,
  reservedMemoryBytes: count,
  mounts: list(object<NodeMount>({ hostPath: text, nodePath: text, readOnly: boolean }, {})),
  maxPods: count,
  resources: map(text),
  zone: text,
  podPidsLimit: number,
  evictionHard: text,
  seccompDefault: boolean,
});

const schedulerProfile = object<ProfileSettings>({ schedulerName: text }, {
  off: map(texts),
  weights: map(number),
  args: anyObject,
  userPlugins: list(object({}, { name: text, module: text, args: anyObject })),
  extenders: list(anyObject),
});

const machine = object<Machine>({
  id: text,
  name: text,
  address: text,
  apiPort: port,
  controlPlanes: list(count),
  members: list(object<Machine["members"][number]>({ number: count, port }, { isRetired: boolean })),
  state: text,
  version: text,
}, { deadline: number, isReachable: boolean, isFirst: boolean, keyGeneration: count });

const storeMembers: Shape = (value, path, mode) => {
  const { numbers, next } = Object(value);
  const isNumbered = () => numbers.length > 0 && numbers.every((each: number) => each < next);
  return object<Field<"storeMembers">>({ numbers: list(count), next: count }, {})(value, path, mode) ??
    satisfying("one or more numbers, all below next", isNumbered)(value, path);
};

/** The shapes of the fields that `Cluster.up` also takes. */
export const requestFieldShapes = {
  kindName: text,
  workerNames: texts,
  federation: tagged("role", {
    hub: object<{ members: [] }>({ members: texts }, {}),
    member: object<{ hub: string; name: string }>({ hub: text, name: text }, {}),
  }),
  schedulerProfiles: list(schedulerProfile),
  bug: oneOf(injectableStoreBugs),
  losesPageCache: boolean,
  storeOnly: boolean,
  ports: list(
    object<PortMapping>({ listenAddress: text, hostPort: port, nodePort: port }, {
      protocol: oneOf(["UDP"]),
      node: text,
    }),
  ),
} as const;

export const specShape: Shape = object<ClusterSpec>({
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
  hollowShapes: object<Field<"hollowShapes">>({
    common: workerOptionsShape,
    groups: list(object<Field<"hollowShapes">["groups"][number]>({ count, shape: workerOptionsShape }, {})),
  }, {}),
  firstControlPlanes: count,
  containerObstacle: text,
  criAddress: text,
  cni: object<Field<"cni">>({ configDirectory: text, pluginDirectories: texts }, {}),
  enclosed: boolean,
  proxyMode: oneOf(["nft", "userspace"]),
  advertisesToPods: boolean,
  // A machine of a newer version may pass on an add-on that this one does not know.
  addOns: list((value, path, mode) => (mode === "strict" ? oneOf(addOns) : text)(value, path)),
  podCidr: text,
  serviceCidr: text,
  nodeLifecycle: boolean,
  cloud: object<Field<"cloud">>({ name: text }, {
    workers: object<{ min: number; max: number }>({ min: count, max: count }, {}),
  }),
  store: object<Field<"store">>({ endpoints: texts, tls: boolean, clientCertificate: boolean }, {}),
  storeMembers,
  storeOptions: object<Field<"storeOptions">>({}, {
    compaction: tagged("mode", {
      revision: object<{ keepRevisions: number }>({ keepRevisions: count }, {}),
      periodic: object<{ keepMs: number }>({ keepMs: count }, {}),
      off: object({}, {}),
    }),
    quotaBytes: orNull(count),
    corruptCheckMs: number,
  }),
  apiServer: object<Field<"apiServer">>({}, {
    encryption: boolean,
    audit: boolean,
    authentication: boolean,
    tokens: boolean,
    tokenWebhook: boolean,
    eventTtlMs: number,
    admissionPlugins: object<{ enable: []; disable: [] }>({ enable: texts, disable: texts }, {}),
  }),
  encryptionKeys: object<Field<"encryptionKeys">>({ generation: count, sealed: text }, {}),
  backupSchedule: orNull(object<Field<"backupSchedule">>({ everyMs: number, keep: count }, {})),
  traceSamplingPerMillion: count,
  registryPort: port,
  firstPort: between(0, 65_536 - portBlockSize),
  joined: object<Field<"joined">>({ node: text, number: count, server: text }, { address: text }),
  roster: object<Field<"roster">>({
    format: count,
    epoch: number,
    serial: count,
    nextMember: count,
    machines: list(machine),
  }, {}),
  machineId: text,
  addressChanges: list(object<Field<"addressChanges">[number]>({ id: text, from: text, to: text }, {})),
  isRemoved: boolean,
});
