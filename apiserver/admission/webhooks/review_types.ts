/** Checks the JSON types in a webhook's AdmissionReview, for which the generated schemas have no entry. */
import { decodeTyped, goJsonTypeName, TypeMismatchError } from "../../../api/codec/typed.ts";
import { getPath, isRecord } from "../../../api/json_value.ts";

interface GoType {
  /** `VERSION` stands for the version of the review. */
  readonly name: string;
  accepts(value: unknown): boolean;
  readonly element?: GoType;
}

const string: GoType = { name: "string", accepts: (value) => typeof value === "string" };

const bytes: GoType = {
  name: "[]uint8",
  accepts: (value) => typeof value === "string" || Array.isArray(value),
  element: { name: "uint8", accepts: Number.isInteger },
};

const structs: readonly (readonly [name: string, path: string[], fields: Record<string, GoType>])[] = [
  ["AdmissionReview", [], { request: { name: "VERSION.AdmissionRequest", accepts: isRecord } }],
  ["AdmissionResponse", ["response"], {
    uid: { ...string, name: "types.UID" },
    allowed: { name: "bool", accepts: (value) => typeof value === "boolean" },
    status: { name: "v1.Status", accepts: isRecord },
    patch: bytes,
    patchType: { ...string, name: "VERSION.PatchType" },
    auditAnnotations: { name: "map[string]string", accepts: isRecord, element: string },
    warnings: { name: "[]string", accepts: Array.isArray, element: string },
  }],
  ["Status", ["response", "status"], { reason: { ...string, name: "v1.StatusReason" } }],
];

function* mismatches(value: unknown, type: GoType): Generator<readonly [got: string, expected: string]> {
  if (value === undefined || value === null) return;
  if (!type.accepts(value)) yield [goJsonTypeName(value), type.name];
  else if (type.element !== undefined && typeof value === "object") {
    for (const item of Object.values(value)) yield* mismatches(item, type.element);
  }
}

/** Returns Go's error for a field that it cannot decode, if there is one. Any field may be null. */
export function reviewTypeError(review: unknown, version: string): string | undefined {
  for (const [struct, path, fields] of structs) {
    for (const [name, type] of Object.entries(fields)) {
      for (const [got, expected] of mismatches(getPath(review, ...path, name), type)) {
        const field = `${[struct, ...path, name].join(".")} of type ${expected.replace("VERSION", version)}`;
        return `json: cannot unmarshal ${got} into Go struct field ${field}`;
      }
    }
  }
  return statusTypeError(getPath(review, "response", "status"));
}

function statusTypeError(status: unknown): string | undefined {
  try {
    if (isRecord(status)) decodeTyped(status, "io.k8s.apimachinery.pkg.apis.meta.v1.Status");
    return undefined;
  } catch (error) {
    if (!(error instanceof TypeMismatchError)) throw error;
    return error.message.replace(/Go struct field \w+/, "$&.response.status");
  }
}
