import { grpcCode, GrpcError } from "../grpc/mod.ts";
import type { CsiHandlers } from "./calls.ts";
import { controllerCapability, fromPairs, nodeCapability, toPairs } from "./messages.ts";

export interface TestVolume {
  bytes: number;
  /** The volume or snapshot that it was filled from. */
  readonly origin: string | undefined;
  attributes: Record<string, string>;
  readonly nodes: Set<string>;
  readonly staged: Set<string>;
  readonly targets: Set<string>;
}

/** A fake CSI driver that tracks volume states but stores no data, and reports each call that violates the CSI spec. */
export class StrictDriver {
  readonly name: string;
  readonly volumes = new Map<string, TestVolume>();
  readonly snapshots = new Map<string, { readonly of: string; polls: number }>();
  expandsOnNode = false;
  readonly #onViolation: (rule: string) => void;

  constructor(name: string, onViolation: (rule: string) => void) {
    this.name = name;
    this.#onViolation = onViolation;
  }

  #require(holds: boolean, rule: string): asserts holds {
    if (holds) return;
    this.#onViolation(rule);
    throw new GrpcError(grpcCode.failedPrecondition, rule);
  }

  #volume(id: string): TestVolume {
    const found = this.volumes.get(id);
    this.#require(found !== undefined, "a volume is not used after its deletion");
    return found;
  }

  controller(): CsiHandlers {
    const entry = (snapshot_id: string) => {
      const found = this.snapshots.get(snapshot_id);
      return { snapshot: found && { snapshot_id, size_bytes: 2 ** 30, ready_to_use: ++found.polls > 2 } };
    };
    return {
      GetPluginInfo: async () => ({ name: this.name }),
      GetPluginCapabilities: async () => ({}),
      ControllerGetCapabilities: async () => ({
        capabilities: Object.values(controllerCapability).map((type) => ({ service: { type } })),
      }),
      GetCapacity: async () => ({
        available_capacity: this.volumes.values().reduce((left, { bytes }) => left - bytes, 100 * 2 ** 30),
      }),
      CreateVolume: async ({ name, capacity_range, volume_content_source: content_source, mutable_parameters }) => {
        const volume_id = `id-${name}`;
        if (!this.volumes.has(volume_id)) {
          const origin = (content_source?.snapshot ?? content_source?.volume)?.id;
          this.#require(
            origin === undefined || this.volumes.has(origin) || this.snapshots.has(origin),
            "a source stays until it is copied",
          );
          const unused = { nodes: new Set<string>(), staged: new Set<string>(), targets: new Set<string>() };
          this.volumes.set(volume_id, {
            bytes: capacity_range?.required_bytes ?? 0,
            origin,
            attributes: fromPairs(mutable_parameters),
            ...unused,
          });
        }
        return { volume: { volume_id, capacity_bytes: this.#volume(volume_id).bytes, content_source } };
      },
      DeleteVolume: async ({ volume_id }) => {
        this.#require(!this.volumes.get(volume_id)?.nodes.size, "a volume is detached before it is deleted");
        this.volumes.delete(volume_id);
        return {};
      },
      ControllerPublishVolume: async ({ volume_id, node_id }) => {
        this.#require(
          this.#volume(volume_id).nodes.add(node_id).size === 1,
          "a volume is attached to one node at a time",
        );
        return { publish_context: toPairs({ at: node_id }) };
      },
      ControllerUnpublishVolume: async ({ volume_id, node_id }) => {
        const volume = this.volumes.get(volume_id);
        if (volume?.nodes.has(node_id)) {
          this.#require(volume.staged.size === 0, "a volume is not detached while it is mounted");
        }
        volume?.nodes.delete(node_id);
        return {};
      },
      ControllerExpandVolume: async ({ volume_id, capacity_range }) => {
        const bytes = Math.max(this.#volume(volume_id).bytes, capacity_range?.required_bytes ?? 0);
        if (bytes > 2 ** 40) throw new GrpcError(grpcCode.outOfRange, "1Ti at most");
        this.#volume(volume_id).bytes = bytes;
        return { capacity_bytes: bytes, node_expansion_required: this.expandsOnNode };
      },
      ControllerModifyVolume: async ({ volume_id, mutable_parameters }) => {
        if (mutable_parameters.some(({ key }) => key !== "iops")) {
          throw new GrpcError(grpcCode.invalidArgument, "only iops");
        }
        this.#volume(volume_id).attributes = fromPairs(mutable_parameters);
        return {};
      },
      CreateSnapshot: async ({ name, source_volume_id: of }) => {
        if (!this.snapshots.has(name)) {
          this.#require(this.volumes.has(of), "a source stays until its snapshot is taken");
          this.snapshots.set(name, { of, polls: 0 });
        }
        return entry(name);
      },
      ListSnapshots: async ({ snapshot_id }) => ({ entries: [entry(snapshot_id)] }),
      DeleteSnapshot: async ({ snapshot_id }) => {
        this.snapshots.delete(snapshot_id);
        return {};
      },
    };
  }

  node(node_id: string) {
    const abilities = [nodeCapability.stage, nodeCapability.expand];
    return {
      GetPluginInfo: async () => ({ name: this.name }),
      NodeGetInfo: async () => ({ node_id }),
      NodeGetCapabilities: async () => ({ capabilities: abilities.map((type) => ({ service: { type } })) }),
      NodeStageVolume: async ({ volume_id, staging_target_path, publish_context }) => {
        const { nodes, staged } = this.#volume(volume_id);
        this.#require(
          nodes.has(node_id) && fromPairs(publish_context)["at"] === node_id,
          "a volume is attached before it is staged",
        );
        staged.add(staging_target_path);
        return {};
      },
      NodePublishVolume: async ({ volume_id, staging_target_path, target_path, volume_context }) => {
        if (fromPairs(volume_context)["csi.storage.k8s.io/ephemeral"] === "true") return {};
        this.#require(
          this.#volume(volume_id).staged.has(staging_target_path),
          "a volume is staged before it is published",
        );
        this.#volume(volume_id).targets.add(target_path);
        return {};
      },
      NodeExpandVolume: async ({ volume_id, volume_path, capacity_range }) => {
        const { bytes, targets } = this.#volume(volume_id);
        this.#require(
          targets.has(volume_path) && bytes === capacity_range?.required_bytes,
          "a node expands after the controller",
        );
        return {};
      },
      NodeUnpublishVolume: async ({ volume_id, target_path }) => {
        this.volumes.get(volume_id)?.targets.delete(target_path);
        return {};
      },
      NodeUnstageVolume: async ({ volume_id, staging_target_path }) => {
        const { staged, targets } = this.#volume(volume_id);
        if (staged.delete(staging_target_path)) {
          this.#require(targets.size === 0, "a volume is unstaged after its last pod");
        }
        return {};
      },
    } satisfies CsiHandlers;
  }
}
