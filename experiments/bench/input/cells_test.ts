import { deepStrictEqual as equal, throws } from "node:assert/strict";
import { isUnitName, parseAmount } from "./cells.ts";

type Cell = Parameters<typeof parseAmount>;

Deno.test("parseAmount() reads each notation that has one meaning", () => {
  const cases: [Cell, number][] = [
    [["1,500", "cpu"], 1_500_000],
    [["1.500", "cpu"], 1_500],
    [["1.500", "time", "ms"], 1.5],
    [["1.500", "memory", "gb"], 1.5e9],
    [["1.234.567,5", "time", "ms", ";"], 1_234_567.5],
    [["1'000", "count"], 1_000],
    [["-3", "count"], -3],
    [["0", "memory"], 0],
    [["1048576", "memory"], 2 ** 20],
    [["16", "memory", "gib"], 2 ** 34],
    [["2 GiB", "memory"], 2 ** 31],
    [["250m", "cpu"], 250],
    [["1-02:03:04.5", "time"], 93_784_500],
    [["1970-01-01T00:00:00", "time"], 0],
    [["1970-01-31 01:00 +01:00", "time"], 30 * 86_400_000],
    [["1969-12-28T00:00:00", "time", "", ",", true], -4 * 86_400_000],
    [["99999999999", "time", "", ",", true], 99_999_999_999_000],
    [["100000000000", "time", "ms", ",", true], 1e11],
    [["100000000000", "time"], 1e14],
    [[`${2 ** 53}`, "memory"], 2 ** 53],
  ];
  for (const [cell, amount] of cases) equal(parseAmount(...cell), amount, cell.join());
});

Deno.test("parseAmount() refuses a value with two readings, or outside its range", () => {
  const cases: [Cell, RegExp][] = [
    [["1,500", "cpu", "", "\t"], /ambiguous: write 1500 or 1.5000/],
    [["1.500", "cpu", "", ";"], /ambiguous/],
    [["1.500", "count"], /ambiguous/],
    [["1.500", "memory", "mib"], /ambiguous/],
    [["1048575", "memory"], /has no unit/],
    [["-1", "memory"], /is not an amount of memory/],
    [["Mi", "memory"], /is not an amount of memory/],
    [["2Gi", "memory", "mib"], /is not a number of 0 or more/],
    [["2k", "count"], /is not a whole number/],
    [["1.5", "count"], /is not a whole number/],
    [["1969-12-28T00:00:00", "time"], /is not a time/],
    [["1970-01-01T00:00:00", "cpu"], /is not a number of cores/],
    [["soon", "time", "ms", ",", true], /is not a time/],
    [["100000000000", "time", "", ",", true], /too large for seconds/],
    [["1e16", "memory"], /is not/],
  ];
  for (const [cell, message] of cases) throws(() => parseAmount(...cell), message, cell.join());
});

Deno.test("isUnitName() knows the units of each dimension, also in brackets", () => {
  const cells = ["GiB", "[s]", "(cores)", "hours", "-", "", "4Gi", "ann"];
  equal(cells.filter(isUnitName), cells.slice(0, 5));
});
