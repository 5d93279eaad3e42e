import { deepStrictEqual as deepEqual } from "node:assert/strict";
import { signalNumber } from "./signals.ts";

Deno.test("signalNumber() parses STOPSIGNAL names, numbers and real-time signals, and returns null for invalid ones", () => {
  const names = [
    "SIGTERM",
    "TERM",
    "15",
    "SIGQUIT",
    "SIGSYS",
    "SIGRTMIN+3",
    "RTMAX-1",
    "SIGRTMIN-1",
    "65",
    "0",
    "SIGNO",
    "",
  ];
  deepEqual(names.map(signalNumber), [15, 15, 15, 3, 31, 37, 63, null, null, null, null, null]);
});
