import assert from "node:assert/strict";
import { judge } from "./answers.ts";
import { compressedFiles } from "./context.ts";
import { fileFacts } from "./facts.ts";

/** Tells whether the comparison accepts that we build what BuildKit refuses with this message. */
async function isExcused(dockerfile: string, message: string, target = ""): Promise<boolean> {
  const builds = [{ args: {}, ignore: "", target, edit: "none", noCache: false }] as const;
  return (await judge({ dockerfile, builds }, [[]], () => Promise.resolve([message]))).differences.length === 0;
}

Deno.test("a wrong --from is excused only in a stage that is not built", async () => {
  for (const [from, message] of [["9", "invalid stage index 9"], ["final", "circular dependency"]] as const) {
    const first = `FROM base:1 AS build\nCOPY --from=${from} a /\n`;
    assert.ok(await isExcused(`${first}FROM base:1 AS final`, message));
    assert.ok(!await isExcused(`${first}FROM base:1 AS final`, message, "build"));
    assert.ok(!await isExcused(`${first}FROM build AS final`, message));
    assert.ok(!await isExcused(`${first}FROM base:1 AS final\nCOPY --from=0 a /`, message));
  }
});

Deno.test("a file in the way is excused for a copy, and not for WORKDIR", async () => {
  const first = "FROM base:1 AS final\nCOPY a.txt /f\n";
  assert.ok(await isExcused(`${first}COPY b.txt /f/.`, "mkdir /f: not a directory"));
  assert.ok(!await isExcused(`${first}WORKDIR /f`, "mkdir /f: not a directory"));
  assert.ok(!await isExcused(`${first}WORKDIR /f/g`, "lstat /f/g: not a directory"));
});

Deno.test("only an intact copy of a compressed file is described by a word", async () => {
  const directory = await Deno.makeTempDir();
  try {
    for (const name of ["app.tar.gz", "text.gz"]) {
      await Deno.writeFile(`${directory}/${name}`, compressedFiles["text.gz"] ?? assert.fail());
    }
    assert.deepEqual(fileFacts(directory).map((fact) => fact.endsWith(" compressed")), [false, true]);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});
