import assert from "node:assert/strict";
import { formatTime, parseTime } from "./time.ts";

Deno.test("parseTime() and formatTime() agree with the calendar on every day of a leap year and of another", () => {
  const twoDigits = (value: number) => `${value}`.padStart(2, "0");
  for (const year of [2024, 2025]) {
    for (let month = 1; month <= 12; month++) {
      for (let day = 0; day <= 32; day++) {
        const text = `${year}-${twoDigits(month)}-${twoDigits(day)}T23:59:59Z`;
        const unixMs = Date.UTC(year, month - 1, day, 23, 59, 59);
        const exists = new Date(unixMs).getUTCDate() === day;
        assert.equal(parseTime(text), exists ? unixMs : undefined, text);
        if (exists) {
          assert.deepEqual([0, 999, 1_000].map((ms) => formatTime(unixMs + ms) === text), [true, true, false]);
        }
      }
    }
  }
});
