import { deepStrictEqual as equal } from "node:assert/strict";
import type { ApplicationTraffic } from "../experiment_file/types.ts";
import { requestErrors } from "../recording/rows.ts";
import { describeFailure, headersOf, methodOf } from "./http_messages.ts";

Deno.test("a request with a body is a POST by default, and has the body's length in bytes", () => {
  const cases: [Partial<ApplicationTraffic>, string, string | undefined][] = [
    [{}, "GET", undefined],
    [{ body: "" }, "POST", "0"],
    [{ body: "é", method: "PUT" }, "PUT", "2"],
  ];
  for (const [fields, method, length] of cases) {
    // Both functions read only optional fields.
    const traffic = fields as ApplicationTraffic;
    equal([methodOf(traffic), headersOf(traffic, "web")["content-length"]], [method, length]);
  }
});

Deno.test("failures of one kind get the same text, also if only their cause names it", () => {
  const cases: [unknown, string][] = [
    [new Error("Network is unreachable"), "no route to host"],
    [new Error("socket hang up"), "connection closed"],
    [new Error("fetch failed", { cause: new Error("Connection refused") }), requestErrors.refused],
    [new Error("Parse Error: Expected HTTP/"), "not an HTTP response"],
    [new Error("odd"), "odd"],
    [new Error("odd", { cause: "why" }), "odd: why"],
  ];
  for (const [error, text] of cases) equal(describeFailure(error), text);
});
