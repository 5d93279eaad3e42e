import { decodeValue } from "../../api/codec/mod.ts";
import { asRecord } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { apiVersionOf } from "../../api/resources.ts";
import type { GroupVersionKind } from "../../api/schema.ts";
import { typeOfKind } from "../protobuf/types.ts";
import type { Strategy } from "../registry/strategy.ts";

/** The part of a strategy that decodes an object after a webhook or a policy has changed it. */
export interface ObjectReader extends Pick<Strategy, "applyType" | "schemaVersion" | "setDefaults"> {
  readonly info: { readonly type: string };
  readonly codec: Pick<Strategy["codec"], "decodeValue">;
}

/** Returns the reader of a subresource's own kind. The options of a CONNECT request have no schema to check. */
export function readerOfKind(kind: GroupVersionKind): ObjectReader {
  const type = typeOfKind(apiVersionOf(kind), kind.kind) ?? "";
  return {
    info: { type },
    codec: {
      decodeValue: (value, fieldValidation) =>
        type === ""
          ? { object: asRecord(value), warnings: [] }
          : decodeValue<KubeObject>(value, type, { fieldValidation }),
    },
    setDefaults: () => {},
  };
}
