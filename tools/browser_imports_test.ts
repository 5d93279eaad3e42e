import { deepStrictEqual as deepEqual, strictEqual as equal } from "node:assert/strict";
import { hostGlobalIn, hostImportChains } from "./browser_imports.ts";

const worker = "experiments/demo/browser/worker.ts";

Deno.test("hostImportChains() follows static and dynamic imports from the browser's entries, but not types or tests", () => {
  const sources: Record<string, string> = { "cluster/files.ts": "Deno.readFile(path);" };
  const read = (path: string) => sources[path] ?? "";
  const edges = [
    { from: worker, to: "cluster/a.ts" },
    { from: worker, to: "npm:yaml@2.9.1" },
    { from: "cluster/a.ts", to: "cluster/files.ts", typeOnly: true },
    { from: "cluster/a.ts", to: "node:http", typeOnly: true },
    { from: "cluster/b.ts", to: "node:path" },
    { from: "experiments/demo/browser/worker_test.ts", to: "node:assert" },
  ];
  deepEqual(hostImportChains(edges, read), []);
  const wrong = [{ from: "cluster/a.ts", to: "cluster/b.ts", dynamic: true }, { from: worker, to: "cluster/files.ts" }];
  deepEqual(hostImportChains([...edges, ...wrong], read), [
    [worker, "cluster/files.ts", "Deno"],
    [worker, "cluster/a.ts", "cluster/b.ts", "node:path"],
  ]);
});

Deno.test("hostGlobalIn() finds the globals of Deno and Node in code, and not in comments or strings", () => {
  equal(hostGlobalIn('const url = "http://a/*"; Deno.cwd(); /* */'), "Deno");
  equal(hostGlobalIn("const path = `http://${Deno.hostname()}`;"), "Deno");
  equal(hostGlobalIn("const { env } = Deno;"), "Deno");
  equal(hostGlobalIn("Buffer.from(text)"), "Buffer");
  equal(hostGlobalIn("process.env.HOME"), "process");
  equal(hostGlobalIn('/** Deno.cwd()\n */ say("Deno.cwd"); // Deno.cwd()\nArrayBuffer.isView(process.host);'), null);
});
