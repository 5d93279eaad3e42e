/** Defines DeviceTaintRule, which taints the devices that its selector matches (KEP-5055). */
import { type FieldError, tooMany } from "../field_errors.ts";
import type { DeviceTaintRule } from "../gen/types.ts";
import { asRecord, getPath, text } from "../json_value.ts";
import { deviceTaintRules } from "../resources.ts";
import { validateDnsLabel } from "../rules/common.ts";
import { validateTaint } from "../rules/device_slices.ts";
import { validatePoolName } from "../rules/devices.ts";
import { validateCsiDriverName } from "../rules/volume_sources.ts";
import { age, nameOf } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { formatAge } from "../table/duration.ts";
import { formatTime } from "../time.ts";
import { defineKind } from "./kind.ts";
import type { RuleContext } from "../rules/types.ts";

const conditionsMax = 8;

function check({ spec }: DeviceTaintRule, _old: DeviceTaintRule | undefined, { features }: RuleContext): FieldError[] {
  const { driver, pool, device } = spec.deviceSelector ?? {};
  const path = "spec.deviceSelector";
  return [
    ...driver === undefined ? [] : validateCsiDriverName(driver, `${path}.driver`),
    ...pool === undefined ? [] : validatePoolName(pool, `${path}.pool`),
    ...device === undefined ? [] : validateDnsLabel(device, `${path}.device`),
    ...validateTaint(spec.taint, "spec.taint", features),
  ];
}

export const deviceTaintRule = defineKind<DeviceTaintRule>(deviceTaintRules, {
  returnsDeleted: true,
  example: { spec: { taint: { key: "example.com/broken", effect: "NoSchedule" } } },
  rules: {
    generationOf: ["spec"],
    prepareForCreate: ({ spec }, { now }) => void (spec.taint.timeAdded ??= formatTime(now)),
    prepareForUpdate({ spec: { taint } }, { spec: { taint: old } }, { now }) {
      // A toleration's seconds count from the time at which the effect began.
      if (taint.effect !== old.effect && taint.timeAdded === old.timeAdded) delete taint.timeAdded;
      taint.timeAdded ??= formatTime(now);
    },
    check,
    checkStatus({ status }) {
      const count = status?.conditions?.length ?? 0;
      return count > conditionsMax ? [tooMany("status.conditions", count, conditionsMax)] : [];
    },
  },
  printer: {
    columns: columns("Name", "Key", "Value", "Effect", "TimeAdded", "Age"),
    cells(it, now) {
      const { key, value, effect, timeAdded } = asRecord(getPath(it, "spec", "taint"));
      return [nameOf(it), text(key), text(value), text(effect), formatAge(timeAdded, now), age(it, now)];
    },
  },
});
