/**
 * The used fields of `csi.v1` and `pluginregistration`. Messages of one shape share an entry; maps are lists of pairs.
 */
export const schema = {
  Pair: { key: [1, "string"], value: [2, "string"] },
  Empty: {},
  PluginInfo: {
    type: [1, "string"],
    name: [2, "string"],
    endpoint: [3, "string"],
    supported_versions: [4, "repeated string"],
  },
  RegistrationStatus: { plugin_registered: [1, "bool"], error: [2, "string"] },
  GetPluginInfoResponse: { name: [1, "string"], vendor_version: [2, "string"] },
  Capabilities: { capabilities: [1, "repeated Capability"] },
  Capability: { service: [1, "CapabilityType"] },
  CapabilityType: { type: [1, "enum"] },
  CapacityRange: { required_bytes: [1, "int64"] },
  Topology: { segments: [1, "repeated Pair"] },
  TopologyRequirement: { requisite: [1, "repeated Topology"], preferred: [2, "repeated Topology"] },
  VolumeCapability: { block: [1, "Empty"], mount: [2, "MountVolume"], access_mode: [3, "AccessMode"] },
  MountVolume: { fs_type: [1, "string"], mount_flags: [2, "repeated string"], volume_mount_group: [3, "string"] },
  AccessMode: { mode: [1, "enum"] },
  VolumeContentSource: { snapshot: [1, "Source"], volume: [2, "Source"] },
  Source: { id: [1, "string"] },
  Volume: {
    capacity_bytes: [1, "int64"],
    volume_id: [2, "string"],
    volume_context: [3, "repeated Pair"],
    content_source: [4, "VolumeContentSource"],
    accessible_topology: [5, "repeated Topology"],
  },
  CreateVolumeRequest: {
    name: [1, "string"],
    capacity_range: [2, "CapacityRange"],
    volume_capabilities: [3, "repeated VolumeCapability"],
    parameters: [4, "repeated Pair"],
    secrets: [5, "repeated Pair"],
    volume_content_source: [6, "VolumeContentSource"],
    accessibility_requirements: [7, "TopologyRequirement"],
    mutable_parameters: [8, "repeated Pair"],
  },
  CreateVolumeResponse: { volume: [1, "Volume"] },
  DeleteVolumeRequest: { volume_id: [1, "string"], secrets: [2, "repeated Pair"] },
  ControllerPublishVolumeRequest: {
    volume_id: [1, "string"],
    node_id: [2, "string"],
    volume_capability: [3, "VolumeCapability"],
    readonly: [4, "bool"],
    secrets: [5, "repeated Pair"],
    volume_context: [6, "repeated Pair"],
  },
  ControllerPublishVolumeResponse: { publish_context: [1, "repeated Pair"] },
  ControllerUnpublishVolumeRequest: { volume_id: [1, "string"], node_id: [2, "string"], secrets: [3, "repeated Pair"] },
  ControllerExpandVolumeRequest: {
    volume_id: [1, "string"],
    capacity_range: [2, "CapacityRange"],
    secrets: [3, "repeated Pair"],
    volume_capability: [4, "VolumeCapability"],
  },
  ControllerExpandVolumeResponse: { capacity_bytes: [1, "int64"], node_expansion_required: [2, "bool"] },
  ControllerModifyVolumeRequest: {
    volume_id: [1, "string"],
    secrets: [2, "repeated Pair"],
    mutable_parameters: [3, "repeated Pair"],
  },
  GetCapacityRequest: { parameters: [2, "repeated Pair"], accessible_topology: [3, "Topology"] },
  GetCapacityResponse: { available_capacity: [1, "int64"], maximum_volume_size: [2, "Int64Value"] },
  Int64Value: { value: [1, "int64"] },
  Timestamp: { seconds: [1, "int64"] },
  Snapshot: {
    size_bytes: [1, "int64"],
    snapshot_id: [2, "string"],
    source_volume_id: [3, "string"],
    creation_time: [4, "Timestamp"],
    ready_to_use: [5, "bool"],
  },
  SnapshotEntry: { snapshot: [1, "Snapshot"] },
  CreateSnapshotRequest: {
    source_volume_id: [1, "string"],
    name: [2, "string"],
    secrets: [3, "repeated Pair"],
    parameters: [4, "repeated Pair"],
  },
  DeleteSnapshotRequest: { snapshot_id: [1, "string"], secrets: [2, "repeated Pair"] },
  ListSnapshotsRequest: { snapshot_id: [4, "string"], secrets: [5, "repeated Pair"] },
  ListSnapshotsResponse: { entries: [1, "repeated SnapshotEntry"] },
  NodeGetInfoResponse: {
    node_id: [1, "string"],
    max_volumes_per_node: [2, "int64"],
    accessible_topology: [3, "Topology"],
  },
  NodeStageVolumeRequest: {
    volume_id: [1, "string"],
    publish_context: [2, "repeated Pair"],
    staging_target_path: [3, "string"],
    volume_capability: [4, "VolumeCapability"],
    secrets: [5, "repeated Pair"],
    volume_context: [6, "repeated Pair"],
  },
  NodeUnstageVolumeRequest: { volume_id: [1, "string"], staging_target_path: [2, "string"] },
  NodePublishVolumeRequest: {
    volume_id: [1, "string"],
    publish_context: [2, "repeated Pair"],
    staging_target_path: [3, "string"],
    target_path: [4, "string"],
    volume_capability: [5, "VolumeCapability"],
    readonly: [6, "bool"],
    secrets: [7, "repeated Pair"],
    volume_context: [8, "repeated Pair"],
  },
  NodeUnpublishVolumeRequest: { volume_id: [1, "string"], target_path: [2, "string"] },
  NodeExpandVolumeRequest: {
    volume_id: [1, "string"],
    volume_path: [2, "string"],
    capacity_range: [3, "CapacityRange"],
    staging_target_path: [4, "string"],
    volume_capability: [5, "VolumeCapability"],
    secrets: [6, "repeated Pair"],
  },
} as const;

/** The service, the request type and the response type of each call. */
export const methods = {
  GetInfo: ["pluginregistration.Registration", "Empty", "PluginInfo"],
  NotifyRegistrationStatus: ["pluginregistration.Registration", "RegistrationStatus", "Empty"],
  GetPluginInfo: ["csi.v1.Identity", "Empty", "GetPluginInfoResponse"],
  GetPluginCapabilities: ["csi.v1.Identity", "Empty", "Capabilities"],
  ControllerGetCapabilities: ["csi.v1.Controller", "Empty", "Capabilities"],
  CreateVolume: ["csi.v1.Controller", "CreateVolumeRequest", "CreateVolumeResponse"],
  DeleteVolume: ["csi.v1.Controller", "DeleteVolumeRequest", "Empty"],
  ControllerPublishVolume: ["csi.v1.Controller", "ControllerPublishVolumeRequest", "ControllerPublishVolumeResponse"],
  ControllerUnpublishVolume: ["csi.v1.Controller", "ControllerUnpublishVolumeRequest", "Empty"],
  ControllerExpandVolume: ["csi.v1.Controller", "ControllerExpandVolumeRequest", "ControllerExpandVolumeResponse"],
  ControllerModifyVolume: ["csi.v1.Controller", "ControllerModifyVolumeRequest", "Empty"],
  GetCapacity: ["csi.v1.Controller", "GetCapacityRequest", "GetCapacityResponse"],
  CreateSnapshot: ["csi.v1.Controller", "CreateSnapshotRequest", "SnapshotEntry"],
  DeleteSnapshot: ["csi.v1.Controller", "DeleteSnapshotRequest", "Empty"],
  ListSnapshots: ["csi.v1.Controller", "ListSnapshotsRequest", "ListSnapshotsResponse"],
  NodeGetCapabilities: ["csi.v1.Node", "Empty", "Capabilities"],
  NodeGetInfo: ["csi.v1.Node", "Empty", "NodeGetInfoResponse"],
  NodeStageVolume: ["csi.v1.Node", "NodeStageVolumeRequest", "Empty"],
  NodeUnstageVolume: ["csi.v1.Node", "NodeUnstageVolumeRequest", "Empty"],
  NodePublishVolume: ["csi.v1.Node", "NodePublishVolumeRequest", "Empty"],
  NodeUnpublishVolume: ["csi.v1.Node", "NodeUnpublishVolumeRequest", "Empty"],
  NodeExpandVolume: ["csi.v1.Node", "NodeExpandVolumeRequest", "Empty"],
} as const;

export const pluginCapability = { topology: 2 } as const;

export const controllerCapability = {
  create: 1,
  publish: 2,
  capacity: 4,
  snapshot: 5,
  listSnapshots: 6,
  clone: 7,
  publishReadOnly: 8,
  expand: 9,
  countsWriters: 13,
  modify: 14,
} as const;

export const nodeCapability = { stage: 1, expand: 3, countsWriters: 5, mountGroup: 6 } as const;

interface Pair {
  readonly key: string;
  readonly value: string;
}

export function toPairs(map: Readonly<Record<string, string>> = {}): Pair[] {
  return Object.entries(map).map(([key, value]) => ({ key, value }));
}

/** Converts pairs to a map with sorted keys, because Go serializes maps in random order. */
export function fromPairs(pairs: readonly Pair[] = []): Record<string, string> {
  return Object.fromEntries(pairs.toSorted((a, b) => a.key < b.key ? -1 : 1).map(({ key, value }) => [key, value]));
}
