import assert from "node:assert/strict";
import { utf8 } from "../../../base/bytes.ts";
import { type ControlRequest, decodeRequest } from "./control.ts";

const decode = (value: object) => decodeRequest(utf8(JSON.stringify(value)));

Deno.test("a control request is refused if any required field is missing or has another type", () => {
  const requests: ControlRequest[] = [
    { op: "status" },
    { op: "reload" },
    { op: "relink" },
    { op: "shutdown" },
    { op: "heartbeat" },
    { op: "admit", pod: {} },
    { op: "listen", name: "a", pid: 1 },
    { op: "replace", name: "a" },
    { op: "faults", change: null },
    { op: "faults", change: { kind: "heal", owner: null } },
    { op: "report", name: "a", pid: 1, ready: false, role: "", detail: "" },
  ];
  for (const request of requests) {
    assert.deepEqual(decode(request), request);
    for (const [field, value] of Object.entries(request)) {
      for (const wrong of [undefined, typeof value === "string" ? 1 : "text"]) {
        assert.equal(decode({ ...request, [field]: wrong }), null, `${request.op} with ${field} ${wrong}`);
      }
    }
  }
  assert.equal(decode({ op: "admit", pod: null }), null);
});

Deno.test("a control request keeps only its own optional fields", () => {
  const all = { whileReady: 0, podGraceMs: 5, answersPings: true };
  for (
    const request of [{ op: "status", whileReady: 0 }, { op: "shutdown", podGraceMs: 5 }, {
      op: "listen",
      name: "a",
      pid: 1,
      answersPings: true,
    }]
  ) {
    assert.deepEqual(decode({ ...all, ...request }), request);
  }
});
