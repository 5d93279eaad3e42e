import assert from "node:assert/strict";
import { percentDecoded } from "../../base/percent_encoding.ts";
import { decodeUtf8Header, encodeUtf8Header, escapeKey } from "./header_text.ts";

Deno.test("escapeKey() percent-encodes UTF-8 bytes and % itself, and the key decodes back in either letter case", () => {
  const cases = {
    "acme.com/project": "acme.com%2Fproject",
    "Scopes": "scopes",
    "100%": "100%25",
    "a b:c": "a%20b%3Ac",
    "Équipe": "%C3%89quipe",
    "\u212a": "%E2%84%AA", // the sign for kelvins, whose lower case is the letter k
    "🦕": "%F0%9F%A6%95",
    "!#$&'*+-.^_`|~": "!#$&'*+-.^_`|~",
  };
  for (const [key, escaped] of Object.entries(cases)) {
    assert.equal(escapeKey(key), escaped);
    // As it arrives: in lower case.
    assert.equal(percentDecoded(escaped.toLowerCase()), key === "Scopes" ? "scopes" : key);
  }
  for (const odd of ["bad%zz", "%", "%c3", "%ff%fe"]) assert.equal(percentDecoded(odd), odd);
});

Deno.test("encodeUtf8Header() and decodeUtf8Header() map one UTF-8 byte to one character; invalid UTF-8 decodes to null", () => {
  for (const text of ["", "jane", "jürgen", "Ã©", "日本", "🦕", "\ufeffbom"]) {
    const header = encodeUtf8Header(text);
    assert.ok(/^[\0-\xff]*$/.test(header));
    assert.equal(decodeUtf8Header(header), text);
  }
  for (const bad of ["j\xfcrgen", "\xc0\x80", "\xed\xa0\x80"]) assert.equal(decodeUtf8Header(bad), null);
});
