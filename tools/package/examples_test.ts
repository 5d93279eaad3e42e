import assert from "node:assert/strict";
import settings from "../../deno.json" with { type: "json" };
import manifest from "../../package.json" with { type: "json" };
import { repositoryRoot } from "../files.ts";
import { deno } from "./vendor.ts";

/** The part of `deno doc --json` that describes one export. */
interface DocSymbol {
  readonly name: string;
  readonly declarations: readonly {
    readonly kind: string;
    readonly declarationKind: string;
    readonly location: { readonly filename: string };
    readonly jsDoc?: { readonly tags?: readonly { readonly kind: string; readonly doc?: string }[] };
  }[];
}

Deno.test("every published function and class has an @example in a file that check:examples reads", async () => {
  const entries = Object.values(manifest.exports).flatMap((entry) =>
    typeof entry === "object" && "default" in entry ? [entry.types.replace(/dist\/(.*)\.d\.ts/, "$1.ts")] : []
  );
  const checked = settings.tasks["check:examples"].split(" ").map((path) => new URL(`../../${path}`, import.meta.url));
  const output = await deno(repositoryRoot(), "doc", "--json", ...entries);
  const modules: Record<string, { symbols: DocSymbol[] }> = JSON.parse(output).nodes;
  const published = Object.values(modules).flatMap(({ symbols }) => symbols)
    .flatMap(({ name, declarations }) => declarations.map((each) => ({ name, ...each })))
    .filter(({ kind, declarationKind }) => declarationKind === "export" && ["function", "class"].includes(kind));
  assert.ok(published.some(({ name }) => name === "createInformer"));
  const lacking = published.filter(({ jsDoc, location }) =>
    !jsDoc?.tags?.some(({ kind, doc }) => kind === "example" && doc?.includes("```ts\n")) ||
    !checked.some(({ href }) => location.filename.startsWith(href))
  );
  assert.deepEqual(lacking.map(({ name }) => name), []);
});
