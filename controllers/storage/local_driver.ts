import { localProvisioner } from "../../api/volume_binding.ts";
import { controllerAbility, type CsiHandlers, describeFailure, toPairs } from "../../platform/csi/mod.ts";
import { grpcCode, GrpcError } from "../../platform/grpc/mod.ts";
import type { LocalCopies, LocalVolumes } from "../local_volumes.ts";

/** The default class as a CSI controller service, so that one set of controllers serves it and every other driver. */
export function localDriver(volumes: LocalVolumes): CsiHandlers {
  const { copies } = volumes;
  const { create, expand, clone, snapshot, listSnapshots } = controllerAbility;
  const abilities = [create, expand, ...copies === undefined ? [] : [clone, snapshot, listSnapshots]];
  return {
    GetPluginInfo: async () => ({ name: localProvisioner }),
    GetPluginCapabilities: async () => ({}),
    ControllerGetCapabilities: async () => ({ capabilities: abilities.map((type) => ({ service: { type } })) }),
    async CreateVolume({ name, volume_capabilities, volume_content_source: source }) {
      if (volume_capabilities.some(({ block }) => block !== undefined)) {
        throw new GrpcError(grpcCode.invalidArgument, `${localProvisioner} makes no volumes of volumeMode Block`);
      }
      const path =
        await (copies && source?.snapshot
          ? copies.restore({ from: source.snapshot.id, to: name })
          : copies && source?.volume
          ? copies.clone({ from: source.volume.id, to: name })
          : volumes.make(name)).catch(giveUp);
      return { volume: { volume_id: name, volume_context: toPairs({ path }), content_source: source } };
    },
    DeleteVolume: ({ volume_id }) => volumes.remove(volume_id).then(() => ({})),
    // A directory has the capacity of its disk: a larger one is a larger number.
    ControllerExpandVolume: async ({ capacity_range }) => ({ capacity_bytes: capacity_range?.required_bytes }),
    ...(copies === undefined ? {} : snapshotCalls(copies)),
  };
}

function snapshotCalls(copies: LocalCopies): CsiHandlers {
  async function find(snapshot_id: string) {
    const size_bytes = await copies.sizeOf(snapshot_id);
    return size_bytes === null ? {} : { snapshot: { snapshot_id, size_bytes, ready_to_use: true } };
  }
  return {
    CreateSnapshot: ({ source_volume_id, name }) =>
      copies.save({ from: source_volume_id, to: name }).then(() => find(name), giveUp),
    ListSnapshots: async ({ snapshot_id }) => ({ entries: [await find(snapshot_id)] }),
    DeleteSnapshot: ({ snapshot_id }) => copies.discard(snapshot_id).then(() => ({})),
  };
}

/** Nothing goes on in the background after a failure here, and the code says so. */
function giveUp(error: unknown): never {
  throw new GrpcError(grpcCode.internal, describeFailure(error), { cause: error });
}
