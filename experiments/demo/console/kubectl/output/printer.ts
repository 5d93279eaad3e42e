/** Prints objects in the format of `--output`. */
import { sortKeys } from "../../../../../api/json_value.ts";
import type { KubeObject } from "../../../../../api/meta.ts";
import { needsInstalledVersion } from "../../types.ts";
import { kubectlError } from "../errors.ts";
import type { KubectlSession } from "../session.ts";
import { compileGoTemplate } from "./go_template.ts";
import { jsonText } from "./json.ts";
import { compileJsonPath } from "./json_path.ts";
import { yamlText } from "./yaml.ts";

export const outputFlags = {
  output: { short: "-o", value: "yaml|json|name|jsonpath=...|go-template=..." },
  template: { value: "<template>" },
} as const;

const formats =
  "go-template go-template-file json jsonpath jsonpath-as-json jsonpath-file kyaml name template templatefile yaml"
    .split(" ");

export type Printer = (value: object) => void;

export function formatOf({ given }: KubectlSession): { format: string; template: string } {
  const flag = given.text("template");
  const [format = "", ...rest] = (given.text("output") || (flag ? "go-template" : "")).split("=");
  return { format: /^(yaml|json)$/i.test(format) ? format.toLowerCase() : format, template: flag || rest.join("=") };
}

/**
 * Returns null for the default format and for `name`, which each command prints in its own way.
 * @param otherFormats what else the real command has
 */
export function printerOf(session: KubectlSession, otherFormats: readonly string[] = []): Printer | null {
  const { format, template } = formatOf(session);
  if (format === "" || format === "name") return null;
  if (format === "json") return (value) => session.print(jsonText(value, 4));
  if (format === "yaml") {
    let count = 0;
    return (value) => session.write(`${count++ > 0 ? "---\n" : ""}${yamlText(value)}`);
  }
  if (["jsonpath", "go-template", "template"].includes(format)) {
    if (template === "") throw kubectlError("template format specified but no template given");
    const render = (format === "jsonpath" ? compileJsonPath : compileGoTemplate)(template);
    return (value) => session.write(render(sortKeys(value)));
  }
  const allowed = [...formats, ...otherFormats].sort();
  if (allowed.includes(format)) throw needsInstalledVersion(`The output format ${format}`);
  throw kubectlError(
    `unable to match a printer suitable for the output format "${session.given.text("output")}", allowed formats are: ${
      allowed.join(",")
    }`,
  );
}

export function withoutManagedFields(object: KubeObject): KubeObject {
  const { managedFields: _hidden, ...metadata } = object.metadata ?? {};
  return { ...object, metadata };
}

export function listOf(objects: readonly KubeObject[], metadata: object = { resourceVersion: "" }): object {
  return { apiVersion: "v1", kind: "List", metadata, items: objects.map(withoutManagedFields) };
}
