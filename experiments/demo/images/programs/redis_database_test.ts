import { deepStrictEqual as equal } from "node:assert/strict";
import { RedisDatabase, type Reply } from "./redis_database.ts";

const ok = { status: "OK" };

/** @returns how often the database has saved itself */
function converse(settings: Record<string, string>, ...steps: [command: string, reply: Reply | RegExp][]): number {
  let saves = 0;
  const send = new RedisDatabase(new Map(), new Map(Object.entries(settings)), () => saves++).connect();
  for (const [command, expected] of steps) {
    const reply = send(command.split(" "));
    if (expected instanceof RegExp) equal(reply instanceof Error && expected.test(reply.message), true, command);
    else equal(reply, expected, command);
  }
  return saves;
}

Deno.test("Redis counts within 64 bits, and checks the number of arguments", () => {
  converse(
    {},
    ["INCRBY n 5", 5n],
    ["decr n", 4n],
    ["incrby n 01", /not an integer/],
    [`incrby n ${2n ** 63n}`, /out of range/],
    [`incrby n ${2n ** 63n - 4n}`, /overflow/],
    ["set name x", ok],
    ["incr name", /not an integer/],
    ["keys n", ["n"]],
    ["keys n*", ["n", "name"]],
    ["get", /wrong number/],
    ["get a b", /wrong number/],
  );
});

Deno.test("Redis with a password answers only after AUTH, which a later wrong one does not undo", () => {
  converse(
    { requirepass: "p" },
    ["auth x", /WRONGPASS/],
    ["get a", /NOAUTH/],
    ["auth p", ok],
    ["auth x", /WRONGPASS/],
    ["config get requirepass", ["requirepass", "p"]],
  );
  converse({}, ["auth p", /without any password/]);
});

Deno.test("Redis saves a write at once only with appendonly", () => {
  equal(["yes", "no"].map((appendonly) => converse({ appendonly }, ["set a b", ok])), [1, 0]);
});
