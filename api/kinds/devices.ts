/** Defines the dynamic resource allocation (DRA) kinds. */
import type { DeviceClass, ResourceClaimTemplate, ResourceSlice, ResourceV1ResourceClaim } from "../gen/types.ts";
import { asRecord, getPath, items, text } from "../json_value.ts";
import { deviceClasses, resourceClaims, resourceClaimTemplates, resourceSlices } from "../resources.ts";
import { setResourceClaimDefaults, validateClaim, validateDeviceClaimStatus } from "../rules/device_claims.ts";
import { validateResourceSlice, validateSliceUpdate } from "../rules/device_slices.ts";
import { validateDeviceClass } from "../rules/devices.ts";
import { validateTemplateMeta } from "../rules/meta.ts";
import type { RuleContext } from "../rules/types.ts";
import { age, isTerminating, nameOf } from "../table/cells.ts";
import { columns, type Printer } from "../table/columns.ts";
import { formatTime } from "../time.ts";
import { defineKind, type Kind } from "./kind.ts";

const namedPrinter: Printer = {
  columns: columns("Name", "Age"),
  cells: (it, now) => [nameOf(it), age(it, now)],
};

export const deviceClass = defineKind<DeviceClass>(deviceClasses, {
  returnsDeleted: true,
  example: { spec: {} },
  rules: { generationOf: ["spec"], check: validateDeviceClass },
  printer: namedPrinter,
});

export const resourceClaim = defineKind<ResourceV1ResourceClaim>(resourceClaims, {
  returnsDeleted: true,
  example: { spec: { devices: { requests: [{ name: "r", exactly: { deviceClassName: "c" } }] } } },
  rules: {
    fixed: ["spec"],
    setDefaults: ({ spec, status }) => setResourceClaimDefaults(spec, status),
    check: ({ spec }, _old, { features }) => validateClaim(spec, "spec", features),
    checkStatus: validateDeviceClaimStatus,
  },
  printer: {
    columns: columns("Name", "State", "Age"),
    cells: (it, now) => {
      const allocated = getPath(it, "status", "allocation") !== undefined;
      const states = [
        ...(isTerminating(it) ? ["deleted"] : allocated ? [] : ["pending"]),
        ...(allocated ? ["allocated"] : []),
        ...(items(getPath(it, "status", "reservedFor")).length > 0 ? ["reserved"] : []),
      ];
      return [nameOf(it), states.join(","), age(it, now)];
    },
  },
});

export const resourceClaimTemplate = defineKind<ResourceClaimTemplate>(resourceClaimTemplates, {
  returnsDeleted: true,
  example: { spec: resourceClaim.example },
  rules: {
    fixed: ["spec"],
    setDefaults: ({ spec }) => setResourceClaimDefaults(spec.spec),
    check: (
      { spec },
      _old,
      { features },
    ) => [...validateTemplateMeta(spec.metadata, "spec.metadata"), ...validateClaim(spec.spec, "spec.spec", features)],
  },
  printer: namedPrinter,
});

export const resourceSlice = defineKind<ResourceSlice>(resourceSlices, {
  returnsDeleted: true,
  example: {
    spec: { driver: "d.example.com", nodeName: "n", pool: { name: "n", generation: 1, resourceSliceCount: 1 } },
  },
  rules: {
    generationOf: ["spec"],
    anyGenerateName: true,
    check: validateResourceSlice,
    checkUpdate: validateSliceUpdate,
    prepareForCreate: timestampTaints,
    prepareForUpdate: (next, _, context) => timestampTaints(next, context),
  },
  printer: {
    columns: columns("Name", "Node", "Driver", "Pool", "Age"),
    cells: (it, now) => {
      const spec = asRecord(it["spec"]);
      const node = text(spec["nodeName"]);
      return [nameOf(it), node, text(spec["driver"]), text(getPath(spec, "pool", "name")), age(it, now)];
    },
  },
  fields: sliceFields("nodeName", "driver"),
  fieldsOf: (features) =>
    features.has("slicesAreSelectableByPool") ? sliceFields("nodeName", "driver", "pool.name") : undefined,
});

function sliceFields(...paths: string[]): Kind["fields"] {
  return (it) =>
    Object.fromEntries(paths.map((path) => [`spec.${path}`, text(getPath(it, "spec", ...path.split(".")))]));
}

/** Defaults each device taint's `timeAdded`, from which `tolerationSeconds` is counted. */
function timestampTaints({ spec }: ResourceSlice, { now }: RuleContext): void {
  for (const taint of (spec?.devices ?? []).flatMap(({ taints }) => taints ?? [])) taint.timeAdded ??= formatTime(now);
}
