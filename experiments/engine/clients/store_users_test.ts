import { deepStrictEqual as equal } from "node:assert/strict";
import { fromUtf8 } from "../../../base/bytes.ts";
import { type Store, StoreError } from "../../../store/mod.ts";
import { prefixRange, storeRegisters } from "./store_users.ts";

Deno.test("the range of a prefix ends at the next text of its length", () => {
  equal(prefixRange("/a/").map((bytes) => fromUtf8(bytes)), ["/a/", "/a0"]);
});

Deno.test("every fourth read goes to one member, and the members take turns", async () => {
  let asked = "";
  const storeOf = (name: string) => ({ range: async () => (asked += name, { kvs: [] }) }) as unknown as Store;
  const registers = storeRegisters(storeOf("."), [storeOf("a"), storeOf("b")], "/", 3);
  for (let i = 0; i < 10; i++) await registers.perform("key", { kind: "get" }, null);
  equal(asked, ".b...a...b");
});

Deno.test("a write is known to have had no effect only after an error by which the store turned it away", async () => {
  const kindAfter = async (error: Error) => {
    const store = { txn: () => Promise.reject(error) } as unknown as Store;
    return (await storeRegisters(store, [], "/", 0).perform("key", { kind: "create", value: "a" }, null)).kind;
  };
  for (const code of ["NoLeader", "NotLeader", "Overloaded", "NoSpace"] as const) {
    equal(await kindAfter(new StoreError(code, "")), "untried", code);
  }
  equal([await kindAfter(new StoreError("Unavailable", "")), await kindAfter(new Error())], ["unknown", "unknown"]);
});
