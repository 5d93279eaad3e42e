/** Lists the fields of a kind from the server's OpenAPI document, which in the page has no descriptions. */
import { asRecord, getPath, isRecord, items, type Json, text } from "../../../../api/json_value.ts";
import { discover, findResource } from "./discovery.ts";
import { kubectlError } from "./errors.ts";
import { sortedEntries } from "./output/json.ts";
import { missingTypeText } from "./selection.ts";
import type { KubectlCommand } from "./session.ts";

export const explain: KubectlCommand = {
  summary: "list the fields of a kind and their types",
  examples: ["explain pod.spec.containers", "explain service.spec --recursive"],
  flags: { recursive: {} },
  async run(session) {
    const { given } = session;
    const [operand, ...surplus] = given.operands;
    if (operand === undefined) throw kubectlError(missingTypeText("explain"));
    if (surplus.length > 0) throw kubectlError("We accept only this format: explain RESOURCE");
    const [word = "", ...path] = operand.replace(/\.$/, "").split(".");
    const { group, version, kind } = findResource(await discover(session), word);
    if (group && `${path.join(".")}.`.startsWith(`${group}.`)) path.splice(0, group.split(".").length);
    const document = await session.request("GET", `/openapi/v3/${group ? `apis/${group}` : "api"}/${version}`);
    const schemas = asRecord(getPath(document, "components", "schemas"));
    let schema = Object.values(schemas).find((each) =>
      items(getPath(each, "x-kubernetes-group-version-kind")).map(asRecord).some((type) =>
        type.kind === kind && type.group === group
      )
    );
    session.print(`${group && `GROUP:      ${group}\n`}KIND:       ${kind}\nVERSION:    ${version}\n`);
    for (const name of path) {
      schema = getPath(elementOf(schema, schemas), "properties", name);
      if (!isRecord(schema)) throw kubectlError(`field "${name}" does not exist`);
    }
    if (path.length > 0) session.print(`FIELD: ${path.at(-1)} <${typeText(schema)}>\n`);

    function fieldLines(parent: unknown, ancestors: readonly Json[]): string[] {
      const element = elementOf(parent, schemas);
      if (ancestors.includes(element)) return [];
      return sortedEntries(asRecord(element.properties)).flatMap(([name, field]) => [
        `${name}\t<${typeText(field)}>${items(element.required).includes(name) ? " -required-" : ""}`,
        ...given.isSet("recursive") ? fieldLines(field, [...ancestors, element]) : [],
      ]).map((line) => `  ${line}`);
    }
    const lines = fieldLines(schema, []);
    if (lines.length > 0) session.print(["FIELDS:", ...lines, ""].join("\n"));
    session.printError(
      "(The descriptions of fields are not modelled: see https://kubernetes.io/docs/reference/kubernetes-api/)",
    );
  },
};

/** Returns the name of the schema to which a field refers, or an empty text. */
function referenceOf({ $ref, allOf }: Json): string {
  return text($ref ?? asRecord(items(allOf)[0]).$ref).replace("#/components/schemas/", "");
}

/** Looks through lists, maps and references. */
function elementOf(schema: unknown, schemas: Json): Json {
  const own = asRecord(schema);
  const inner = own.items ?? own.additionalProperties ?? schemas[referenceOf(own)];
  return isRecord(inner) ? elementOf(inner, schemas) : own;
}

function typeText(schema: unknown): string {
  const own = asRecord(schema);
  if (own.items) return `[]${typeText(own.items)}`;
  if (own.additionalProperties) return `map[string]${typeText(own.additionalProperties)}`;
  const name = referenceOf(own).split(".").at(-1);
  if (name === "Time" || name === "MicroTime") return "string";
  return name || text(own.type).replace(/^(object)?$/, "Object");
}
