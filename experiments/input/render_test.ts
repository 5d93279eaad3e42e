import assert from "node:assert/strict";
import { CliError } from "../../cluster/system/mod.ts";
import { renderChart } from "./render.ts";
import type { RenderOptions } from "./types.ts";

/** The hint has the command whether Helm is missing or fails on the missing chart. */
async function hintFor(options: RenderOptions): Promise<string> {
  const error = await renderChart("/nonexistent/chart", options).catch((cause: unknown) => cause);
  assert.ok(error instanceof CliError);
  return error.hint ?? "";
}

Deno.test("the command in a hint shows that it needs the assignments of --set, but not their values", async () => {
  const hint = await hintFor({ set: ["password=hunter2"] });
  assert.match(hint, /helm template .* --set \.\.\. [|>]/);
  assert.doesNotMatch(hint, /hunter2/);
  assert.match(await hintFor({ setString: ["tag=1"] }), /--namespace=default --set-string \.\.\. [|>]/);
  assert.match(await hintFor({}), /helm template .* --namespace=default [|>]/);
});
