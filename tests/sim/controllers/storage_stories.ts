/** Stories with a CSI driver, which itself insists on the order of calls. It answers late, or acts and does not answer. */
import { snapshotObjects } from "../../../addons/snapshots/mod.ts";
import { csiMetadataKeys, uniqueVolumeName } from "../../../api/csi.ts";
import type { Node, PersistentVolumeClaim } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import * as r from "../../../api/resources.ts";
import {
  snapshotGroup,
  volumeSnapshotClasses,
  volumeSnapshotContents,
  volumeSnapshots,
} from "../../../api/snapshots.ts";
import { type CsiConnection, type CsiHandlers, csiInProcess } from "../../../platform/csi/mod.ts";
import { StrictDriver } from "../../../platform/csi/testing.ts";
import { grpcCode, GrpcError } from "../../../platform/grpc/mod.ts";
import type { FaultDeps } from "./faults.ts";
import { claimSpec, workload } from "./objects.ts";
import type { Stage } from "./stage.ts";

export function faultyDriver(handlers: CsiHandlers, { strikes, timers, life }: FaultDeps): CsiConnection {
  const driver = csiInProcess(handlers);
  return {
    close: driver.close,
    async call(method, request) {
      await timers.sleep(strikes("late") ? 2_000 : 100, life.signal);
      const answer = await driver.call(method, request);
      if (strikes("death")) life.abort();
      if (strikes("unanswered")) throw new GrpcError(grpcCode.deadlineExceeded, "no answer");
      return answer;
    },
  };
}

/** A driver and a class of that name. */
async function install({ make, insist, sockets }: Stage, name: string): Promise<StrictDriver> {
  const driver = new StrictDriver(name, (rule) => insist(false, rule));
  sockets.set(`/${name}`, driver.controller());
  await make(r.storageClasses, name, { provisioner: name, allowVolumeExpansion: true });
  await make(r.csiDrivers, "", {
    metadata: { name, annotations: { [csiMetadataKeys.controllerSocket]: `/${name}` } },
    spec: { storageCapacity: true },
  });
  return driver;
}

function claimOf({ truth }: Stage, name: string): PersistentVolumeClaim | undefined {
  return truth.get(r.persistentVolumeClaims, `default/${name}`);
}

/** A volume follows its pods from node to node, grows and changes on the way, and leaves nothing. */
export async function attachments(stage: Stage): Promise<void> {
  const { truth, client, make, change, reach, end } = stage;
  const driver = await install(stage, "san");
  const status = () => claimOf(stage, "lun")?.status;
  const attached = () => ["n1", "n2"].filter((name) => truth.get<Node>(r.nodes, name)?.status?.volumesAttached?.length);
  const runOn = (nodeName: string) => {
    const volumes = [{ name: "v", persistentVolumeClaim: { claimName: "lun" } }];
    return make(r.pods, `lun-${nodeName}`, {
      spec: { ...workload("lun").template.spec, serviceAccountName: "lun", nodeName, volumes },
    });
  };
  const reportInUse = (volumesInUse: string[]) =>
    client.patch(r.nodes, { name: "n1", subresource: "status" }, "merge", { status: { volumesInUse } });
  for (const name of ["n1", "n2"]) {
    await change(r.nodes, name, { metadata: { annotations: { [csiMetadataKeys.managedNode]: "true" } } });
    await make(r.csiNodes, name, { spec: { drivers: [{ name: "san", nodeID: `host-${name}` }] } });
  }
  await make(r.storageClasses, "san-later", { provisioner: "san", volumeBindingMode: "WaitForFirstConsumer" });
  await make(r.serviceAccounts, "lun");
  await make(r.persistentVolumeClaims, "lun", { spec: claimSpec("san") });
  await runOn("n1");
  await reach("attached", attached, ["n1"]);
  const [volumeHandle = "", volume] = [...driver.volumes][0] ?? [];
  // The pod is gone by force the moment its kubelet has mounted, which the controller may hear of in the other order.
  await reportInUse([uniqueVolumeName({ driver: "san", volumeHandle })]);
  volume?.staged.add("/n1");
  await client.delete(r.pods, "lun-n1", "default", { gracePeriodSeconds: 0 });
  await runOn("n2");
  const ask = (storage: string, volumeAttributesClassName: string) =>
    change(r.persistentVolumeClaims, "lun", {
      spec: { resources: { requests: { storage } }, volumeAttributesClassName },
    });
  await ask("2Ti", "san-odd");
  await make(r.volumeAttributesClasses, "san-odd", { driverName: "san", parameters: { colour: "red" } });
  await make(r.volumeAttributesClasses, "san-fast", { driverName: "san", parameters: { iops: "9000" } });
  await reach(
    "refusals",
    () => [status()?.allocatedResourceStatuses?.["storage"], status()?.modifyVolumeStatus?.status],
    ["ControllerResizeInfeasible", "Infeasible"],
  );
  await ask("2Gi", "san-fast");
  await reach("claim", () => [status()?.capacity, status()?.currentVolumeAttributesClassName, status()?.conditions], [
    { storage: "2Gi" },
    "san-fast",
    undefined,
  ]);
  stage.insist(
    volume?.bytes === 2 ** 31 && volume.attributes["iops"] === "9000",
    "a claim shows only what its driver has done",
  );
  const room = () => truth.list(r.csiStorageCapacities).map((each) => getPath(each, "capacity"));
  await reach("room", room, ["98Gi"]);
  volume?.staged.clear();
  await reportInUse([]);
  await reach("attached", attached, ["n2"]);
  const volumeName = claimOf(stage, "lun")?.spec?.volumeName ?? "";
  await client.delete(r.persistentVolumes, volumeName);
  await client.delete(r.persistentVolumeClaims, "lun", "default");
  await client.delete(r.pods, "lun-n2", "default");
  await end(
    "what is left",
    () => [
      driver.volumes.size,
      attached(),
      truth.list(r.volumeAttachments),
      truth.list(r.persistentVolumes, volumeName),
      room(),
    ],
    [0, [], [], [], ["100Gi"]],
  );
}

/** Every source is deleted while it is being copied, and some copies while they are being made. */
export async function copies(stage: Stage): Promise<void> {
  const { truth, client, make, reach, end } = stage;
  const driver = await install(stage, "nas");
  const claim = (name: string, dataSource?: object) =>
    make(r.persistentVolumeClaims, name, { spec: { ...claimSpec("nas"), dataSource } });
  const drop = (name: string) => client.delete(r.persistentVolumeClaims, name, "default");
  const phase = (name: string) => () => claimOf(stage, name)?.status?.phase;
  /** Acts at the very revision that gives a claim this finalizer. */
  const onceHeld = (name: string, finalizer: string, act: () => Promise<void>) =>
    truth.on(r.persistentVolumeClaims, (before, after) => {
      const isNew = after?.metadata?.finalizers?.includes(finalizer) &&
        !before?.metadata?.finalizers?.includes(finalizer);
      if (isNew && after?.metadata?.name === name) void act().catch(() => {});
    });
  for (const [info, object] of snapshotObjects()) {
    if (info === r.customResourceDefinitions) await client.create(info, object);
  }
  let wasReady = false;
  truth.on(volumeSnapshotContents, (_, content) => wasReady ||= getPath(content, "status", "readyToUse") === true);
  truth.on(r.persistentVolumeClaims, (before, after) => {
    if (after !== undefined || before?.metadata?.name !== "nas-clone") return;
    stage.insist(wasReady, "a source claim stays until its snapshot is ready");
  });
  onceHeld("nas-regret", "sauropod.dev/provisioning", () => drop("nas-regret"));
  onceHeld("nas-first", "sauropod.dev/source-protection", () => drop("nas-first"));
  onceHeld("nas-clone", "sauropod.dev/source-protection", () => drop("nas-clone"));
  onceHeld("nas-restored", "sauropod.dev/provisioning", () => client.delete(volumeSnapshots, "monday", "default"));
  await claim("nas-regret");
  await claim("nas-clone", { kind: "PersistentVolumeClaim", name: "nas-first" });
  await claim("nas-first");
  await reach("clone", phase("nas-clone"), "Bound");
  await claim("nas-restored", { apiGroup: snapshotGroup, kind: "VolumeSnapshot", name: "monday" });
  const { metadata } = await make(volumeSnapshots, "monday", {
    spec: { volumeSnapshotClassName: "nas", source: { persistentVolumeClaimName: "nas-clone" } },
  });
  await make(volumeSnapshotClasses, "nas", { driver: "nas", deletionPolicy: "Delete" });
  await end("restored", phase("nas-restored"), "Bound");
  truth.on(volumeSnapshotContents, (before, after) => {
    const isAsked = (content: unknown) => JSON.stringify(content ?? "").includes("being-created");
    if (isAsked(after) && !isAsked(before)) void client.delete(volumeSnapshots, "regret", "default").catch(() => {});
  });
  await make(volumeSnapshots, "regret", {
    spec: { volumeSnapshotClassName: "nas", source: { persistentVolumeClaimName: "nas-restored" } },
  });
  await end("the driver's volumes", () => [...driver.volumes.values()].map(({ origin }) => origin), [
    `snapshot-${metadata?.uid}`,
  ]);
  await end(
    "snapshots",
    () => [driver.snapshots.size, truth.list(volumeSnapshots), truth.list(volumeSnapshotContents)],
    [0, [], []],
  );
  await end(
    "claims",
    () => truth.list(r.persistentVolumeClaims, "default/nas-").map((each) => each.metadata?.finalizers),
    [["kubernetes.io/pvc-protection"]],
  );
}
