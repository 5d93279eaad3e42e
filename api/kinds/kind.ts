import { omitUndefined } from "../../base/objects.ts";
import { dig, text } from "../json_value.ts";
import type { KubeObject } from "../meta.ts";
import { apiVersionOf, type ResourceInfo } from "../resources.ts";
import { type SchemaRuleOptions, schemaRules } from "../rules/schema_rules.ts";
import type { Rules } from "../rules/types.ts";
import { nameOf } from "../table/cells.ts";
import { columns, type Printer } from "../table/columns.ts";

/** All that is special about one kind of object, for whoever serves it. */
export interface Kind {
  readonly info: ResourceInfo;
  /** The least that an object says beside its type and a name. */
  readonly example: Readonly<Record<string, unknown>>;
  readonly rules: Rules;
  readonly printer: Printer;
  /**
   * Returns every field that selectors may ask for beside name and namespace, also those that the object leaves out.
   */
  fields(object: KubeObject): Readonly<Record<string, string>>;
  /** PUT to a name that does not exist creates the object. */
  readonly createsOnUpdate: boolean;
  /** PUT without a resourceVersion overwrites. */
  readonly updatesUnconditionally: boolean;
  /** DELETE answers with the object rather than a Status. */
  readonly returnsDeleted: boolean;
  /** Where a client does not say what becomes of the dependents, they stay, and the client is told so in these words. */
  readonly orphans?: { readonly warning: string };
  /** A top-level field that has no owners in managedFields. */
  readonly unowned?: string;
  /** For whoever uses the kind at all; "" for nothing. */
  readonly deprecated: string;
  /** For whoever writes the object: what is taken, but hardly meant. @param old null for a new object */
  warnings(next: KubeObject, old: KubeObject | null): readonly string[];
  /** Where kube-apiserver keeps the objects in etcd: `/registry/pods/`. */
  readonly prefix: string;
  /** Absent: what is stored is what is served. */
  readonly storedAs?: OtherFace;
}

/** For a second way to show what another kind stores. Neither function changes what it is given. */
export interface OtherFace {
  readonly kind: Kind;
  read(stored: KubeObject): KubeObject;
  write(served: KubeObject): KubeObject;
}

/** A kind as its file says it: what is left out is as it is for most. `T` is what the schema makes of the objects. */
export interface KindDefinition<T extends KubeObject> {
  readonly example?: Readonly<Record<string, unknown>>;
  /** Additions to the rules that follow from the schema, or complete rules in their place. */
  readonly rules?: SchemaRuleOptions<T> | Rules<T>;
  readonly printer?: Printer;
  readonly fields?: Kind["fields"];
  readonly createsOnUpdate?: boolean;
  readonly updatesUnconditionally?: boolean;
  readonly returnsDeleted?: boolean;
  readonly orphans?: Kind["orphans"];
  readonly unowned?: string;
  readonly deprecated?: string;
  /** In upstream's words; common ones are in `api/warnings/`. */
  readonly warnings?: (next: T, old: T | null) => readonly string[];
  /** Under `/registry/`, where that is not the resource's name. */
  readonly storedUnder?: string;
  readonly storedAs?: OtherFace;
}

export function defineKind<T extends KubeObject>(info: ResourceInfo, definition: KindDefinition<T> = {}): Kind {
  const { rules = {}, storedAs, storedUnder = info.resource, warnings } = definition;
  return {
    info,
    example: definition.example ?? {},
    rules: "validate" in rules ? rules : schemaRules(info, rules),
    printer: definition.printer ?? (storedAs === undefined ? plainPrinter : printerOfFace(storedAs)),
    fields: definition.fields ?? (() => noFields),
    createsOnUpdate: definition.createsOnUpdate ?? false,
    updatesUnconditionally: definition.updatesUnconditionally ?? true,
    returnsDeleted: definition.returnsDeleted ?? false,
    ...omitUndefined({ orphans: definition.orphans, unowned: definition.unowned, storedAs }),
    deprecated: definition.deprecated ?? "",
    // The codec has seen to it that what comes here is a `T`, as for the rules.
    warnings: warnings === undefined ? () => [] : (next, old) => warnings(next as T, old as T | null),
    prefix: `/registry/${storedUnder}/`,
  };
}

const noFields: Readonly<Record<string, string>> = Object.freeze({});

/** When rather than how long ago: what upstream prints of kinds without a printer. */
const plainPrinter: Printer = {
  columns: columns("Name", "Created At@"),
  cells: (it) => [nameOf(it), text(dig(it, "metadata", "creationTimestamp"))],
};

/** The columns of what is stored, and the cells too. */
function printerOfFace({ kind, write }: OtherFace): Printer {
  const { columns, cells } = kind.printer;
  return { columns, cells: (it, now) => cells({ ...write(it) }, now) };
}

/** The object under another version of its resource. @param versions all kinds of that resource */
export function convertBetween(versions: readonly Kind[], object: KubeObject, apiVersion: string): KubeObject {
  if (object.apiVersion === apiVersion) return object;
  const faceOf = (version: string | undefined) => versions.find(({ info }) => apiVersionOf(info) === version)?.storedAs;
  const stored = faceOf(object.apiVersion)?.write(object) ?? object;
  return faceOf(apiVersion)?.read(stored) ?? stored;
}
