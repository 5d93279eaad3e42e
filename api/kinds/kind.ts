import { omitUndefined } from "../../base/objects.ts";
import { getPath, text } from "../json_value.ts";
import type { KubeObject } from "../meta.ts";
import { apiVersionOf, type ResourceInfo } from "../resources.ts";
import { type SchemaRuleOptions, schemaRules } from "../rules/schema_rules.ts";
import type { Rules } from "../rules/types.ts";
import { nameOf } from "../table/cells.ts";
import { columns, type Printer } from "../table/columns.ts";
import type { Feature, Features } from "../versions/mod.ts";

/** The kind-specific behavior that the apiserver needs to serve one kind. */
export interface Kind {
  readonly info: ResourceInfo;
  /** The fields of a minimal valid object, apart from its apiVersion, kind and name. */
  readonly example: Readonly<Record<string, unknown>>;
  readonly rules: Rules;
  readonly printer: Printer;
  /** Returns the printer of a version of Kubernetes whose columns differ from those of `printer`. */
  readonly printerOf?: (features: Features) => Printer | undefined;
  /** Returns all fields that field selectors support, including unset ones, except name and namespace. */
  fields(object: KubeObject): Readonly<Record<string, string>>;
  /** Returns the selectable fields of a version of Kubernetes that has others than `fields`. */
  readonly fieldsOf?: (features: Features) => Kind["fields"] | undefined;
  /** PUT to a name that does not exist creates the object. */
  readonly createsOnUpdate: boolean;
  /** Whether a PUT without a resourceVersion overwrites the object. */
  readonly updatesUnconditionally: boolean;
  /** Whether DELETE returns the object rather than a Status. */
  readonly returnsDeleted: boolean;
  /** If set, a DELETE without a propagation policy orphans the dependents and returns this warning. */
  readonly orphans?: { readonly warning: string };
  /** If this feature is off, a create or update also writes the status, although the kind has `/status`. */
  readonly statusProtectedBy?: Feature;
  /** A top-level field that has no owners in managedFields. */
  readonly unowned?: string;
  /** Returns warnings about values that are valid but probably mistakes. @param old null for a create */
  warnings(next: KubeObject, old: KubeObject | null, features: Features): readonly string[];
  /** Returns the warnings for an update of `/status`. */
  statusWarnings?(next: KubeObject): readonly string[];
  /** Where kube-apiserver keeps the objects in etcd: `/registry/pods/`. */
  readonly prefix: string;
  /** Set if the objects are stored as another kind. */
  readonly storedAs?: AlternateVersion;
  /** Converts, in place, the fields of an object of an earlier API version. It leaves current objects as they are. */
  readonly convertEarlier?: (object: KubeObject) => void;
}

/** Converts to and from the kind under which objects are stored. Neither function modifies its argument. */
export interface AlternateVersion {
  readonly kind: Kind;
  read(stored: KubeObject): KubeObject;
  write(served: KubeObject): KubeObject;
}

/** The input of {@linkcode defineKind}. Omitted fields get common defaults. `T` is the decoded object's type. */
export interface KindDefinition<T extends KubeObject> {
  readonly example?: Readonly<Record<string, unknown>>;
  /** Additions to the rules that follow from the schema, or complete rules in their place. */
  readonly rules?: SchemaRuleOptions<T> | Rules<T>;
  readonly printer?: Printer;
  readonly printerOf?: Kind["printerOf"];
  readonly fields?: Kind["fields"];
  readonly fieldsOf?: Kind["fieldsOf"];
  readonly createsOnUpdate?: boolean;
  readonly updatesUnconditionally?: boolean;
  readonly returnsDeleted?: boolean;
  readonly orphans?: Kind["orphans"];
  readonly statusProtectedBy?: Feature;
  readonly unowned?: string;
  /** Returns warnings in upstream's wording. Shared ones are in `api/warnings/`. */
  readonly warnings?: (next: T, old: T | null, features: Features) => readonly string[];
  readonly statusWarnings?: (next: T) => readonly string[];
  /** The key prefix below `/registry/`, if it differs from the resource name. */
  readonly storedUnder?: string;
  readonly storedAs?: AlternateVersion;
  readonly convertEarlier?: Kind["convertEarlier"];
}

export function defineKind<T extends KubeObject>(info: ResourceInfo, definition: KindDefinition<T> = {}): Kind {
  const { rules = {}, storedAs, storedUnder = info.resource, warnings, convertEarlier, printerOf, fieldsOf } =
    definition;
  return {
    info,
    example: definition.example ?? {},
    rules: "validate" in rules ? rules : schemaRules(info, rules),
    printer: definition.printer ?? (storedAs === undefined ? plainPrinter : printerViaStoredKind(storedAs)),
    fields: definition.fields ?? (() => noFields),
    createsOnUpdate: definition.createsOnUpdate ?? false,
    updatesUnconditionally: definition.updatesUnconditionally ?? true,
    returnsDeleted: definition.returnsDeleted ?? false,
    ...omitUndefined({
      orphans: definition.orphans,
      statusProtectedBy: definition.statusProtectedBy,
      unowned: definition.unowned,
      storedAs,
      convertEarlier,
      printerOf,
      fieldsOf,
      statusWarnings: definition.statusWarnings as Kind["statusWarnings"],
    }),
    // The codec has already validated both objects as `T`.
    warnings: warnings === undefined
      ? () => []
      : (next, old, features) => warnings(next as T, old as T | null, features),
    prefix: `/registry/${storedUnder}/`,
  };
}

/** Returns `kind` as a view of `stored`, which is a later API version with no field that `kind` lacks. */
export function asVersionOf(stored: Kind, kind: Kind): Kind {
  const read = (object: KubeObject) => ({ ...object, apiVersion: apiVersionOf(kind.info) });
  return {
    ...kind,
    storedAs: { kind: stored, read, write: (object) => toCurrentVersion(stored, structuredClone(object)) },
  };
}

/** Converts an object of an earlier API version to `kind`, in place. */
export function toCurrentVersion({ info, convertEarlier }: Kind, object: KubeObject): KubeObject {
  convertEarlier?.(object);
  object.apiVersion = apiVersionOf(info);
  return object;
}

const noFields: Readonly<Record<string, string>> = Object.freeze({});

/** Upstream's default printer, which shows the creation time instead of the age. */
const plainPrinter: Printer = {
  columns: columns("Name", "Created At@"),
  cells: (it) => [nameOf(it), text(getPath(it, "metadata", "creationTimestamp"))],
};

/** Returns a printer that converts each object to its stored kind and uses that kind's printer. */
function printerViaStoredKind({ kind, write }: AlternateVersion): Printer {
  const { columns, cells } = kind.printer;
  return { columns, cells: (it, now) => cells({ ...write(it) }, now) };
}

/** Converts an object to another version of its resource. @param versions all kinds of that resource */
export function convertToVersion(versions: readonly Kind[], object: KubeObject, apiVersion: string): KubeObject {
  if (object.apiVersion === apiVersion) return object;
  const conversionOf = (version: string | undefined) =>
    versions.find(({ info }) => apiVersionOf(info) === version)?.storedAs;
  const stored = conversionOf(object.apiVersion)?.write(object) ?? object;
  return conversionOf(apiVersion)?.read(stored) ?? stored;
}
