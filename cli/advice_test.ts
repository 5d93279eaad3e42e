import assert from "node:assert/strict";
import { readTree } from "../cluster/testing.ts";

const destructiveVerb = /down|recover|leave|(?:member|machine) remove|(?:backup|snapshot) restore/;

Deno.test("advice to run a destructive command names its cluster, since it would otherwise act on another", () => {
  const advice = new RegExp(`(?:deno task cluster |, and |, then |; |it, |: )(?:${destructiveVerb.source})\\b.*`);
  const unnamed = ["../cli/", "../cluster/"].flatMap((folder) =>
    Object.entries(readTree(new URL(folder, import.meta.url).pathname))
      .filter(([file]) => /(?<!_test)\.ts$/.test(file) && !/^(verbs|compat)\/|^overview|^man/.test(file))
      .flatMap(([file, text]) =>
        text.split("\n").filter((line) => !/^\s*(\/\/|\/?\*)/.test(line))
          .map((line) => advice.exec(line)?.[0])
          .filter((found) => found !== undefined && !/--name|leave (out|none)/.test(found))
          .map((found) => `${file}: ${found}`)
      )
  );
  assert.deepEqual(unnamed, []);
});
