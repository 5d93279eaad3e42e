import assert from "node:assert/strict";
import manifest from "../../package.json" with { type: "json" };
import { repositoryRoot } from "../files.ts";
import { deno } from "./vendor.ts";

/** The part of `deno doc --json` that describes one export. */
interface DocSymbol {
  readonly name: string;
  readonly declarations: readonly {
    readonly kind: string;
    readonly declarationKind: string;
    readonly jsDoc?: { readonly tags?: readonly { readonly kind: string; readonly doc?: string }[] };
  }[];
}

Deno.test("every function and class that the npm package exports has an @example in its doc comment", async () => {
  const entries = Object.values(manifest.exports).flatMap((entry) =>
    typeof entry === "object" && "default" in entry ? [entry.types.replace(/dist\/(.*)\.d\.ts/, "$1.ts")] : []
  );
  const output = await deno(repositoryRoot(), "doc", "--json", ...entries);
  const modules: Record<string, { symbols: DocSymbol[] }> = JSON.parse(output).nodes;
  const published = Object.values(modules).flatMap(({ symbols }) => symbols)
    .flatMap(({ name, declarations }) => declarations.map((each) => ({ name, ...each })))
    .filter(({ kind, declarationKind }) => declarationKind === "export" && ["function", "class"].includes(kind));
  assert.ok(published.some(({ name }) => name === "createInformer"));
  const lacking = published.filter(({ jsDoc }) =>
    !jsDoc?.tags?.some(({ kind, doc }) => kind === "example" && doc?.includes("```ts\n"))
  );
  assert.deepEqual(lacking.map(({ name }) => name), []);
});
