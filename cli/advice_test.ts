import assert from "node:assert/strict";
import { readTree } from "../cluster/testing.ts";

const destructiveVerb = /down|recover|leave|scale|\w+ (?:remove|replace|restore|rotate)/;

Deno.test("advice to run a destructive command names its cluster, since it would otherwise act on another", () => {
  const advice = new RegExp(`(?:deno task cluster (?:${destructiveVerb.source})|(?:, and|, then|[;:]|it,) down)\\b.*`);
  const unnamed = ["../cli/", "../cluster/"].flatMap((folder) =>
    Object.entries(readTree(new URL(folder, import.meta.url).pathname))
      .filter(([file]) => /(?<!_test)\.ts$/.test(file) && !/^(verbs|compat)\/|^overview|^man/.test(file))
      .flatMap(([file, text]) =>
        text.split("\n").filter((line) => !/^\s*(\/\/|\/?\*)/.test(line))
          .map((line) => advice.exec(line)?.[0])
          .filter((found) => found !== undefined && !found.includes("--name"))
          .map((found) => `${file}: ${found}`)
      )
  );
  assert.deepEqual(unnamed, []);
});
