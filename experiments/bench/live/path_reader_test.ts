import { deepStrictEqual as equal } from "node:assert/strict";
import type { Transport } from "../../../client/mod.ts";
import { VirtualTime } from "../../../client/testing.ts";
import { PathReader } from "./path_reader.ts";

/** Returns an apiserver that gives its marks in its first response. */
function apiServer(client: string, marks: unknown[][], methods: string[] = []): Transport {
  return async (_, { method }) => {
    methods.push(method);
    return Response.json({ clients: [client], marks: marks.splice(0) });
  };
}

Deno.test("PathReader joins the marks of all apiservers, and keeps the earliest times of a name's latest pod", async () => {
  const time = new VirtualTime();
  const methods: string[] = [];
  using reader = new PathReader([
    async () => Response.json({ kind: "Status" }),
    () => Promise.reject(new Error("refused")),
    apiServer("a", [["created", "new", 20, "ns/p"], ["bound", "new", 51], ["sent", "new", 25, 0]], methods),
    apiServer("b", [
      ["created", "old", 10, "ns/p"],
      ["created", "new", 21, "ns/p"],
      ["sent", "new", 26, 9],
      ["binding", "new", 40, 0],
      ["bound", "new", 50],
      ["bound", "created-before", 5],
    ]),
  ]);
  await reader.start({ clock: time, timers: time });
  const sent = [{ atMs: 25, client: "a" }];
  const times = { key: "ns/p", createdMs: 20, sent, binding: { atMs: 40, client: "b" }, boundMs: 50 };
  equal([...await reader.finish()], [["ns/p", times]]);
  equal([methods[0], methods.at(-1)], ["POST", "DELETE"]);
});
