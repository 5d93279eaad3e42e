import { deepStrictEqual as equal, match, throws } from "node:assert/strict";
import { maxHeaderLength, maxLeftOutReasons, maxTitleLines } from "../limits.ts";
import { parseColumnMapping } from "./columns.ts";
import { openTrace, type TraceOptions } from "./trace.ts";

function readingOf(text: string, columns = "", options: Partial<TraceOptions> = {}) {
  const mapping = columns === "" ? {} : parseColumnMapping(columns);
  return openTrace(text, { file: "a", mapping, ...options }).read([]).reading;
}

const fieldsOf = (...input: Parameters<typeof readingOf>) =>
  readingOf(...input).columns.map(({ field, title }) => `${field}=${title}`).join();
const noHeader = /no line names a column/;

Deno.test("a header is found up to the limits of its length and of the lines above it", () => {
  const wide = (length: number) => `${"cpu,".padEnd(length - 1, "x")}\n1,\n`;
  equal(fieldsOf(wide(maxHeaderLength)), "cpu=cpu");
  throws(() => readingOf(wide(maxHeaderLength + 1)), noHeader);
  const below = (lines: number) => `${"a title\n\n; a comment\n".repeat(lines)}cpu\n1`;
  equal(fieldsOf(below(maxTitleLines - 1)), "cpu=cpu");
  throws(() => readingOf(below(maxTitleLines)), noHeader);
  throws(() => readingOf("cpu"), /no pod/);
});

Deno.test("a header may begin with an empty title, and its delimiter is the one that finds most fields", () => {
  equal(fieldsOf(";cpu;gpu\n0;1;1\n"), "cpu=cpu,gpu=gpu");
  equal(fieldsOf("cpu,a|gpu|user\n1|1|ann\n"), "gpu=gpu,user=user");
});

Deno.test("--columns takes a title before a number, and frees the column from its own meaning", () => {
  equal(fieldsOf("a,b\n1,2\n", "cpu=2"), "cpu=b");
  equal(fieldsOf("x,3,y\n1,2,3\n", "cpu=x,gpu=3"), "cpu=x,gpu=3");
  equal(fieldsOf("cpu,gpu\n1,2\n", "cpu=gpu"), "cpu=gpu");
  equal(fieldsOf("cpu,gpu\n1,2\n", "gpu="), "cpu=cpu");
  equal(fieldsOf("0,1,2\n4,5,6\n", "cpu=1"), "cpu=1");
  equal(fieldsOf("0,1\n4,5\n", "cpu=1"), "cpu=column 1");
  equal(fieldsOf("4 5\n", "cpu=2"), "cpu=column 2");
  throws(() => readingOf("4,5\n", "cpu=3"), noHeader);
  equal(readingOf("4,5\n", "cpu=2").recognisedBy, "numbers");
  equal(readingOf("cpu\n1\n", "", { format: "table" }).recognisedBy, "flag");
});

Deno.test("the reading names each column's unit as the table has it", () => {
  const cases: [title: string, value: string, unit: string, columns?: string][] = [
    ["cpu", "2", "cores"],
    ["cpu", "500m", "with its unit"],
    ["cpu_cores", "2", "cores"],
    ["cpu_milli", "2", "thousandths"],
    ["cpu_milli", "2", "thousandths", "cpu=cpu_milli"],
    ["cpu_milli", "2", "hundredths", "cpu=cpu_milli:percent"],
    ["memory_b", "2", "bytes"],
    ["memory_gi", "2", "GiB"],
    ["memory_mb", "2", "MB"],
    ["duration_m", "2", "min"],
    ["duration_h", "2", "h"],
    ["duration", "0:00:02", "D-HH:MM:SS"],
    ["arrival", "2026-01-01T00:00:00", "date"],
    ["user", "2026-01-01T00:00:00", ""],
  ];
  for (const [title, value, unit, columns] of cases) {
    equal(readingOf(`${title},gpu\n${value},1\n`, columns).columns[0]?.unit, unit, `${title} ${value}`);
  }
});

Deno.test("empty cells are counted only in the rows that are used", () => {
  const { columns } = readingOf("cpu,gpu,user,count\n1,,,1\n1,n/a,ann,1\n1,,,0\n");
  equal(columns.map(({ field, emptyCells }) => `${field} ${emptyCells}`), ["cpu 0", "gpu 2", "user 1", "count 0"]);
});

Deno.test("empty rows, comments and repeated headers are no data, and a row with a name like them is", () => {
  const { rows, jobs } = readingOf("name,cpu\na,1\n,\n# a comment\nname,cpu\nname,1\n#7,1\n");
  equal([rows, jobs?.pods], [3, 3]);
});

Deno.test("a row needs a cell for each title, and may have more only if they are empty", () => {
  equal(readingOf("cpu,gpu,\n1,1\n1,1,,,\n").rows, 2);
  throws(() => readingOf("cpu,gpu\n1,1,1,\n"), /line 2: the row has 3 cells, and the header 2/);
  throws(() => readingOf("1,1,1\n1,1\n", "cpu=1"), /line 2: the row has 2 cells, and the table 3/);
});

Deno.test("only the first row is taken for one of units, and only if it has no amount", () => {
  throws(() => readingOf("name,cpu,memory\na1,cores,\n"), /a row of units/);
  throws(() => readingOf("cpu,memory\n1,GiB\n"), /memory "GiB" is not/);
  throws(() => readingOf("cpu,memory\n1,1Gi\ncores,GiB\n"), /cpu "cores" is not/);
});

Deno.test("bad rows beyond the limit of reasons share one, and a known reason keeps its own", () => {
  const titles = Array.from({ length: maxLeftOutReasons + 2 }, (_, i) => `a.io/${"x".repeat(i + 1)}`);
  const badIn = (column: number) => `1,1,${titles.map((_, i) => i === column ? "bad" : "")}`;
  const rows = [...titles.keys(), 0].map(badIn);
  const text = [`cpu,count,${titles}`, badIn(-1), ...rows, badIn(-1).replace("1,1", "1,0")].join("\n");
  const { leftOut } = readingOf(text, "", { skipBadRows: true });
  equal([leftOut.length, leftOut[0]?.rows], [maxLeftOutReasons + 2, 2]);
  equal(leftOut.slice(-2), [
    { reason: "other bad rows", rows: 2, firstLine: maxLeftOutReasons + 3 },
    { reason: "rows with a count of 0", rows: 1, firstLine: maxLeftOutReasons + 6 },
  ]);
});

Deno.test("a column whose title may mean something else is dropped only if none of its values parses", () => {
  equal(fieldsOf("cpu,estimate\n1,good\n1,\n"), "cpu=cpu");
  equal(fieldsOf("cpu,estimate\n1,\n"), "cpu=cpu,estimate=estimate");
  throws(() => readingOf("cpu,estimate\n1,5\n1,good\n"), /line 3: estimate "good"/);
  throws(() => readingOf("cpu,estimate\n1,good\n", "estimate=estimate"), /line 2: estimate "good"/);
});

Deno.test("Count is read only beside titles that are all known, and two columns never share a field", () => {
  for (const others of ["", ",a.io/b", ",Nodes"]) {
    match(fieldsOf(`cpu,Count${others}\n1,2${others && ",1"}\n`), /count=Count/);
  }
  throws(() => readingOf("cpu,Count,a.io/b,colour\n1,2,1,red\n"), /the title Count is ambiguous/);
  throws(() => readingOf("x,Count\n1,2\n", "cpu=x"), /the title Count is ambiguous/);
  throws(() => readingOf("cpu,cores\n1,1\n"), /cpu and cores could both be cpu/);
  equal(fieldsOf("cpu,name,job_name\n1,,a\n"), "cpu=cpu,name=job_name");
});
