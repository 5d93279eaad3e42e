import assert from "node:assert/strict";
import type { DocumentNode } from "./document.ts";
import { ConfigReader } from "./reader.ts";
import { between, boolean, list, nullable, object, oneOf, problemOf, tagged, text } from "./shapes.ts";

const server = object({ host: text }, { ports: list(between(1, 65_535)), tls: boolean, mode: oneOf(["fast", "safe"]) });

/** Reads a file that has one field on each line. */
function readFile(fields: Readonly<Record<string, string>>) {
  const entries = Object.entries(fields).map((
    [path, text],
    i,
  ): [string, DocumentNode] => [path, { kind: "scalar", line: i + 1, path, text }]);
  const reader = new ConfigReader();
  const value = server({ kind: "mapping", line: 1, path: "", entries: new Map(entries) }, reader);
  return { value, problems: reader.problems };
}

Deno.test("a shape parses a file's texts, and reports every problem with its line", () => {
  assert.deepEqual(readFile({ host: "a", ports: "80", tls: "yes", mode: "Fast" }), {
    value: { host: "a", ports: [80], tls: true, mode: "fast" },
    problems: [],
  });
  assert.deepEqual(readFile({ host: "a", prots: "80", mode: "sfae" }).problems, [
    "line 2: prots: there is no such field; did you mean ports?",
    'line 3: mode: "sfae": Allowed choices are fast, safe. Did you mean safe?',
  ]);
  assert.deepEqual(readFile({ host: "" }).problems, ["line 1: needs host"]);
});

Deno.test("the same shape converts nothing in a typed value, and names the path of its first problem", () => {
  const cases = [
    [{ host: "", ports: [80], tls: undefined }, null],
    [{ host: "a", ports: 80 }, "ports must be a list, not 80"],
    [{ host: "a", ports: ["80"] }, 'ports[0] must be a whole number from 1 to 65535, not "80"'],
    [{ host: "a", prots: [] }, "prots is unknown; did you mean ports?"],
    [{ host: null }, "host must be a string, not null"],
    [{}, "host is missing"],
    ["", 'it must be an object, not ""'],
  ] as const;
  for (const [value, problem] of cases) assert.equal(problemOf(server, value), problem);
  assert.equal(problemOf(server, { host: "a", prots: [] }, { acceptsUnknown: true }), null);
  assert.equal(problemOf(nullable(server), null), null);
});

Deno.test("tagged() checks the other fields by the shape that the tag selects", () => {
  const peer = tagged("role", { server, client: object({}, {}) });
  assert.equal(problemOf(peer, { role: "server", host: "a" }), null);
  assert.equal(problemOf(peer, { role: "client", host: "a" }), "host is unknown");
  assert.equal(problemOf(peer, { role: "other" }), 'role must be "server" or "client", not "other"');
  assert.equal(problemOf(peer, {}), "role is missing");
});
