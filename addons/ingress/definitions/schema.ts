/** The types that the Gateway API's kinds share. */
import { allowEmpty, integer, list, object, oneOf, type Schema, text, withDefault } from "../../common/definitions.ts";

export * from "../../common/definitions.ts";

const label = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
const labels = `${label}(\\.${label})*`;

export const name = text(253);
export const namespace = text(63, label);
export const domain = text(253, labels);
export const hostname = text(253, `(\\*\\.)?${labels}`);
export const apiGroup = allowEmpty(text(253, `(${labels})?`));
export const kind = text(63, "[a-zA-Z]([-a-zA-Z0-9]*[a-zA-Z0-9])?");
export const port = integer(1, 65_535);
export const controller = text(253, `${labels}/[-\\w/.~%!$&'()*+,;=:]+`);
export const localReference = { "group!": apiGroup, "kind!": kind, "name!": name };

/** Returns the fields of an object reference whose group and kind default to `defaults`. */
export function referenceFields(defaults: { group: string; kind: string }): Record<string, Schema> {
  return {
    group: withDefault(defaults.group, apiGroup),
    kind: withDefault(defaults.kind, kind),
    "name!": name,
    namespace,
  };
}

const condition = object({
  "type!": text(316),
  "status!": oneOf("True", "False", "Unknown"),
  "reason!": text(1024, "[A-Za-z]([\\w,:]*\\w)?"),
  "message!": allowEmpty(text(32_768)),
  "lastTransitionTime!": { type: "string", format: "date-time" },
  observedGeneration: { type: "integer", format: "int64", minimum: 0 },
});
export const conditions = list(condition, 8, "type");
