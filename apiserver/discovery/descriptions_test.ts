import assert from "node:assert/strict";
import { start } from "../testing.ts";
import { readComments } from "./descriptions.ts";

const declaration = `/**
 * Kubernetes
 * Do not edit the class manually.
 */
import { V1X } from '../models/V1X.js';
/**
* Says something of \\'pods\\'.
*/
export declare class V1Pod {
    /**
    * The first line.
    * The \\"second\\" line.
    */
    'spec'?: V1X;
    'status'?: V1X;
    /**
    * Not a property.
    */
    static x: string;
}
`;

Deno.test("readComments() extracts the doc comments of a TypeScript class and of its properties", () => {
  const { type, fields } = readComments(declaration);
  assert.equal(type, "Says something of 'pods'.");
  assert.deepEqual([...fields], [["spec", 'The first line.\nThe "second" line.']]);
  assert.equal(readComments("/**\n * File.\n */\nimport x from 'y';\nexport declare class A {}").type, "");
});

Deno.test("OpenAPI v3 includes type and field descriptions, and a document's hash does not depend on them", async () => {
  const asked: string[] = [];
  const declarationOf = (name: string) => {
    asked.push(name);
    return name === "V1Pod" ? declaration : undefined;
  };
  await using described = await start({ config: { declarationOf } });
  await using plain = await start();
  const index = (await described.get("/openapi/v3")).body;
  assert.deepEqual(asked, ["V1Pod"], "the index only checks that the package is there");
  assert.deepEqual(index, (await plain.get("/openapi/v3")).body);
  const pod = (await described.get("/openapi/v3/api/v1")).body.components.schemas["io.k8s.api.core.v1.Pod"];
  assert.equal(pod.description, "Says something of 'pods'.");
  assert.match(pod.properties.spec.description, /^The first line/);
  assert.equal(pod.properties.status.description, undefined);
});

Deno.test("OpenAPI v3 notes that descriptions are missing, and gets a new URL once they are downloaded", async () => {
  const declarations = new Map<string, string>();
  await using server = await start({ config: { declarationOf: (name) => declarations.get(name) } });
  async function read() {
    const url = (await server.get("/openapi/v3")).body.paths["api/v1"].serverRelativeURL;
    return { url, text: (await server.get(url)).body.components.schemas["io.k8s.api.core.v1.Pod"].description };
  }
  const before = await read();
  assert.match(before.text, /have not been downloaded/);
  declarations.set("V1Pod", declaration);
  const after = await read();
  assert.equal(after.text, "Says something of 'pods'.");
  assert.notEqual(after.url, before.url);
});
