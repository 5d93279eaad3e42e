import { duplicate, type FieldError, forbidden, invalid, required, tooMany } from "../field_errors.ts";
import type {
  CapacityRequestPolicyRange,
  Counter,
  Device,
  DeviceAttribute,
  DeviceCapacity,
  DeviceTaint,
  ResourceSlice,
  ResourceSliceSpec,
} from "../gen/types.ts";
import { labelValueProblems } from "../names.ts";
import { addQuantities, bigintValue, formatQuantity, parseQuantity } from "../quantity.ts";
import {
  duplicateDetector,
  each,
  maxBytes,
  maxItems,
  oneOf,
  validateDnsLabel,
  validateDnsSubdomain,
  validateEach,
  validateQualifiedName,
  validateRequired,
} from "./common.ts";
import { taintEffectsOf } from "./device_claims.ts";
import {
  itemsMax,
  validateAttributeName,
  validateBindingConditions,
  validateBoundedList,
  validatePoolName,
} from "./devices.ts";
import { validateImmutable } from "./meta.ts";
import { validateNodeSelector } from "./placement.ts";
import { validateCsiDriverName } from "./volume_sources.ts";
import type { Features } from "../versions/mod.ts";
import type { RuleContext } from "./types.ts";

export function validateResourceSlice(
  { spec }: ResourceSlice,
  _old: ResourceSlice | undefined,
  { features }: RuleContext,
): FieldError[] {
  const { pool, devices = [], sharedCounters } = spec;
  const hasOwnSlices = features.has("deviceCountersHaveOwnSlices");
  const isAdvanced = hasOwnSlices &&
    devices.some(({ taints, consumesCounters }) => taints !== undefined || consumesCounters !== undefined);
  const errors = [
    ...validateCsiDriverName(spec.driver, "spec.driver"),
    ...validatePoolName(pool.name, "spec.pool.name"),
    ...each(
      pool.resourceSliceCount > 0 ? [] : ["must be greater than zero"],
      "spec.pool.resourceSliceCount",
      pool.resourceSliceCount,
    ),
    ...each(
      pool.generation >= 0 ? [] : ["must be greater than or equal to zero"],
      "spec.pool.generation",
      pool.generation,
    ),
    ...validateSliceNodes(spec),
    ...validateBoundedList(
      devices,
      isAdvanced ? 64 : 128,
      "spec.devices",
      (device, at) => validateDevice(device, spec, at, features),
      "name",
    ),
    ...validateBoundedList(sharedCounters, 8, "spec.sharedCounters", ({ name, counters }, at) => [
      ...validateRequired(name, `${at}.name`, validateDnsLabel),
      ...validateCounters(counters, `${at}.counters`),
    ], "name"),
  ];
  if (hasOwnSlices && sharedCounters !== undefined && devices.length > 0) {
    errors.push(invalid("spec", "", "only one of `sharedCounters` or `devices` is allowed"));
  }
  return errors;
}

export function validateSliceUpdate({ spec }: ResourceSlice, { spec: old }: ResourceSlice): FieldError[] {
  return [
    ...validateImmutable(spec.pool.name, old.pool.name, "spec.pool.name"),
    ...validateImmutable(spec.driver, old.driver, "spec.driver"),
    ...validateImmutable(spec.nodeName, old.nodeName, "spec.nodeName"),
  ];
}

type NodeSelection = Pick<ResourceSliceSpec, "nodeName" | "nodeSelector" | "allNodes" | "perDeviceNodeSelection">;

/** Returns the node selection fields that are set, and their errors. @param emptyName the error for `nodeName: ""` */
function readNodeSelection(
  holder: NodeSelection,
  path: string,
  emptyName: string,
): { used: string[]; errors: FieldError[] } {
  const { nodeName, nodeSelector } = holder;
  const errors = [
    ...nodeName === undefined
      ? []
      : nodeName === ""
      ? [invalid(`${path}.nodeName`, "", emptyName)]
      : validateDnsSubdomain(nodeName, `${path}.nodeName`),
    ...nodeSelector === undefined ? [] : validateNodeSelector(nodeSelector, `${path}.nodeSelector`),
    ...(["allNodes", "perDeviceNodeSelection"] as const).filter((field) => holder[field] === false)
      .map((field) => invalid(`${path}.${field}`, false, "must be either unset or set to true")),
  ];
  const fields = ["nodeName", "nodeSelector", "allNodes", "perDeviceNodeSelection"] as const;
  return { used: fields.filter((field) => holder[field]).map((field) => `\`${field}\``), errors };
}

function validateSliceNodes(spec: ResourceSliceSpec): FieldError[] {
  const { used, errors } = readNodeSelection(spec, "spec", "must be either unset or set to a non-empty string");
  const terms = spec.nodeSelector?.nodeSelectorTerms;
  if (terms !== undefined && terms.length !== 1) {
    errors.push(invalid("spec.nodeSelector.nodeSelectorTerms", terms, "must have exactly one node selector term"));
  }
  const text = "exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required";
  if (used.length === 0) errors.push(required("spec", text));
  if (used.length > 1) errors.push(invalid("spec", `{${used.join(", ")}}`, `${text}, but multiple fields are set`));
  return errors;
}

function validateDeviceNodes(device: Device, slice: ResourceSliceSpec, path: string): FieldError[] {
  const when = "`perDeviceNodeSelection` is set to true in the ResourceSlice spec";
  if (slice.perDeviceNodeSelection !== true) {
    if ((device.nodeName ?? device.nodeSelector ?? device.allNodes) === undefined) return [];
    return [invalid(path, null, `\`nodeName\`, \`nodeSelector\` and \`allNodes\` can only be set if ${when}`)];
  }
  const { used, errors } = readNodeSelection(device, path, "must not be empty");
  const text = `exactly one of \`nodeName\`, \`nodeSelector\`, or \`allNodes\` is required when ${when}`;
  if (used.length === 0) errors.push(required(path, text));
  if (used.length > 1) errors.push(invalid(path, `{${used.join(", ")}}`, text));
  return errors;
}

function eachEntry<T>(
  map: Readonly<Record<string, T>> | undefined,
  path: string,
  keyLengthMax: number,
  check: (key: string, value: T, path: string) => FieldError[],
): FieldError[] {
  return Object.entries(map ?? {}).flatMap(([key, value]) => {
    const half = (keyLengthMax - 3) / 2;
    const truncatedKey = key.length > keyLengthMax
      ? `${key.slice(0, Math.ceil(half))}...${key.slice(-Math.floor(half))}`
      : key;
    return check(key, value, `${path}[${truncatedKey}]`);
  });
}

/** The maximum length of `domain/identifier`. */
const attributeNameMax = 63 + 1 + 32;

function validateDevice(device: Device, slice: ResourceSliceSpec, path: string, features: Features): FieldError[] {
  const { attributes = {}, capacity = {} } = device;
  const count = Object.keys(attributes).length + Object.keys(capacity).length;
  return [
    ...validateDnsLabel(device.name, `${path}.name`),
    ...each(
      count > itemsMax ? [`the total number of attributes and capacities must not exceed ${itemsMax}`] : [],
      path,
      count,
    ),
    ...eachEntry(
      attributes,
      `${path}.attributes`,
      attributeNameMax,
      (name, value, at) => [...validateAttributeName(name, at), ...validateAttribute(value, at)],
    ),
    ...eachEntry(capacity, `${path}.capacity`, attributeNameMax, (name, value, at) => [
      ...validateAttributeName(name, at),
      ...validatePolicy(value, device.allowMultipleAllocations === true, `${at}.requestPolicy`),
    ]),
    ...validateBoundedList(
      device.taints,
      features.has("deviceTaintsMayHaveNoEffect") ? 16 : 4,
      `${path}.taints`,
      (taint, at) => validateTaint(taint, at, features),
    ),
    ...validateBoundedList(device.consumesCounters, 2, `${path}.consumesCounters`, ({ counterSet, counters }, at) => [
      ...validateRequired(counterSet, `${at}.counterSet`, validateDnsLabel),
      ...validateCounters(counters, `${at}.counters`),
    ], "counterSet"),
    ...validateDeviceNodes(device, slice, path),
    ...validateBindingConditions(device, path),
  ];
}

function validateCounters(counters: Readonly<Record<string, Counter>> | undefined, path: string): FieldError[] {
  const count = Object.keys(counters ?? {}).length;
  if (count === 0) return [required(path)];
  return count > itemsMax
    ? [tooMany(path, count, itemsMax)]
    : eachEntry(counters, path, 63, (name, _, at) => validateDnsLabel(name, at));
}

export function validateTaint(
  { key, value = "", effect }: DeviceTaint,
  path: string,
  features: Features,
): FieldError[] {
  return [
    ...validateQualifiedName(key, `${path}.key`),
    ...each(labelValueProblems(value), `${path}.value`, value),
    ...oneOf(
      effect,
      `${path}.effect`,
      taintEffectsOf(features),
    ),
  ];
}

const number = "(0|[1-9]\\d*)";
const preRelease = "(0|[1-9]\\d*|\\d*[a-zA-Z-][\\da-zA-Z-]*)";
const semver = new RegExp(
  `^${number}\\.${number}\\.${number}(-${preRelease}(\\.${preRelease})*)?(\\+[\\da-zA-Z-]+(\\.[\\da-zA-Z-]+)*)?$`,
);

function validateAttribute(attribute: DeviceAttribute, path: string): FieldError[] {
  const { version } = attribute;
  const errors = [...maxBytes(attribute.string, 64, `${path}.string`), ...maxBytes(version, 64, `${path}.version`)];
  if (version !== undefined && !semver.test(version.slice(0, 1024))) {
    errors.push(invalid(`${path}.version`, version, "must be a string compatible with semver.org spec 2.0.0"));
  }
  const count = Object.keys(attribute).length;
  if (count === 0) errors.push(required(path, "exactly one value must be specified"));
  if (count > 1) errors.push(invalid(path, attribute, "exactly one value must be specified"));
  return errors;
}

function exceeds(a: string, b: string): boolean {
  return parseQuantity(a).nanos > parseQuantity(b).nanos;
}

function validatePolicy({ value, requestPolicy }: DeviceCapacity, isShared: boolean, path: string): FieldError[] {
  if (requestPolicy === undefined) return [];
  if (!isShared) return [forbidden(path, "allowMultipleAllocations must be true")];
  const { default: fallback, validValues, validRange } = requestPolicy;
  if (validValues !== undefined && validRange !== undefined) {
    return [
      forbidden(
        path,
        'exactly one policy can be specified, cannot specify "validValues" and "validRange" at the same time',
      ),
    ];
  }
  if (validValues === undefined && validRange === undefined) return [];
  if (fallback === undefined) {
    return [
      required(
        `${path}.default`,
        `required when ${validRange === undefined ? "validValues" : "validRange"} is defined`,
      ),
    ];
  }
  return validRange === undefined
    ? validateValues(validValues ?? [], fallback, value, `${path}.validValues`)
    : validateValidRange(validRange, fallback, value, `${path}.validRange`);
}

function validateValues(values: readonly string[], fallback: string, capacity: string, path: string): FieldError[] {
  const isRepeat = duplicateDetector();
  const whole = (text: string) => String(bigintValue(parseQuantity(text)));
  return [
    ...maxItems(values, 10, path),
    ...values.flatMap((value, i) =>
      i > 0 && exceeds(values[i - 1] ?? value, value)
        ? [invalid(`${path}[${i}]`, value, "values must be sorted in ascending order")]
        : []
    ),
    ...validateEach(values, path, (value, at) => [
      ...exceeds(value, capacity) ? [invalid(at, value, `option is larger than capacity value: ${capacity}`)] : [],
      ...isRepeat(whole(value)) ? [duplicate(at, whole(value))] : [],
    ]),
    ...values.some((value) => !exceeds(value, fallback) && !exceeds(fallback, value))
      ? []
      : [invalid(path, fallback, "default value is not valid according to the requestPolicy")],
  ];
}

function validateValidRange(
  range: Partial<CapacityRequestPolicyRange>,
  fallback: string,
  capacity: string,
  path: string,
): FieldError[] {
  const { min, max, step } = range;
  if (min === undefined) return [required(`${path}.min`, "required when validRange is defined")];
  const errors: FieldError[] = [];
  const refuse = (field: string, value: string, detail: string) =>
    errors.push(invalid(`${path}.${field}`, value, detail));
  if (exceeds(min, capacity)) refuse("min", min, `min is larger than capacity value: ${capacity}`);
  if (exceeds(min, fallback)) refuse("min", fallback, `default is less than min: ${min}`);
  if (max !== undefined) {
    if (exceeds(min, max)) refuse("max", min, `min is larger than max: ${max}`);
    if (exceeds(max, capacity)) refuse("max", max, `max is larger than capacity value: ${capacity}`);
    if (exceeds(fallback, max)) refuse("max", fallback, `default is more than max: ${max}`);
  }
  if (step === undefined) return errors;
  const whole = (text: string) => bigintValue(parseQuantity(text));
  if (whole(step) === 0n) return [...errors, invalid(`${path}.step`, step, "must be greater than zero")];
  const next = formatQuantity(addQuantities(parseQuantity(min), parseQuantity(step)));
  if (exceeds(next, capacity)) refuse("step", step, `one step ${next} is larger than capacity value: ${capacity}`);
  for (const value of max === undefined ? [fallback] : [fallback, max]) {
    if ((whole(value) - whole(min)) % whole(step) === 0n) continue;
    refuse("step", value, `value is not a multiple of a given step (${step}) from (${min})`);
  }
  return errors;
}
