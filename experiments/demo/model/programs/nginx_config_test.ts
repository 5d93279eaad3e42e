import assert from "node:assert/strict";
import fc from "fast-check";
import { NginxError, parseNginx } from "./nginx_config.ts";

Deno.test("quoted words of an nginx configuration are read as written, and a cut block is an error", () => {
  const directives = fc.array(fc.array(fc.string(), { minLength: 1 }));
  fc.assert(
    fc.property(directives, fc.nat(), (written, cut) => {
      const lines = written.map((words) => `${words.map((word) => JSON.stringify(word)).join(" ")}; # }\n`);
      const text = `server {\n${lines.join("")}}`;
      assert.deepEqual(parseNginx(text, "a")[0]?.block?.map(({ name, args }) => [name, ...args]), written);
      assert.throws(() => parseNginx(text.slice(0, 1 + cut % (text.length - 1)), "a"), NginxError);
    }),
    { seed: 1 },
  );
});
