import { deepStrictEqual as equal, throws } from "node:assert/strict";
import { parseManifestText } from "./manifest_text.ts";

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
