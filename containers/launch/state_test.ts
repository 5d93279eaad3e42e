import { deepStrictEqual as deepEqual, strictEqual as equal } from "node:assert/strict";
import { utf8 } from "../../base/bytes.ts";
import { readState } from "./state.ts";

function stateOf({ shimPid = 7, pid = 8, waitStatus = 0, failure = "" }): Uint8Array {
  const bytes = new Uint8Array(24 + failure.length);
  const view = new DataView(bytes.buffer);
  for (const [place, value] of [[0, shimPid], [8, pid], [16, waitStatus]] as const) view.setUint32(place, value, true);
  bytes.set(utf8(failure), 24);
  return bytes;
}

Deno.test("readState() distinguishes a running container from an exited one, and reports how it exited", () => {
  const running = stateOf({}).subarray(0, 16);
  deepEqual(readState(running), { shimPid: 7, pid: 8, exitCode: null, failure: null });
  const codes = [0x0700, 0x0000, 9, 139].map((waitStatus) => readState(stateOf({ waitStatus })).exitCode);
  deepEqual(codes, [7, 0, 137, 139]); // a core dump changes nothing about the signal
  equal(readState(new Uint8Array(0)).pid, 0);
});

Deno.test("a failed container start is reported with the first setup step that failed and its errno", () => {
  const bytes = stateOf({ failure: "....mount /x on /y\0....another\0" });
  new DataView(bytes.buffer).setInt32(24, -2, true);
  equal(readState(bytes).failure?.message, "mount /x on /y: ENOENT");
});
