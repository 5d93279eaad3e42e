/** Defaults and validation for LimitRanges. */
import { duplicate, type FieldError, forbidden, invalid, required } from "../field_errors.ts";
import type { LimitRange, LimitRangeItem } from "../gen/types.ts";
import { parseQuantity } from "../quantity.ts";
import { duplicateDetector, validateEach, validateQualifiedName } from "./common.ts";
import { mayOvercommit, roundToMilli, validateContainerResourceName, validateResourceName } from "./resource_lists.ts";

const lists = ["max", "min", "default", "defaultRequest", "maxLimitRequestRatio"] as const;

export function setLimitRangeDefaults({ spec }: LimitRange): void {
  for (const item of spec?.limits ?? []) {
    for (const list of lists) roundToMilli(item[list]);
    if (item.type !== "Container") continue;
    // The default limit falls back to max; the default request falls back to the default limit, then to min.
    const limits = { ...item.max, ...item.default };
    const requests = { ...item.min, ...limits, ...item.defaultRequest };
    if (Object.keys(limits).length > 0) item.default = limits;
    if (Object.keys(requests).length > 0) item.defaultRequest = requests;
  }
}

export function validateLimitRange({ spec }: LimitRange): FieldError[] {
  const isRepeat = duplicateDetector();
  return validateEach(spec?.limits, "spec.limits", (item, at) => [
    ...validateType(item.type, `${at}.type`),
    ...isRepeat(item.type) ? [duplicate(`${at}.type`, item.type)] : [],
    ...validateItem(item, at),
  ]);
}

function validateType(type: string, path: string): FieldError[] {
  const errors = validateQualifiedName(type, path);
  if (errors.length > 0 || type.includes("/") || ["Pod", "Container", "PersistentVolumeClaim"].includes(type)) {
    return errors;
  }
  return [invalid(path, type, "must be a standard limit type or fully qualified")];
}

function validateItem(given: LimitRangeItem, path: string): FieldError[] {
  const { default: _limits, defaultRequest: _requests, ...withoutDefaults } = given;
  const item: LimitRangeItem = given.type === "Pod" ? withoutDefaults : given;
  const checkName = ["Pod", "Container"].includes(item.type) ? validateContainerResourceName : validateResourceName;
  const errors = lists.flatMap((list) =>
    given[list] !== item[list]
      ? [forbidden(`${path}.${list}`, "may not be specified when `type` is 'Pod'")]
      : Object.keys(item[list] ?? {}).flatMap((name) => checkName(name, `${path}.${list}[${name}]`))
  );
  if (item.type === "PersistentVolumeClaim" && (item.min?.["storage"] ?? item.max?.["storage"]) === undefined) {
    errors.push(
      required(`${path}.limits`, "either minimum or maximum storage value is required, but neither was provided"),
    );
  }
  const names = new Set(lists.flatMap((list) => Object.keys(item[list] ?? {})));
  return errors.concat([...names].flatMap((name) => validateAmounts(item, name, path)));
}

type List = typeof lists[number];

/** Each row has a list that must not exceed another, the list to report the error under, and their display names. */
const order: readonly (readonly [low: List, high: List, reported: List, lowText: string, highText: string])[] = [
  ["min", "max", "min", "min", "max"],
  ["min", "defaultRequest", "defaultRequest", "min", "default request"],
  ["defaultRequest", "max", "defaultRequest", "default request", "max"],
  ["defaultRequest", "default", "defaultRequest", "default request", "default limit"],
  ["min", "default", "default", "min", "default"],
  ["default", "max", "default", "default", "max"],
];

function validateAmounts(item: LimitRangeItem, name: string, path: string): FieldError[] {
  const textOf = (list: List) => Object.hasOwn(item[list] ?? {}, name) ? item[list]?.[name] : undefined;
  const amount = (list: List) => {
    const text = textOf(list);
    return text === undefined ? NaN : Number(parseQuantity(text).nanos) / 1e9;
  };
  const refuse = (list: List, detail: string, shown = list) =>
    invalid(`${path}.${list}[${name}]`, textOf(shown), detail);
  const errors = order.filter(([low, high]) => amount(low) > amount(high)).map((
    [low, high, reported, lowText, highText],
  ) =>
    refuse(
      reported,
      `${lowText} value ${textOf(low)} is greater than ${highText} value ${textOf(high)}`,
      reported !== "default" ? reported : low === "min" ? low : high,
    )
  );
  const ratio = amount("maxLimitRequestRatio");
  const widest = amount("max") / amount("min");
  const shown = `ratio ${textOf("maxLimitRequestRatio")}`;
  if (ratio < 1) errors.push(refuse("maxLimitRequestRatio", `${shown} is less than 1`));
  if (ratio > widest) {
    errors.push(refuse("maxLimitRequestRatio", `${shown} is greater than max/min = ${widest.toFixed(6)}`));
  }
  if (!mayOvercommit(name) && Math.abs(amount("default") - amount("defaultRequest")) > 0) {
    const text = `default value ${textOf("default")} must equal to defaultRequest value ${
      textOf("defaultRequest")
    } in ${name}`;
    errors.push(refuse("defaultRequest", text));
  }
  return errors;
}
