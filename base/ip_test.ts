import assert from "node:assert/strict";
import { isIP } from "node:net";
import fc from "fast-check";
import {
  cidrText,
  clearHostBits,
  formatIpv4,
  ipBytes,
  ipText,
  IpValue,
  joinHostPort,
  parseCidr,
  parseIp,
  parseIpv4,
  parseIpv4Range,
  parseIpv4Sloppy,
  parseIpWithEmbeddedIpv4,
} from "./ip.ts";

const options = { seed: 1, numRuns: 1000 };

/** A valid address with a few characters replaced, so that most cases are near the edge of the grammar. */
const nearlyIp = fc.tuple(
  fc.oneof(fc.ipV4(), fc.ipV6()),
  fc.nat(45),
  fc.nat(2),
  fc.constantFrom("", "0", "9", "f", "g", ".", ":", "::", " ", "\n", "-"),
).map(([ip, at, removed, inserted]) => ip.slice(0, at) + inserted + ip.slice(at + removed));

Deno.test("parseIpWithEmbeddedIpv4 accepts what node:net accepts, and parseIp the same without mixed notation", () => {
  fc.assert(
    fc.property(nearlyIp, (text) => {
      assert.equal(parseIpWithEmbeddedIpv4(text)?.width, [32, 128][[4, 6].indexOf(isIP(text))]);
      assert.deepEqual(
        parseIp(text),
        text.includes(":") && text.includes(".") ? undefined : parseIpWithEmbeddedIpv4(text),
      );
    }),
    options,
  );
  assert.equal(parseIpWithEmbeddedIpv4("fe80::1%eth0"), undefined);
});

Deno.test("ipText writes IPv6 as the URL standard does", () => {
  fc.assert(
    fc.property(fc.ipV6(), (text) => {
      const ip = parseIpWithEmbeddedIpv4(text);
      assert.ok(ip !== undefined);
      assert.equal(joinHostPort(ipText(ip), 8), new URL(`http://[${text}]:8`).host);
    }),
    options,
  );
});

Deno.test("the IPv4-only address and CIDR helpers agree with the dual-stack ones on random input", () => {
  fc.assert(
    fc.property(fc.ipV4(), fc.nat(32), (text, prefix) => {
      const value = parseIpv4(text) ?? NaN;
      assert.equal(formatIpv4(value), text);
      assert.equal(ipBytes(new IpValue(BigInt(value), 32)).join("."), text);
      const cidr = parseCidr(`${text}/${prefix}`);
      const range = parseIpv4Range(`${text}/${prefix}`);
      assert.ok(cidr !== undefined && range !== undefined);
      assert.equal(`${formatIpv4(range.first)}/${prefix}`, cidrText(clearHostBits(cidr)));
      assert.equal(range.last - range.first + 1, 2 ** (32 - prefix));
    }),
    options,
  );
});

Deno.test("parseIpv4() rejects leading zeros, and parseIpv4Sloppy() reads them as decimal", () => {
  assert.deepEqual([parseIpv4("0.0.0.010"), parseIpv4Sloppy("0.0.0.010")], [undefined, 10]);
  for (const text of ["10.0.0.0", "10.0.0.0/33", "10.0.0/8", "::/0"]) assert.equal(parseIpv4Range(text), undefined);
});

Deno.test("parseCidr() refuses a prefix length that is malformed or longer than the address", () => {
  for (const text of ["10.0.0.0", "10.0.0.0/", "10.0.0.0/08", "10.0.0.0/-1", "10.0.0.0/8/8", "10.0.0.0/33", "::/129"]) {
    assert.equal(parseCidr(text), undefined, text);
  }
});
