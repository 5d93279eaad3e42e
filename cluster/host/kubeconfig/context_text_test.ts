import assert from "node:assert/strict";
import fc from "fast-check";
import { parse, stringify } from "yaml";
import { addContext, type ContextUndoRecord, isEmptyConfig, removeContext } from "./context_text.ts";
import { YamlTextError } from "./splice.ts";

const name = "sauropod-x";
const ours = { name, server: "https://127.0.0.1:6443", ca: "CA", cert: "CERT", key: "KEY" };

interface Config {
  "current-context"?: string;
  clusters?: { name: string }[];
  contexts?: { name: string }[];
  users?: { name: string }[];
}

/** Parses a kubeconfig as kubectl does, as YAML 1.1. */
function read(text: string): Config {
  return parse(text, { version: "1.1" }) as Config;
}

function namesIn(text: string, list: "clusters" | "contexts" | "users"): string[] {
  return (read(text)[list] ?? []).map((each) => each.name);
}

const written = `# my clusters
apiVersion: v1
contexts:
# the one at work
- context:
    cluster: "no"   # quoted: a word of YAML 1.1
    user: me
  name: 'on'
clusters:
    - {name: "no", cluster: {server: https://work}}
users:
- name: me
  user:
    password: "12_34"
kind: Config
current-context: 'on' # where I work
`;

Deno.test("addContext() inserts its kubeconfig entries and changes no other character", () => {
  const { text } = addContext(written, ours);
  const added = new Set(text.split("\n"));
  for (const line of written.split("\n").filter((each) => !each.startsWith("current-context"))) {
    assert.ok(added.has(line), line);
  }
  assert.ok(text.endsWith("\ncurrent-context: sauropod-x # where I work\n"));
  assert.deepEqual(namesIn(text, "contexts"), [name, "on"]);
  assert.equal(read(text)["current-context"], name);
});

Deno.test("removeContext() restores the earlier kubeconfig text, keeping edits made since", () => {
  const { text, undo } = addContext(written, ours);
  assert.equal(removeContext(text, name, undo), written);
  const changed = text.replace("https://work", "https://elsewhere") + "# a note\n";
  assert.equal(removeContext(changed, name, undo), written.replace("https://work", "https://elsewhere") + "# a note\n");
});

Deno.test("removeContext() keeps a current-context set by another program, and restores the previous one in a reformatted file", () => {
  const { text, undo } = addContext(written, ours);
  const switched = text.replace("current-context: sauropod-x", "current-context: sauropod-xy");
  assert.match(removeContext(switched, name, undo), /current-context: sauropod-xy # where/);
  const rewritten = removeContext(stringify(read(text), { version: "1.1" }), name, undo);
  assert.deepEqual(read(rewritten), read(written));
  assert.equal(read(removeContext(text, name, null))["current-context"], "");
});

Deno.test("adding and removing clusters in any order never leaves current-context naming a removed context", () => {
  const first = addContext(written, ours);
  const second = addContext(first.text, { ...ours, name: "sauropod-y" });
  const withoutFirst = removeContext(second.text, name, first.undo);
  assert.equal(read(withoutFirst)["current-context"], "sauropod-y");
  const neither = removeContext(withoutFirst, "sauropod-y", second.undo);
  assert.equal(read(neither)["current-context"], "");
  assert.equal(neither.replace('""', "'on'"), written);
});

Deno.test("a kubeconfig that kubectl would reject, or that cannot be extended without other changes, is refused", () => {
  const refused = {
    "a: 1\na: 2\n": /unique/,
    "- a\n": /not a mapping/,
    "clusters: 5\n": /not a list/,
    "x: &a []\nclusters: *a\n": /alias/,
    "a: [\n": /./,
    "base: &b {clusters: [{name: c}]}\n<<: *b\n": /form does not allow/,
  };
  for (const [text, reason] of Object.entries(refused)) {
    assert.throws(
      () => addContext(text, ours),
      (error) => error instanceof YamlTextError && reason.test(error.message),
    );
  }
});

const word = fc.oneof(
  fc.constantFrom(
    "no",
    "on",
    "12_34",
    "y",
    "null",
    "~",
    "1:30",
    "0x1f",
    "# no comment",
    "a: b",
    "ü€😀",
    " x ",
    "'",
    '"',
  ),
  fc.string({ maxLength: 8 }),
);
const quoted = word.map((text) => JSON.stringify(text).replaceAll("\u0085", "\\u0085").replaceAll("\u007f", "\\u007f"));
const entry = fc.tuple(quoted, quoted, fc.constantFrom("cluster", "context", "user"));
const comment = fc.constantFrom("", "", "# a word\n", "\n", "   # indented\n");

/** A list as people write them: in lines, in brackets, empty in one of five ways. */
const list = fc.oneof(
  fc.constantFrom(" []", " null", "", " ~ # none", " [ ]  "),
  fc.tuple(fc.constantFrom(0, 2, 5), fc.array(fc.tuple(entry, comment, fc.boolean()), { minLength: 1, maxLength: 3 }))
    .map(([indent, items]) =>
      items.map(([[label, value, field], before, flow]) => {
        const pad = " ".repeat(indent);
        return flow
          ? `\n${before}${pad}- {name: ${label}, ${field}: {extra: ${value}}} # kept`
          : `\n${before}${pad}-   ${field}:\n${pad}      extra: ${value}\n${pad}    name: ${label}`;
      }).join("")
    ),
  fc.array(entry, { minLength: 1, maxLength: 3 }).map((items) =>
    ` [${items.map(([label, value, field]) => `{"name": ${label}, "${field}": {"extra": ${value}}}`).join(" , ")} ]`
  ),
);
const lines = fc.record({
  clusters: fc.option(list),
  contexts: fc.option(list),
  users: fc.option(list),
  "current-context": fc.option(
    fc.oneof(quoted.map((text) => ` ${text}`), fc.constantFrom("", " null", " work", " >-\n  a\n  b")),
  ),
  preferences: fc.constantFrom(null, " {}", "\n  colors: true"),
  extensions: fc.constantFrom(null, " &kept [1, 2]"),
}).chain((fields) =>
  fc.tuple(
    fc.shuffledSubarray(Object.entries(fields), { minLength: 6 }),
    fc.array(comment, { minLength: 6, maxLength: 6 }),
  )
).map(([fields, comments]) =>
  fields.flatMap(([key, value], i) => value === null ? [] : [`${comments[i] ?? ""}${key}:${value}\n`]).join("")
);
const json = fc.tuple(fc.array(entry, { maxLength: 2 }), fc.constantFrom(0, 2), fc.boolean()).map(
  ([items, indent, full]) => {
    const clusters = items.map(([label, value]) => ({
      name: JSON.parse(label),
      cluster: { extra: JSON.parse(value) },
    }));
    return JSON.stringify(
      full ? { kind: "Config", clusters, users: null, "current-context": "" } : { clusters },
      null,
      indent,
    );
  },
);
const file = fc.record({
  text: fc.oneof(lines, lines, lines, json, fc.constantFrom("", "# nothing yet", "{}\n")),
  mark: fc.constantFrom("", "", "\uFEFF"),
  start: fc.constantFrom("", "", "---\n"),
  newline: fc.constantFrom("\n", "\n", "\r\n"),
  cut: fc.boolean(),
}).map(({ text, mark, start, newline, cut }) =>
  (mark + start + (cut ? text.replace(/\n$/, "") : text)).replaceAll("\n", newline)
);

Deno.test("adding and then removing a context leaves any kubeconfig identical", () => {
  let refused = 0;
  const runs = 200;
  fc.assert(
    fc.property(file, (text) => {
      let added: { text: string; undo: ContextUndoRecord };
      try {
        added = addContext(text, ours);
      } catch (error) {
        if (!(error instanceof YamlTextError)) throw error;
        refused++;
        return;
      }
      assert.equal(read(added.text)["current-context"], name);
      for (const kind of ["clusters", "contexts", "users"] as const) {
        assert.ok(namesIn(added.text, kind).includes(name), kind);
      }
      assert.equal(removeContext(added.text, name, added.undo), text);
      const plain = removeContext(added.text, name, null);
      for (const kind of ["clusters", "contexts", "users"] as const) assert.ok(!namesIn(plain, kind).includes(name));
    }),
    { numRuns: runs, seed: 7 },
  );
  assert.ok(refused < runs / 20, `${refused} of ${runs} were refused`);
});

Deno.test("isEmptyConfig() recognizes a kubeconfig that held only the removed context", () => {
  const { text } = addContext(null, ours);
  assert.equal(isEmptyConfig(text), false);
  assert.equal(isEmptyConfig(removeContext(text, name, null)), true);
});
