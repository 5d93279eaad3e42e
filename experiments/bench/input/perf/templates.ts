/** Fills in the object templates of a scheduler_perf file, and checks the results against the API's schemas. */
import { dirname, resolve } from "node:path";
import { decodeValue } from "../../../../api/codec/mod.ts";
import { parseYaml, YamlSyntaxError } from "../../../../api/codec/yaml.ts";
import { asRecord, isRecord, text } from "../../../../api/json_value.ts";
import type { KubeObject } from "../../../../api/meta.ts";
import { apiVersionOf } from "../../../../api/resources.ts";
import { type FieldType, schemaOf } from "../../../../api/schema.ts";
import { ApiError } from "../../../../api/status.ts";
import { ValueError } from "../../../../base/values/mod.ts";
import { readUserFile } from "../../../../cluster/system/mod.ts";
import { compileTemplate, type TemplateData } from "../../../input/go_template.ts";
import * as limits from "../../limits.ts";
import { resourceOfKind } from "../workload.ts";

/** Says why a workload cannot run. It is skipped, and the file's others run. */
export class UnsupportedError extends Error {}

export interface TemplateUse<T> {
  readonly count: number;
  readonly params?: TemplateData | undefined;
  /** The kind that the operation needs. */
  readonly kind?: string;
  /** Completes an object. It may throw ValueError. */
  readonly finish?: (object: T) => T;
}

export class Templates {
  readonly #directory: string;
  readonly #sources = new Map<string, Promise<string>>();
  /** The objects by their text, so that equal ones are parsed once and are the same object. */
  readonly #objects = new Map<string, KubeObject>();

  constructor(configFile: string) {
    this.#directory = dirname(configFile);
  }

  resolve(path: string): string {
    return resolve(this.#directory, path);
  }

  /**
   * Returns an operation's objects by index. All are made now, so that no run fails half-way or measures the making.
   * @throws UnsupportedError, or CliError if the file cannot be read
   */
  async load<T extends KubeObject>(path: string, use: TemplateUse<T>): Promise<(index: number) => T> {
    const { count, params = [], kind, finish = (object: T) => object } = use;
    const source = await this.#sources.getOrInsertComputed(path, () => readUserFile(this.resolve(path)));
    const different = source.includes(".Index") ? count : Math.min(count, 1);
    try {
      if (different > limits.maxLivePods) throw new ValueError(`at most ${limits.maxLivePods} objects may use .Index`);
      const render = compileTemplate(source);
      const finished = new Map<KubeObject, T>();
      const objects = Array.from({ length: different }, (_, index) => {
        const yaml = render(new Map([...params, ["Index", index], ["Count", count]]));
        const object = this.#objects.getOrInsertComputed(`${kind} ${yaml}`, () => decoded(yaml, kind));
        // The cast is safe, because the object was decoded by the schema of the kind that the caller named.
        return finished.getOrInsertComputed(object, () => finish(object as T));
      });
      return (index) => objects[index] ?? objects[0] ?? {} as T;
    } catch (cause) {
      if (!(cause instanceof ValueError || cause instanceof YamlSyntaxError || cause instanceof ApiError)) throw cause;
      throw new UnsupportedError(`${path}: ${cause.message}`, { cause });
    }
  }
}

/** Decodes an object as the version that is served, because the files name those of their own release. */
function decoded(yaml: string, wanted: string | undefined): KubeObject {
  const value = asRecord(parseYaml(yaml).value);
  const kind = text(value.kind) || wanted;
  const info = resourceOfKind(kind);
  if (wanted !== undefined && kind !== wanted) throw new ValueError(`it is a ${kind}, not a ${wanted}`);
  if (info === undefined) throw new ValueError(kind ? `a workload cannot create a ${kind}` : "it has no kind");
  const fields = asRecord(withSchemaCase(value, { kind: "ref", type: info.type }));
  const typed = { ...fields, kind, apiVersion: apiVersionOf(info) };
  return decodeValue(typed, info.type, { fieldValidation: "Strict" }).object;
}

/** Spells field names as the schema does, because scheduler_perf matches them in any case and its templates rely on that. */
function withSchemaCase(value: unknown, type: FieldType): unknown {
  if (type.kind === "list" && Array.isArray(value)) return value.map((each) => withSchemaCase(each, type.of));
  if (type.kind !== "ref" || !isRecord(value)) return value;
  const { fields } = schemaOf(type.type);
  return Object.fromEntries(
    Object.entries(value).map(([key, each]) => {
      // A second spelling of a field stays as it is, so that the decoder refuses it.
      const field = fields.get(key) ??
        fields.values().find(({ name }) => name.toLowerCase() === key.toLowerCase() && !Object.hasOwn(value, name));
      return field === undefined ? [key, each] : [field.name, withSchemaCase(each, field.type)];
    }),
  );
}
