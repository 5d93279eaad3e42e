import assert from "node:assert/strict";
import { openDatabase } from "../../../platform/deno/database.ts";
import { DiskError } from "../../../platform/mod.ts";
import { fieldsMax } from "../limits.ts";
import { bulkOf, sampleDocuments, testStore } from "../testing.ts";

const hourMs = 3_600_000;
const ends = { size: 0, aggs: { n: { stats: { field: "n" } } } };

Deno.test("invalid documents in a bulk request fail only their own items, and an id is stored once, also after a restart", async () => {
  await using test = await testStore({ maxBytes: 512 * 1024 });
  const write = async (...lines: string[]) =>
    (await test.ask("POST /a/_bulk", `${lines.join("\n")}\n`)).items.flatMap(Object.values).map((
      { status }: { status: number },
    ) => status);
  const one = '{"create":{"_id":"1"}}\n{"n":1,"trace":12345678901234567891}';
  const bad = [
    '{"index":{}}\n{"new":1,"n":"x"}',
    '{"index":{}}\n[',
    '{"delete":{"_id":"1"}}',
    '{"index":{"_index":"../b"}}\n{}',
  ];
  assert.deepEqual(await write(one, one, ...bad, '{"index":{}}\n{"new":"text"}'), [201, 409, 400, 400, 400, 400, 201]);
  await test.reopen();
  assert.deepEqual(await write('{"create":{"_id":"2"}}\n{}'), [201]);
  assert.deepEqual(await write(one), [409], "in an earlier segment");
  assert.equal((await test.ask("GET /a/_doc/2"))._seq_no, 2);
  assert.match(await (await test.fetch("/a/_doc/1", {})).text(), /"trace":12345678901234567891/);
  await assert.rejects(testStore({ directory: test.directory }), /another log store has it/);
});

Deno.test("at its size limit the log store deletes the oldest lines, and logs a warning", async () => {
  await using test = await testStore({ maxBytes: 400_000 });
  await test.ask("POST /a/_bulk", bulkOf(sampleDocuments(1_200)));
  const { min, max, count } = (await test.ask("POST /_search", ends)).aggregations.n;
  assert.ok(min > 0);
  assert.deepEqual([max, count], [1_199, 1_200 - min]);
  assert.match(test.warnings[0] ?? "", /^SizeLimit .* oldest \d+ lines/);
  await test.reopen();
  const sizes = [...Deno.readDirSync(test.directory)].filter(({ name }) => name.includes(".db")).map(({ name }) =>
    Deno.statSync(`${test.directory}/${name}`).size
  );
  assert.ok(sizes.reduce((a, b) => a + b) <= 400_000);
});

Deno.test("on a full disk the log store drops the oldest lines, and asks senders to retry when none are left", async () => {
  let failures = 0;
  await using test = await testStore({}, {
    openDatabase(path) {
      const real = openDatabase(path);
      const transaction = (work: () => void) =>
        real.transaction(() => {
          work();
          if (failures-- > 0) throw new DiskError("noSpace", "full");
        });
      return { ...real, transaction };
    },
  });
  for (const n of [1, 2]) await test.ask(`POST /i${n}/_doc`, { n });
  failures = 1;
  await test.ask("POST /i2/_doc", { n: 3 });
  assert.equal((await test.ask("POST /_search", ends)).aggregations.n.sum, 2 + 3);
  failures = 2;
  assert.equal((await test.ask("POST /i2/_doc", { n: 4 })).status, 429);
  assert.equal((await test.ask("POST /i2/_doc", { n: 4 })).result, "created");
});

Deno.test("log lines expire by the retention or their template's policy, and an auto-created index is removed with them", async () => {
  await using test = await testStore({ retentionMs: 10 * hourMs });
  await test.ask("PUT /_ilm/policy/short", {
    policy: { phases: { delete: { min_age: "1h", actions: { delete: {} } } } },
  });
  await test.ask("PUT /_index_template/t", {
    index_patterns: "debug-*",
    template: { settings: { "index.lifecycle.name": "short" } },
  });
  await test.ask("PUT /kept");
  for (const index of ["debug-1", "kept"]) await test.ask(`POST /${index}/_doc`, {});
  async function after(hours: number): Promise<string[]> {
    test.time.nowMs += hours * hourMs;
    await test.reopen();
    await test.store().sweep();
    return (await test.ask("GET /_cat/indices?format=json")).map((row: Record<string, string>) =>
      `${row.index} ${row["docs.count"]}`
    );
  }
  assert.deepEqual(await after(0.9), ["kept 1", "debug-1 1"]);
  assert.deepEqual(await after(1), ["kept 1"]);
  await test.ask("POST /kept/_doc", {});
  assert.deepEqual(await after(9), ["kept 1"]);
  assert.deepEqual(await after(2), ["kept 0"]);
  await test.reopen();
  assert.equal((await test.ask("POST /kept/_doc", {}))._seq_no, 3, "who follows the log counts on");
});

Deno.test("a corrupt log store file loses only its own lines, and log text stays searchable once an index has too many fields", async () => {
  await using test = await testStore();
  await test.ask("POST /a/_doc", {});
  await test.ask("POST /b/_doc", Object.fromEntries(Array.from({ length: 2 * fieldsMax }, (_, n) => [`f${n}`, "x"])));
  await test.ask("POST /b/_doc", { message: "hello" });
  await test.reopen(() => Deno.writeTextFile(`${test.directory}/1-0.db`, "x".repeat(5_000)));
  assert.match(test.warnings.join(), /^DamagedFile .*1-0\.db/);
  assert.deepEqual([(await test.ask("GET /_count")).count, (await test.ask("GET /_count?q=hello")).count], [2, 1]);
});
