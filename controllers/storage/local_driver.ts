import type { Node } from "../../api/gen/types.ts";
import { localProvisioner } from "../../api/volume_binding.ts";
import { controllerCapability, type CsiHandlers, describeFailure, fromPairs, toPairs } from "../../platform/csi/mod.ts";
import { grpcCode, GrpcError } from "../../platform/grpc/mod.ts";
import {
  findVolumeServerNode,
  formatHandle,
  isMachineGone,
  machineParameter,
  parseHandle,
} from "../core/storage/machines.ts";
import type { LocalCopies, LocalVolumes } from "../local_volumes.ts";

export interface LocalDisks {
  /** The volumes of the cluster's first machine, if this process runs there. */
  readonly localVolumes?: LocalVolumes | undefined;
  /** The volumes of a node's machine, through its kubelet. */
  readonly volumesOf?: ((node: Readonly<Node>, nodes: readonly Readonly<Node>[]) => LocalVolumes) | undefined;
}

/** Implements the default class as a CSI controller service, so that the same controllers handle every driver. */
export function localDriver(
  { localVolumes, volumesOf }: LocalDisks,
  nodes: () => readonly Readonly<Node>[],
): CsiHandlers {
  const isLocal = (machine: string) => machine === "" && localVolumes !== undefined;
  /** A removed machine's data left the cluster with it, so there is nothing to delete. */
  const isGone = (machine: string) => !isLocal(machine) && isMachineGone(machine, nodes());

  function volumesOn(machine: string): LocalVolumes {
    if (machine === "" && localVolumes !== undefined) return localVolumes;
    const node = findVolumeServerNode(machine, nodes());
    if (node !== undefined && volumesOf !== undefined) return volumesOf(node, nodes());
    const name = machine === "" ? "the first machine" : `machine ${machine}`;
    if (isGone(machine)) throw new GrpcError(grpcCode.notFound, `${name} has left the cluster`);
    throw new GrpcError(grpcCode.unavailable, `${name} has no node that is Ready and serves volumes`);
  }

  function copiesOn(machine: string): LocalCopies {
    const { copies } = volumesOn(machine);
    if (copies === undefined) throw new GrpcError(grpcCode.unimplemented, "this machine makes no copies");
    return copies;
  }

  async function findSnapshot(snapshot_id: string) {
    const { name, machine } = parseHandle(snapshot_id);
    const size_bytes = await copiesOn(machine).sizeOf(name);
    return size_bytes === null ? {} : { snapshot: { snapshot_id, size_bytes, ready_to_use: true } };
  }

  const { create, expand, clone, snapshot, listSnapshots } = controllerCapability;
  const makesCopies = localVolumes === undefined || localVolumes.copies !== undefined;
  const abilities = [create, expand, ...makesCopies ? [clone, snapshot, listSnapshots] : []];
  return {
    GetPluginInfo: async () => ({ name: localProvisioner }),
    GetPluginCapabilities: async () => ({}),
    ControllerGetCapabilities: async () => ({ capabilities: abilities.map((type) => ({ service: { type } })) }),
    async CreateVolume({ name, parameters, volume_capabilities, volume_content_source: source }) {
      if (volume_capabilities.some(({ block }) => block !== undefined)) {
        throw new GrpcError(grpcCode.invalidArgument, `${localProvisioner} makes no volumes of volumeMode Block`);
      }
      const sourceId = source?.snapshot?.id ?? source?.volume?.id;
      const origin = sourceId === undefined ? undefined : parseHandle(sourceId);
      const machine = origin?.machine ?? fromPairs(parameters)[machineParameter] ?? "";
      const path =
        await (origin === undefined
          ? volumesOn(machine).make(name)
          : copiesOn(machine)[source?.snapshot ? "restore" : "clone"]({ from: origin.name, to: name })).catch(
            throwAsFinal,
          );
      const volume_id = formatHandle({ name, machine });
      return { volume: { volume_id, volume_context: toPairs({ path }), content_source: source } };
    },
    async DeleteVolume({ volume_id }) {
      const { name, machine } = parseHandle(volume_id);
      if (!isGone(machine)) await volumesOn(machine).remove(name);
      return {};
    },
    // A directory can use its whole disk, so expansion only changes the reported size.
    ControllerExpandVolume: async ({ capacity_range }) => ({ capacity_bytes: capacity_range?.required_bytes }),
    async CreateSnapshot({ source_volume_id, name }) {
      const { name: from, machine } = parseHandle(source_volume_id);
      await copiesOn(machine).save({ from, to: name }).catch(throwAsFinal);
      return await findSnapshot(formatHandle({ name, machine }));
    },
    ListSnapshots: async ({ snapshot_id }) => ({ entries: [await findSnapshot(snapshot_id)] }),
    async DeleteSnapshot({ snapshot_id }) {
      const { name, machine } = parseHandle(snapshot_id);
      if (!isGone(machine)) await copiesOn(machine).discard(name);
      return {};
    },
  };
}

/** Rethrows a non-gRPC error with the final code Internal, because no work continues in the background. */
function throwAsFinal(error: unknown): never {
  if (error instanceof GrpcError) throw error;
  throw new GrpcError(grpcCode.internal, describeFailure(error), { cause: error });
}
