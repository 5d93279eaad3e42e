import { ok, strictEqual as equal } from "node:assert/strict";
import fc from "fast-check";
import { encodeBase64 } from "../../base/base64.ts";
import { utf8 } from "../../base/bytes.ts";
import { SecretMask } from "./secret_mask.ts";

function base64(text: string): string {
  return encodeBase64(utf8(text));
}

function maskOf(...values: string[]): SecretMask {
  const secrets = new SecretMask();
  for (const value of values) secrets.add({ data: { key: base64(value) } });
  return secrets;
}

Deno.test("a value is masked as it is, in base64, in a URL and in JSON, and each value has its own placeholder", () => {
  const value = 'p@ss"wörd.*';
  const secrets = maskOf(value, "another\n");
  for (const form of [value, base64(value), encodeURIComponent(value), JSON.stringify(value).slice(1, -1)]) {
    equal(secrets.mask(`a ${form}, another and ${form}`), "a ***(1), ***(2) and ***(1)");
  }
});

Deno.test("each line of a value is masked, and so is each line of its wrapped base64", () => {
  const value = `first line\r\n  ${"second ".repeat(20)}\n}\n`;
  const secrets = maskOf(value);
  equal(value.split(/\r?\n/).map((line) => secrets.mask(line).trim()).join("|"), "***(1)|***(1)|}|");
  for (const line of base64(value).match(/.{1,76}/g) ?? []) equal(secrets.mask(line), "***(1)");
});

Deno.test("no part of values that overlap is left, nor the start of one at the end of a line that was cut", () => {
  const secrets = maskOf("abcdefgh", "abcdefghij", "ghijklmnop");
  equal(secrets.mask("<abcdefghijklmnop>"), "<***(1)>");
  equal(secrets.mask("<ghijklm"), "<ghijklm");
  equal(secrets.mask("<ghijklm", true), "<***(3)");
});

Deno.test("short values and the namespace of a token are not masked", () => {
  const secrets = maskOf("app", "false", "");
  secrets.add({ type: "kubernetes.io/service-account-token", data: { namespace: base64("default") } });
  equal(secrets.mask("app in default is false"), "app in default is false");
});

Deno.test("a value is masked wherever it stands in a text, also if the whole text is in base64", () => {
  const word = fc.stringMatching(/^[!-~]{8,100}$/);
  fc.assert(
    fc.property(fc.string(), word, fc.string(), (before, value, after) => {
      const secrets = maskOf(value);
      ok(!secrets.mask(before + value + after).includes(value));
      const left = secrets.mask(base64(before + value + after)).replace("***(1)", "");
      ok(left.length <= base64(before + after).length + 6, left);
    }),
    { seed: 1 },
  );
});
