import assert from "node:assert/strict";
import { durationNanos, matchesFormat } from "./string_formats.ts";

/** One text that kube-apiserver takes, and one that it refuses. */
const cases = {
  "uri": ["/a b", "http://a b"],
  "email": ["A B <a@b.c>", "a..b@c"],
  "hostname": ["é.example", "a.b1"],
  "ipv4": ["01.2.3.4", "1.2.3.256"],
  "mac": ["00:11:22:33:44:55:66:77", "00-11-22:aa:bb:cc"],
  "uuid5": ["57b7359887645ad0a76a679bb6640eb1", "57b7359887645ad0c76a679bb6640eb1"],
  "isbn": ["978-0321751041", "0321751044"],
  "creditcard": ["4111-1111-1111-1111", "4111111111111112"],
  "byte": ["YQ==", ""],
  "date": ["2024-02-29", "2023-02-29"],
  "date-time": ["2001-02-03t04:05:06z", "2001-02-03T24:00:00Z"],
  "duration": ["3 weeks", "1 fortnight"],
};

Deno.test("matchesFormat() agrees with kube-openapi", () => {
  for (const [format, texts] of Object.entries(cases)) {
    assert.deepEqual(texts.map((text) => matchesFormat(format, text)), [true, false], format);
  }
  assert.equal(durationNanos("1d 2 hours"), 26n * 3_600_000_000_000n);
  assert.equal(durationNanos("-1.5ms"), -1_500_000n);
});
