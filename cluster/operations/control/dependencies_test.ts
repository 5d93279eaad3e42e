import assert from "node:assert/strict";
import { ownProgram } from "../../directory/mod.ts";
import { fetchDependencies } from "./dependencies.ts";

Deno.test("a failure to bundle is reported with its cause, and the components run from the sources", async () => {
  const root = Deno.makeTempDirSync();
  using _cleanup = { [Symbol.dispose]: () => Deno.removeSync(root, { recursive: true }) };
  for (const { name } of Deno.readDirSync(ownProgram.file(""))) Deno.mkdirSync(`${root}/${name}`);
  const script = '#!/bin/sh\n[ "$1" = cache ] || { echo "error: no route to the registry" >&2; exit 7; }\n';
  Deno.writeTextFileSync(`${root}/stand-in`, script, { mode: 0o755 });
  const lines: string[] = [];
  await fetchDependencies({ deno: `${root}/stand-in`, file: (name) => `${root}/${name}` }, (line) => lines.push(line));
  assert.match(lines.join("\n"), /^Cannot bundle the components, .*exited with 7\nerror: no route to the registry$/);
});
