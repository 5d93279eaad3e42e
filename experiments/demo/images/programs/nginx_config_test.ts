import assert from "node:assert/strict";
import fc from "fast-check";
import { utf8 } from "../../../../base/bytes.ts";
import { ContainerFiles } from "../files.ts";
import { VolumeStorage } from "../storage.ts";
import { NginxError, parseNginx, readNginxConfig } from "./nginx_config.ts";

Deno.test("quoted words of an nginx configuration are read as written, and a cut block is an error", () => {
  const directives = fc.array(fc.array(fc.string(), { minLength: 1 }));
  fc.assert(
    fc.property(directives, fc.nat(), (written, cut) => {
      const lines = written.map((words) => `${words.map((word) => JSON.stringify(word)).join(" ")}; # }\n`);
      const text = `server {\n${lines.join("")}}`;
      assert.deepEqual(parseNginx(text, "a")[0]?.block?.map(({ name, args }) => [name, ...args]), written);
      assert.throws(() => parseNginx(text.slice(0, 1 + cut % (text.length - 1)), "a"), NginxError);
    }),
    { seed: 1 },
  );
});

function readServer(body: string, others: Readonly<Record<string, string>> = {}): string[] | undefined {
  const clock = { now: () => 0 };
  const root = { inode: new VolumeStorage(clock).root, isReadOnly: false, isGroupOwned: false };
  const files = new ContainerFiles(root, new Map(), { uid: 0, groups: [] }, clock);
  for (const [name, text] of Object.entries({ main: `events {} http { server { ${body} } }`, ...others })) {
    files.write(`/${name}`, utf8(text));
  }
  return readNginxConfig(files, "/main", "")[1]?.block?.[0]?.block?.map(({ name }) => name);
}

Deno.test("the blocks and includes of an nginx configuration nest eight deep", () => {
  const chain = Object.fromEntries([1, 2, 3, 4, 5, 6, 7].map((n) => [n, n === 1 ? "root /a;" : `include ${n - 1};`]));
  assert.deepEqual(readServer("include 6;", chain), ["root"]);
  assert.throws(() => readServer("include 7;", chain), /nested so deeply/);
  assert.throws(() => readServer("include loop;", { loop: "include loop;" }), /nested so deeply/);
});

Deno.test("nginx refuses duplicates, also from an included file, and a missing file", () => {
  assert.deepEqual(readServer("location /a {} location = /a {} listen 1; listen 2;")?.length, 4);
  assert.throws(() => readServer("location /a {} location /a {}"), /duplicate location "\/a"/);
  assert.throws(() => readServer("root /a; include more;", { more: "root /b;" }), /"root" directive is duplicate/);
  assert.throws(() => readServer("include gone;"), /open\(\) "\/gone" failed/);
});

Deno.test("nginx refuses a directive with too few or too many arguments, or in the wrong form", () => {
  const refusals = {
    "root;": /invalid number of arguments/,
    "root /a /b;": /invalid number of arguments/,
    "try_files $uri;": /invalid number of arguments/,
    "return 200 a b;": /invalid number of arguments/,
    "location {}": /invalid number of arguments/,
    "location /a;": /has no opening "{"/,
    "root /a {}": /is not terminated by ";"/,
    "listen 80 root /a;": /invalid parameter "root"/,
    "events {}": /not allowed here/,
    ";": /unexpected ";"/,
    "root /a }": /unexpected "}"/,
    "}": /unexpected "}"/,
  };
  for (const [body, message] of Object.entries(refusals)) assert.throws(() => readServer(body), message, body);
  assert.equal(readServer("return 200 $host; add_header A b; index root index; types { a/b c; }")?.length, 4);
  for (const body of ["return 200 $unknown;", "add_header A b always;", "location /a { location /a/b {} }"]) {
    assert.throws(() => readServer(body), /the directive/, body);
  }
});

Deno.test("an include with a pattern reads the files with its ending, but no hidden one", () => {
  const others = { "a.conf": "root /a;", ".b.conf": "bad", "c.txt": "bad" };
  assert.deepEqual(readServer("include *.conf; include absent/*.conf;", others), ["root"]);
  assert.throws(() => readServer("include ?.conf;", others), /the pattern/);
});
