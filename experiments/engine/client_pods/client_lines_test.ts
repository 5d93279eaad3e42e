import assert from "node:assert/strict";
import { prng } from "../../../base/prng.ts";
import { ClientHistory, parseClientLine } from "./client_lines.ts";
import { failureOf } from "./client_outcome.ts";

Deno.test("parseClientLine() reads the protocol's lines, and leaves sentences that begin with its words as output", () => {
  assert.deepEqual(parseClientLine("ok 7 db-0"), { word: "ok", id: "7", detail: "db-0", latencyMs: undefined });
  assert.deepEqual(parseClientLine(" ok\t7  2.5ms\r"), { word: "ok", id: "7", detail: "", latencyMs: 2.5 });
  assert.deepEqual(parseClientLine("fail 7 read only 3ms"), {
    word: "fail",
    id: "7",
    detail: "read only",
    latencyMs: 3,
  });
  assert.deepEqual(parseClientLine(" has 7"), { word: "has", id: "7" });
  for (const text of ["ok", "ok ", "okay 7", "ok so far so good", "has no table", "Requests/sec: 9"]) {
    assert.equal(parseClientLine(text), undefined, text);
  }
});

Deno.test("a client's latency may have any of Go's units, and a word that only begins like one is a server", () => {
  const latencies = {
    "250ns": 0.00025,
    "800\u00b5s": 0.8,
    "800\u03bcs": 0.8,
    "800us": 0.8,
    "1.5s": 1_500,
    "1m2s": 62_000,
  };
  for (const [word, latencyMs] of Object.entries(latencies)) {
    assert.deepEqual(parseClientLine(`ok 7 ${word}`), { word: "ok", id: "7", detail: "", latencyMs });
  }
  for (const detail of ["10.0.0.1", "1main", "db1s"]) {
    assert.deepEqual(parseClientLine(`ok 7 ${detail}`), { word: "ok", id: "7", detail, latencyMs: undefined });
  }
});

Deno.test("a ClientHistory notes each line that resembles the protocol and is not understood, and no message of a tool", () => {
  const isUnclear = (text: string) => {
    const history = new ClientHistory();
    history.add({ atMs: 0, text });
    return history.unclear.count === 1;
  };
  for (const text of ["ok", "ok: 7", "OK 7", "ok 1 - it connects", "has 7 value", "fail", "unknown=7"]) {
    assert.ok(isUnclear(text), text);
  }
  for (const text of ["ok 7", "OK", "okay 7", "Unknown host db-0", "failed to connect", "hash 7", "Requests/sec: 9"]) {
    assert.ok(!isUnclear(text), text);
  }
});

Deno.test("a client's rows keep the order of its lines, and each ends within the batch that the kubelet stamped", () => {
  for (let seed = 1; seed <= 50; seed++) {
    const random = prng(seed);
    const history = new ClientHistory();
    const stamps: number[] = [];
    for (let atMs = 0; stamps.length < 200; atMs += 100 * (1 + random.int(4) ** 2)) {
      for (let left = 1 + random.int(5); left > 0; left--) {
        history.add({ atMs, text: `${random.int(4) === 0 ? "unknown" : "ok"} ${stamps.length}` });
        stamps.push(atMs);
      }
    }
    const rows = history.rows(() => true);
    assert.equal(rows.length, stamps.length);
    for (const [i, { dueMs, latencyMs, error, lostId }] of rows.entries()) {
      const earlyMs = (stamps[i] ?? NaN) - (dueMs + latencyMs);
      assert.ok(latencyMs > 0 && earlyMs > -1e-6 && earlyMs < 200, `seed ${seed}, row ${i}`);
      assert.ok(dueMs > (rows[i - 1]?.dueMs ?? -Infinity));
      assert.equal(lostId, error === "" ? `${i}` : undefined);
    }
  }
});

Deno.test("a write that a client found only before the steps had ended does not count as read back", () => {
  const history = new ClientHistory();
  for (const [atMs, text] of [[1, "has 1"], [1, "has 2"], [9, "has 2"]] as const) history.add({ atMs, text });
  assert.deepEqual([...history.foundSince(5)], ["2"]);
});

Deno.test("a client that was killed or failed while it read back has not passed, although it printed some IDs", () => {
  const failure = (exitCode: number, isKilledLate = false) =>
    failureOf({ exitCode, isKilledLate, askedAtMs: 0, atMs: 0 }, { pod: { graceMs: 5_000 } }, {
      hasOperations: true,
      hasReadBack: true,
      tail: ": bye",
    });
  assert.equal(failure(0), undefined);
  assert.equal(failure(143), undefined);
  assert.match(failure(1) ?? "", /exited with 1 after SIGTERM: bye$/);
  assert.match(failure(137, true) ?? "", /^it had not exited 5s after SIGTERM .*, and was killed$/);
});
