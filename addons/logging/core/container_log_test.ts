import assert from "node:assert/strict";
import { lineLengthMax } from "../limits.ts";
import { ContainerLog, containerLogMetadata } from "./container_log.ts";

const at = (second: number) => `2026-01-01T00:00:0${second}.500000000Z `;

function read(text: string, step = Infinity) {
  const log = new ContainerLog("uid/c", containerLogMetadata({}, { name: "c" }));
  const entries = [];
  for (let from = 0; from < text.length; from += step) entries.push(...log.push(text.slice(from, from + step)));
  return [...entries, ...log.end()];
}

Deno.test("each container log line gets a unique ID that is the same wherever the log stream starts or is split", () => {
  const long = "🦕".repeat(lineLengthMax);
  const later = `${at(2)}same\n${at(2)}same\r\nno time\n${at(3)}${long}\n${at(4)}last`;
  const all = read(`${at(1)}same\n${later}`);
  assert.equal(all.map(({ text }) => text.toWellFormed()).join(""), `samesamesame${long}last`);
  assert.equal(new Set(all.map(({ id }) => id)).size, 7);
  for (const step of [997, lineLengthMax]) assert.deepEqual(read(later, step), all.slice(1));
});

Deno.test("the log level is read from JSON, logfmt, klog and plain words, and not from prose", () => {
  const levels = {
    '{"level":"WARNING","msg":"ERROR"}': "warn",
    '{"level":50}': "error",
    'ts=1 level=info msg="ERROR"': "info",
    "E0101 10:00:00.1 1 a.go:1] x": "error",
    "2026/01/01 [main] [crit] x": "fatal",
    "Error: x": "error",
    "\x1b[2m10:00\x1b[0m \x1b[1;31mERROR\x1b[0m x": "error",
    "\x1b[36mlevel\x1b[0m=warn": "warn",
    '{"level":"\\u001b[34mINFO\\u001b[0m"}': "info",
    "{ no error occurred": undefined,
  };
  for (const [text, level] of Object.entries(levels)) assert.equal(read(at(1) + text)[0]?.fields.level, level, text);
});
