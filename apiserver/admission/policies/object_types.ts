/** The CEL types of the objects that a policy matches. */
import * as cel from "../../../api/cel/types.ts";
import type { ResourceInfo } from "../../../api/resources.ts";
import { type FieldType, findSchema, type ScalarKind, type SchemaVersion } from "../../../api/schema.ts";
import type { ResourceCatalog } from "../../catalog.ts";
import { schemaType } from "../../crd/cel_types.ts";
import { compileSchema } from "../../crd/schema.ts";

export function objectType(info: ResourceInfo, catalog: ResourceCatalog): cel.Type {
  const dynamic = catalog.dynamic(info.type);
  if (dynamic === undefined) return builtinType(info.type, "Object", catalog.features);
  const own = schemaType(compileSchema(dynamic.openApi(), null), "Object", true);
  if (own?.field === undefined) return cel.dyn;
  const metadata = builtinType("io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", "Object.metadata", catalog.features);
  return { ...own, field: (name) => name === "metadata" ? metadata : own.field?.(name) };
}

function builtinType(type: string, name: string, at: SchemaVersion): cel.Type {
  const schema = findSchema(type, at);
  if (schema === undefined || schema.opaque || schema.fields.size === 0) return cel.dyn;
  const field = (wanted: string) => {
    const found = schema.fields.get(wanted);
    return found && fieldType(found.type, `${name}.${wanted}`, at);
  };
  return { name, params: [], field };
}

const scalars: Partial<Readonly<Record<ScalarKind, cel.Type>>> = {
  string: cel.string,
  quantity: cel.string,
  bool: cel.bool,
  double: cel.double,
  bytes: cel.bytes,
  int32: cel.int,
  int64: cel.int,
  time: cel.timestamp,
  microtime: cel.timestamp,
};

function fieldType(type: FieldType, name: string, at: SchemaVersion): cel.Type {
  if (type.kind === "list") return cel.listOf(fieldType(type.of, name, at));
  if (type.kind === "map") return cel.mapOf(cel.string, fieldType(type.of, name, at));
  return type.kind === "ref" ? builtinType(type.type, name, at) : scalars[type.kind] ?? cel.dyn;
}
