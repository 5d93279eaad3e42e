import assert from "node:assert/strict";
import { registerHooks } from "node:module";
import { loadParser } from "./parse.ts";
import { loadRegexEngine } from "./patterns.ts";

// A browser takes real time for each import(), so each replay of the demo would store a CRD at another virtual time.
for (const load of [loadParser, loadRegexEngine]) {
  Deno.test(`a second call of ${load.name} imports nothing`, async () => {
    await load();
    const imported: string[] = [];
    const hooks = registerHooks({
      resolve(specifier, context, next) {
        imported.push(specifier);
        return next(specifier, context);
      },
    });
    await load().finally(() => hooks.deregister());
    assert.deepEqual(imported, []);
  });
}
