/** Rules word their errors as the latest release does. This module restores the wording of earlier ones. */
import type { FieldError } from "../field_errors.ts";
import type { Feature, Features } from "../versions/mod.ts";
import { withGoSyntax } from "../go_syntax.ts";
import { withInternalValues } from "../internal_form.ts";

/** A pattern in `field: message`, and what earlier releases say in its place. */
type Rewording = readonly [current: RegExp, earlier: string];

const rewordings: Readonly<Partial<Record<Feature, readonly Rewording[]>>> = {
  EnvFiles: [[/, `secretKeyRef` or `fileKeyRef`$/, " or `secretKeyRef`"]],
  labelErrorsAreReworded: [
    [/(?<=(": |; |name part )must be no more than 63 )bytes(?=$|; )/g, "characters"],
    [/(?<=": )a valid label key(?= must consist of)/, "a qualified name"],
  ],
  validationIsTerser: [
    [/^status\.allocatedResourceStatuses:/, "status.allocatedResourceStatus:"],
    [/(?<=Forbidden: when `)hostUsers(?=` is false$)/, "pod.Spec.HostUsers"],
    [/^\S+onfig\.service\.(name|namespace): Required value$/, "$&: service $1 is required"],
    [/^\S+\.os\.name: Required value$/, "$&: cannot be empty"],
    [/^\S*conditions\[\d+\]\.(lastTransitionTime|reason): Required value$/, "$&: must be set"],
    [/^(\S*ownerReferences\.(kind|name|uid): Invalid value: "": )(?=must not be empty$)/, "$1$2 "],
    [
      /^(\S+-validations\[\d+\]\.(message|fieldPath): Invalid value: ".*": )(?=must (be non-empty if specified|not contain line breaks|be a valid path)$)/,
      "$1$2 ",
    ],
    [/^\S+\.openAPIV3Schema: Required value$/, "$&: schemas are required"],
    [/^spec\.(?:\S*[bB]ackend\.resource|parameters)\.(kind|name): Required value$/, "$&: $1 is required"],
    [/(?<=": )must be a valid CEL identifier$/, "name is not a valid CEL identifier"],
    [/^(status\.(uncountedTerminatedPods): .*: )must be(?= empty for finished job$)/, "$1$2 needs to be"],
    [/^(status\.(completionTime): .*: )must be equal to or after `startTime`$/, "$1$2 cannot be set before startTime"],
    [
      /^(\S+\.selectableFields: Invalid value: "": )(may only be set when )`?([\w.]+)`?/,
      "$1selectableFields $2$3",
    ],
    [
      /^(\S+\.dnsConfig\.searches\[\d+\]: .* regex used for validation is ')_\?[^']*'\)$/,
      String.raw`$1[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')`,
    ],
    [/(?<=Too many: \d+: must have at most 1 item)$/, "s"],
  ],
};

/** Returns the text of an error as the cluster's version words it. */
export function textInVersion(text: string, features: Features): string {
  return Object.entries(rewordings).flatMap(([feature, rows]) => features.has(feature as Feature) ? [] : rows)
    .reduce((result, [current, earlier]) => result.replace(current, earlier), text);
}

/** Returns the detail that earlier releases add to some `Required value` errors, whose paths no pattern can tell apart. */
export function emptyFieldDetail(features: Features): string {
  return features.has("validationIsTerser") ? "" : "must not be empty";
}

export function errorsInVersion(errors: readonly FieldError[], features: Features): FieldError[] {
  return errors.map((error) => {
    const text = `${error.field}: ${error.message}`;
    const earlier = textInVersion(text, features);
    if (earlier === text) return error;
    const end = earlier.startsWith(`${error.field}: `) ? error.field.length : earlier.indexOf(": ");
    return { ...error, field: earlier.slice(0, end), message: earlier.slice(end + 2) };
  });
}

/** Returns the errors about an object with the wording and the values that the cluster's version prints. */
export function objectErrorsInVersion(
  errors: readonly FieldError[],
  object: object,
  type: string,
  features: Features,
): readonly FieldError[] {
  const worded = errorsInVersion(errors, features);
  const printed = features.has("errorValuesAreJson") ? worded : withGoSyntax(worded, object, type, features);
  return withInternalValues(printed, object, type, features);
}
