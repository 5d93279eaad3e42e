import { deepStrictEqual as equal } from "node:assert/strict";
import { VirtualTime } from "../../../client/testing.ts";
import { maxLogCharacters } from "./limits.ts";
import { ContainerLog } from "./log.ts";

Deno.test("a container's line appears when it is complete or flushed", () => {
  const log = new ContainerLog(new VirtualTime());
  const seen: string[] = [];
  log.followers.add(({ text }) => seen.push(text));
  for (const text of ["a", "b\nc"]) log.write(text);
  equal(seen, ["ab\n"]);
  log.flush();
  log.flush();
  equal(seen, ["ab\n", "c"]);
});

Deno.test("a container's log drops its older half when it exceeds the limit", () => {
  const log = new ContainerLog(new VirtualTime());
  const kept = [..."abcdef"].map((letter) => {
    log.write(`${letter.repeat(maxLogCharacters / 4 - 1)}\n`);
    return log.lines.map(({ text }) => text[0]).join("");
  });
  equal(kept.slice(3), ["abcd", "cde", "cdef"]);
});
