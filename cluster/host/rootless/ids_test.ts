import assert from "node:assert/strict";
import fc from "fast-check";
import { buildIdMapping, lookUpIdMappings, mapsMultipleIds, parseSubIdRanges } from "./ids.ts";

function machineWith(files: Readonly<Record<string, string>>, programs = ["newuidmap", "newgidmap"]) {
  return {
    uid: 1000,
    gid: 1001,
    read: (path: string) => Promise.resolve(files[path] ?? null),
    has: (program: string) => Promise.resolve(programs.includes(program)),
  };
}

const passwd = "root:x:0:0::/root:/bin/sh\nada:x:1000:1001::/home/ada:/bin/sh\n";
const range = "ada:100000:65536\n";

Deno.test("lookUpIdMappings() maps the user to root, followed by the subordinate ID ranges listed by name and by uid", async () => {
  const files = { "/etc/passwd": passwd, "/etc/subuid": `bob:1:1\n${range}1000:500000:10\n`, "/etc/subgid": range };
  assert.deepEqual(await lookUpIdMappings(machineWith(files)), {
    ids: { uids: [0, 1000, 1, 1, 100_000, 65_536, 65_537, 500_000, 10], gids: [0, 1001, 1, 1, 100_000, 65_536] },
    problem: null,
  });
});

Deno.test("lookUpIdMappings() reports exactly the missing prerequisites, in one line", async () => {
  const nothing = await lookUpIdMappings(machineWith({ "/etc/passwd": passwd }, []));
  assert.match(
    nothing.problem ?? "",
    /doctor --fix adds the package uidmap and a range in \/etc\/subuid and .*subgid/,
  );
  const noProgram = await lookUpIdMappings(
    machineWith({ "/etc/subuid": "1000:1:9", "/etc/subgid": "1000:1:9" }, ["newuidmap"]),
  );
  assert.match(noProgram.problem ?? "", /adds the package uidmap; then stop and start/);
});

Deno.test("mapsMultipleIds() distinguishes a single-ID mapping from a range", () => {
  const one = "         0       1000          1\n";
  assert.deepEqual(["", one, `${one}         1     100000      65536\n`, "0 0 4294967295"].map(mapsMultipleIds), [
    false,
    false,
    true,
    true,
  ]);
});

Deno.test("buildIdMapping() maps subordinate ID ranges contiguously, and unrelated lines of the file are ignored", () => {
  const ranges = fc.array(fc.tuple(fc.nat(4_000_000_000), fc.integer({ min: 1, max: 70_000 })), { maxLength: 9 });
  fc.assert(
    fc.property(ranges, fc.array(fc.string()), (ranges, noise) => {
      const lines = ranges.flatMap(([first, count], index) => [`ada:${first}:${count}`, noise[index] ?? "# ada"]);
      const found = parseSubIdRanges(lines.join("\n"), ["ada"]);
      assert.deepEqual(found, ranges);
      const mapping = buildIdMapping(7, found);
      for (let at = 3, next = 1; at < mapping.length; at += 3) {
        assert.equal(mapping[at], next);
        next += mapping[at + 2] ?? 0;
      }
    }),
    { seed: 5, numRuns: 200 },
  );
});
