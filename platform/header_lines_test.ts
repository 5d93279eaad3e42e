import assert from "node:assert/strict";
import { hasHeaderWithPrefix } from "./header_lines.ts";

Deno.test("hasHeaderWithPrefix() matches header names by prefix, case-insensitively", () => {
  const headers = (...names: string[]) => new Headers(names.map((name): [string, string] => [name, "x"]));
  for (const name of ["x-remote-user", "X-REMOTE-Extra-a", "X-Remote-"]) {
    assert.ok(hasHeaderWithPrefix(headers("host", name), "x-remote-"), name);
  }
  for (const name of ["x-remote", "ax-remote-user", "x-remoted-user", "y-remote-user", "x"]) {
    assert.ok(!hasHeaderWithPrefix(headers("host", name), "x-remote-"), name);
  }
  assert.ok(!hasHeaderWithPrefix(new Headers(), "x-remote-"));
  // A name that was set and deleted, and one of a request.
  const changed = headers("x-remote-user");
  changed.delete("x-remote-user");
  assert.ok(!hasHeaderWithPrefix(changed, "x-remote-"));
  assert.ok(
    hasHeaderWithPrefix(new Request("http://a/", { headers: { "Impersonate-User": "a" } }).headers, "impersonate-"),
  );
});

Deno.test("hasHeaderWithPrefix() does not sort or join the headers", () => {
  class Watched extends Headers {
    override keys(): never {
      throw new Error("walked");
    }
    override entries(): never {
      throw new Error("walked");
    }
    override [Symbol.iterator](): never {
      throw new Error("walked");
    }
  }
  assert.ok(!hasHeaderWithPrefix(new Watched({ accept: "application/json" }), "impersonate-"));
  assert.ok(hasHeaderWithPrefix(new Watched({ "impersonate-user": "a" }), "impersonate-"));
});
