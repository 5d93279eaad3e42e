/** This module defines the kinds of CSI: drivers, their nodes, capacities and attachments. */
import type { CSIDriver, CSINode, CSIStorageCapacity, VolumeAttachment } from "../gen/types.ts";
import { asRecord, asStrings, equalJson, getPath, items, text } from "../json_value.ts";
import { csiDrivers, csiNodes, csiStorageCapacities, volumeAttachments } from "../resources.ts";
import { bumpGeneration, ensureSpec } from "../rules/generic.ts";
import { validateImmutable } from "../rules/meta.ts";
import {
  validateAttachment,
  validateAttachmentStatus,
  validateCapacity,
  validateCsiNode,
  validateCsiNodeUpdate,
  validateDriver,
} from "../rules/storage.ts";
import { setVolumeSourceDefaults } from "../rules/volume_sources.ts";
import type { RuleContext } from "../rules/types.ts";
import { age, nameOf, truncatedList } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { nodeLabelSelectorWarnings } from "../warnings/node_labels.ts";
import { defineKind } from "./kind.ts";

export const csiDriver = defineKind<CSIDriver>(csiDrivers, {
  returnsDeleted: true,
  updatesUnconditionally: false,
  example: { spec: {} },
  rules: {
    anyGenerateName: true,
    prepareForUpdate: (next, old) => equalJson(next.spec, old.spec) ? undefined : bumpGeneration(next, old, "spec"),
    setDefaults(object) {
      const spec = ensureSpec(object);
      spec.attachRequired ??= true;
      spec.podInfoOnMount ??= false;
      spec.storageCapacity ??= false;
      spec.fsGroupPolicy ??= "ReadWriteOnceWithFSType";
      spec.requiresRepublish ??= false;
      spec.seLinuxMount ??= false;
      if ((spec.volumeLifecycleModes ?? []).length === 0) spec.volumeLifecycleModes = ["Persistent"];
    },
    check: validateDriver,
    checkUpdate: ({ spec }, old) => [
      // The path is misspelt upstream.
      ...validateImmutable(spec.attachRequired, old.spec.attachRequired, "spec.attachedRequired"),
      ...validateImmutable(spec.volumeLifecycleModes, old.spec.volumeLifecycleModes, "spec.volumeLifecycleModes"),
    ],
  },
  printer: {
    columns: columns(
      "Name",
      "AttachRequired?",
      "PodInfoOnMount?",
      "StorageCapacity?",
      "TokenRequests",
      "RequiresRepublish?",
      "Modes",
      "Age",
    ),
    cells: (it, now) => {
      const spec = asRecord(it["spec"]);
      const audiences = items(spec["tokenRequests"]).map((request) => text(getPath(request, "audience")));
      return [
        nameOf(it),
        spec["attachRequired"] !== false,
        spec["podInfoOnMount"] === true,
        spec["storageCapacity"] === true,
        truncatedList(audiences, audiences.length),
        spec["requiresRepublish"] === true,
        asStrings(spec["volumeLifecycleModes"]).join(",") || "<none>",
        age(it, now),
      ];
    },
  },
});

/** Empties the status, whose only field is behind the gate CSIVolumeHealth. */
function resetNodeStatus(object: CSINode, { features }: RuleContext): void {
  if (features.has("csiNodesHaveStatus")) object.status = {};
}

export const csiNode = defineKind<CSINode>(csiNodes, {
  rules: {
    check: validateCsiNode,
    checkUpdate: validateCsiNodeUpdate,
    prepareForCreate: resetNodeStatus,
    prepareForUpdate: (next, _, context) => resetNodeStatus(next, context),
  },
  returnsDeleted: true,
  updatesUnconditionally: false,
  example: { spec: { drivers: [{ name: "d.example.com", nodeID: "n" }] } },
  printer: {
    columns: columns("Name", "Drivers#", "Age"),
    cells: (it, now) => [nameOf(it), items(getPath(it, "spec", "drivers")).length, age(it, now)],
  },
});

export const csiStorageCapacity = defineKind<CSIStorageCapacity>(csiStorageCapacities, {
  updatesUnconditionally: false,
  example: { storageClassName: "standard" },
  warnings: ({ nodeTopology }) => nodeLabelSelectorWarnings(nodeTopology, "nodeTopology"),
  rules: { fixed: ["storageClassName", "nodeTopology"], check: validateCapacity },
});

export const volumeAttachment = defineKind<VolumeAttachment>(volumeAttachments, {
  returnsDeleted: true,
  updatesUnconditionally: false,
  example: {
    spec: { attacher: "d.example.com", nodeName: "n", source: { persistentVolumeName: "v" } },
  },
  rules: {
    fixed: ["spec"],
    setDefaults: ({ spec }) => spec.source.inlineVolumeSpec && setVolumeSourceDefaults(spec.source.inlineVolumeSpec),
    check: validateAttachment,
    checkStatus: validateAttachmentStatus,
  },
  printer: {
    columns: columns("Name", "Attacher", "PV", "Node", "Attached?", "Age")
      .map((column) => column.name === "Attacher" ? { ...column, format: "name" } : column),
    cells: (it, now) => [
      nameOf(it),
      text(getPath(it, "spec", "attacher")),
      text(getPath(it, "spec", "source", "persistentVolumeName")),
      text(getPath(it, "spec", "nodeName")),
      getPath(it, "status", "attached") === true,
      age(it, now),
    ],
  },
});
