import { deepStrictEqual as equal } from "node:assert/strict";
import type { RequestRow } from "../recording/rows.ts";
import { serverChanges, writesByServer } from "./servers.ts";

const write = (pod: string, dueMs: number, latencyMs = 1, error = "") => ({ pod, dueMs, latencyMs, error });
const toServers = (length: number) => Array.from({ length }, (_, i) => write(`s${i}`, i));
const changesOf = (requests: RequestRow[]) =>
  serverChanges({ name: "c", kind: "pod", rate: 1, isFailing: false, requests });

Deno.test("the servers after the twelfth share one entry", () => {
  equal(writesByServer(toServers(12)).at(-1), ["s11", [write("s11", 11)]]);
  equal(writesByServer(toServers(14)).slice(12), [["other servers", toServers(14).slice(12)]]);
});

Deno.test("the server changes when another one acknowledges a write, in the order of the responses", () => {
  const changes = changesOf([
    write("b", 0, 50),
    write("a", 10),
    write("a", 20),
    write("", 30),
    write("c", 40, 1, "timeout"),
  ]);
  equal(changes.map(({ atMs, cause }) => [atMs, cause]), [[50, "b acknowledges its writes, after a"]]);
});

Deno.test("the twentieth change of server counts the later ones", () => {
  const remarks = (count: number) => changesOf(toServers(count + 1)).map(({ cause }) => cause.split("; ")[1]).slice(18);
  equal(remarks(20), [undefined, undefined]);
  equal(remarks(22), [undefined, "later changes are left out (2)"]);
});
