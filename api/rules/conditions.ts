import { duplicate, type FieldError, invalid, notSupported, required } from "../field_errors.ts";
import type { Condition } from "../gen/types.ts";
import { duplicateDetector, maxBytes, unset, validateNonNegative, validateQualifiedName } from "./common.ts";

const statuses = ["False", "True", "Unknown"];
const reasonPattern = "[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?";
const reasonRegExp = new RegExp(`^${reasonPattern}$`);
const reasonText = "a condition reason must start with alphabetic character, optionally followed by a string of " +
  "alphanumeric characters or '_,:', and must end with an alphanumeric character or '_' (e.g. 'my_name',  or " +
  `'MY_NAME',  or 'MyName',  or 'ReasonA,ReasonB',  or 'ReasonA:ReasonB', regex used for validation is '${reasonPattern}')`;
const reasonBytesMax = 1024;
const messageBytesMax = 32 * 1024;

export function validateConditions(conditions: readonly Condition[] | undefined, path: string): FieldError[] {
  const isRepeat = duplicateDetector();
  return (conditions ?? []).flatMap((condition, i) => {
    const { type, status, reason, message } = condition;
    const at = `${path}[${i}]`;
    const errors = [
      ...isRepeat(type) ? [duplicate(`${at}.type`, type)] : [],
      ...validateQualifiedName(type, `${at}.type`),
      ...statuses.includes(status) ? [] : [notSupported(`${at}.status`, status, statuses)],
      ...validateNonNegative(condition.observedGeneration, `${at}.observedGeneration`)
        .map((error) => ({ ...error, message: error.message.replace(/0$/, "zero") })),
      ...maxBytes(reason, reasonBytesMax, `${at}.reason`),
      ...maxBytes(message, messageBytesMax, `${at}.message`),
    ];
    if (unset(condition.lastTransitionTime)) errors.push(required(`${at}.lastTransitionTime`));
    if (reason === "") errors.push(required(`${at}.reason`));
    else if (!reasonRegExp.test(reason)) errors.push(invalid(`${at}.reason`, reason, reasonText));
    return errors;
  });
}
