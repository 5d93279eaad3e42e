import { deepStrictEqual as equal, throws } from "node:assert/strict";
import fc from "fast-check";
import { stringify } from "yaml";
import { parseYaml } from "../../../api/codec/yaml.ts";
import { getPath } from "../../../api/json_value.ts";
import { parseManifests, parseManifestText } from "./manifest_text.ts";

const map = (name: string) => `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\n`;
const names = (text: string) => parseManifestText(text).map(({ metadata }) => metadata?.name);

Deno.test("parseManifestText() splits YAML documents and expands lists, also in text pasted from Markdown", () => {
  equal(names(`# a comment\n---\n${map("a")}--- # more\n${map("b")}---\n`), ["a", "b"]);
  equal(names(`{"apiVersion":"v1","kind":"List","items":[{"apiVersion":"v1","kind":"Pod","metadata":{"name":"c"}}]}`), [
    "c",
  ]);
  equal(names(`\`\`\`yaml\n${map("a").replaceAll(": ", ":\u00a0")}\`\`\`\n`), ["a"]);
});

Deno.test("parseManifestText() names the line of the file, not of the document", () => {
  throws(() => parseManifestText(`${map("a")}---\n${map("b")}---\nkind: [\n`), /line 10/);
  throws(() => parseManifestText(`${map("a")}---\n\nname: b\n`), /^TypeError: line 6: not a Kubernetes object/);
});

Deno.test("parseManifestText() rejects a document whose apiVersion or kind is not a string", () => {
  for (const text of ["apiVersion: 1\nkind: ConfigMap\n", "apiVersion: v1\nkind:\n"]) {
    throws(() => parseManifestText(text), /^TypeError: line 1: not a Kubernetes object/, text);
  }
});

Deno.test("parseManifests() gives each item of a list its line, and reads anchors across items", () => {
  const item = (name: string) => `- apiVersion: v1\n  kind: ConfigMap\n  metadata: ${name}\n`;
  const list = (...items: string[]) => `apiVersion: v1\nitems:\n${items.map(item).join("")}kind: List\n`;
  equal([...parseManifests(list("{ name: a }", "{ name: b }"))].map(({ line }) => line), [3, 6]);
  equal(names(list("&same { name: a }", "*same")), ["a", "a"]);
  throws(() => parseManifestText(list("{ name: a }", "{ name: b ]")), /line 8/);
});

Deno.test("parseManifestText() reads a list item by item as it reads it whole, whatever its strings hold", () => {
  const tricky = fc.constantFrom("\n- a", "\nkind: x\n", "items:\n- ", "\n        {", "\n    ]", "# c", "\n\n");
  const text = fc.array(fc.oneof(tricky, fc.string()), { maxLength: 4 }).map((parts) => parts.join(""));
  const object = fc.array(text, { maxLength: 3 }).map((texts) => ({ apiVersion: "v1", kind: "A", items: texts }));
  fc.assert(
    fc.property(fc.array(object, { maxLength: 4 }), (items) => {
      const list = { apiVersion: "v1", items, kind: "List" };
      const yaml = stringify(list, { indentSeq: false, aliasDuplicateObjects: false });
      for (const each of [yaml, yaml.replaceAll("\n", "\r\n"), JSON.stringify(list, null, 4)]) {
        equal(parseManifestText(each), getPath(parseYaml(each).value, "items"));
      }
    }),
    { seed: 1, numRuns: 200 },
  );
});

Deno.test("parseManifestText() says what a document lacks, and repeats none of its values", () => {
  const cases = [
    ["kind: Secret\nstringData: { a: hunter2 }", /no apiVersion \(its keys: kind, stringData\)$/],
    ["adminPassword: hunter2", /chart's values/],
    ['{ "selfLink": "hunter2", "Items": [] }', /old kubectl/],
    ["hunter2", /a single value/],
    ["- hunter2", /a list/],
    ["a: *hunter2", /line 1: unknown anchor/],
    ["a: !hunter2!b c", /line 1: invalid tag/],
    ["a: !!int hunter2", /line 1: cannot decode/],
  ] as const;
  for (const [text, expected] of cases) {
    throws(
      () => parseManifestText(text),
      ({ message }: Error) => expected.test(message) && !/hunter2/.test(message),
      text,
    );
  }
});

Deno.test("each item of a list has its own line, however the list is indented", () => {
  const items = ["a", "b"].map((name) => ({ apiVersion: "v1", kind: "ConfigMap", metadata: { name } }));
  const list = { apiVersion: "v1", kind: "List", items };
  const lines = (text: string) => Array.from(parseManifests(text), ({ line }) => line);
  for (const indent of [1, 2, 3, 4, "\t"]) equal(lines(JSON.stringify(list, null, indent)), [5, 12]);
  for (const indentSeq of [true, false]) equal(lines(stringify(list, { indentSeq })), [4, 8]);
});
