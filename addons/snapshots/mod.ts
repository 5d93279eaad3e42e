/** The snapshot CRDs and a class for local volumes. There is no pod: the controller manager does the work. */
import * as api from "../../api/snapshots.ts";
import { localProvisioner } from "../../api/volume_binding.ts";
import { aggregatedRole, type Manifest, manifest, rule } from "../common/manifests.ts";
import {
  type CelRule,
  crdBuilder,
  object,
  oneOf,
  type Schema,
  string,
  text,
  withDescription,
} from "../common/definitions.ts";

export function snapshotObjects(): Manifest[] {
  const state = { ReadyToUse: ".status.readyToUse" };
  return [
    definition(api.volumeSnapshotClasses, snapshotClass, { Driver: ".driver", DeletionPolicy: ".deletionPolicy" }),
    definition(api.volumeSnapshotContents, content, {
      ...state,
      RestoreSize: ".status.restoreSize",
      DeletionPolicy: ".spec.deletionPolicy",
      Driver: ".spec.driver",
      VolumeSnapshotClass: ".spec.volumeSnapshotClassName",
      VolumeSnapshot: ".spec.volumeSnapshotRef.name",
      VolumeSnapshotNamespace: ".spec.volumeSnapshotRef.namespace",
    }),
    definition(api.volumeSnapshots, snapshot, {
      ...state,
      SourcePVC: ".spec.source.persistentVolumeClaimName",
      SourceSnapshotContent: ".spec.source.volumeSnapshotContentName",
      RestoreSize: ".status.restoreSize",
      SnapshotClass: ".spec.volumeSnapshotClassName",
      SnapshotContent: ".status.boundVolumeSnapshotContentName",
      CreationTime: ".status.creationTime",
    }),
    aggregatedRole("view", "system:sauropod:snapshots-view", [
      rule("get list watch", api.snapshotGroup, "volumesnapshots"),
    ]),
    aggregatedRole("edit", "system:sauropod:snapshots-edit", [
      rule("create delete deletecollection patch update", api.snapshotGroup, "volumesnapshots"),
    ]),
    manifest(api.volumeSnapshotClasses, {
      name: "standard",
      annotations: { [api.defaultSnapshotClassAnnotation]: "true" },
    }, {
      driver: localProvisioner,
      deletionPolicy: "Delete",
    }),
  ];
}

const time: Schema = { type: "string", format: "date-time" };
const count: Schema = { type: "integer", format: "int64", minimum: 0 };
const policy = withDescription(
  "Whether the driver's snapshot is deleted with the VolumeSnapshot.",
  oneOf("Delete", "Retain"),
);
const progress = {
  readyToUse: withDescription("Whether a volume can be made from it.", { type: "boolean" }),
  error: withDescription("The latest failure. It is removed after a success.", object({ message: string, time })),
};

function staysOnceSet(field: string): CelRule {
  return [
    `!has(oldSelf.${field}) || (has(self.${field}) && self.${field} == oldSelf.${field})`,
    `${field} is immutable`,
  ];
}

function source(toTake: string, existing: string): Schema {
  const exactlyOneSource: CelRule = [
    `has(self.${toTake}) != has(self.${existing})`,
    `exactly one of ${toTake} and ${existing} must be set`,
  ];
  return object(
    {
      [toTake]: withDescription("What a new snapshot is taken of.", text(4096)),
      [existing]: withDescription("A snapshot that exists already.", text(4096)),
    },
    exactlyOneSource,
    staysOnceSet(toTake),
    staysOnceSet(existing),
  );
}

const snapshotClass = withDescription(
  "Which driver takes snapshots, and how.",
  object({
    "driver!": string,
    "deletionPolicy!": policy,
    parameters: { type: "object", additionalProperties: string },
  }),
);

const snapshot = withDescription(
  "A copy of a claim's volume at one time. A new claim can name it as its dataSource.",
  object({
    "spec!": object({
      "source!": source("persistentVolumeClaimName", "volumeSnapshotContentName"),
      volumeSnapshotClassName: withDescription("When absent, the default class of the volume's driver.", text(253)),
    }),
    status: object({
      ...progress,
      boundVolumeSnapshotContentName: string,
      creationTime: time,
      restoreSize: withDescription("The least that a claim must ask for.", { "x-kubernetes-int-or-string": true }),
      volumeGroupSnapshotName: string,
    }),
  }),
);

const content = withDescription(
  "A driver's snapshot, and the VolumeSnapshot that it belongs to.",
  object({
    "spec!": object({
      "driver!": string,
      "deletionPolicy!": policy,
      "source!": source("volumeHandle", "snapshotHandle"),
      sourceVolumeMode: oneOf("Block", "Filesystem"),
      volumeSnapshotClassName: string,
      "volumeSnapshotRef!": object({
        "namespace!": string,
        "name!": string,
        uid: string,
        apiVersion: string,
        kind: string,
        resourceVersion: string,
        fieldPath: string,
      }),
    }, staysOnceSet("sourceVolumeMode")),
    status: object({
      ...progress,
      snapshotHandle: string,
      creationTime: withDescription("Nanoseconds since 1970.", count),
      restoreSize: withDescription("Bytes.", count),
      volumeGroupSnapshotHandle: string,
    }),
  }),
);

const definition = crdBuilder("https://github.com/kubernetes-csi/external-snapshotter/pull/814");
