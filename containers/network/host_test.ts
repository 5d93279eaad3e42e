import assert from "node:assert/strict";
import fc from "fast-check";
import { overlaps, parseRange } from "./addresses.ts";
import { parseGatewayRoutes, parseRoutedRanges } from "./host.ts";

/** As the kernel writes it: a tree whose leaves are addresses, below each the routes that begin there. */
const trie = `Main:
  +-- 0.0.0.0/0 3 0 5
     |-- 0.0.0.0
        /0 universe UNICAST
        /1 universe UNICAST
     |-- 128.0.0.0
        /1 universe UNICAST
     +-- 10.0.0.0/8 2 0 2
        |-- 10.0.0.0
           /8 universe UNICAST
           /16 universe UNREACHABLE
        |-- 10.0.0.7
           /32 host LOCAL
Id 52:
     |-- 100.100.0.0
        /10 universe UNICAST
`;

Deno.test("parseRoutedRanges() reads every table's routes but the default one, also as a VPN writes it", () => {
  const found = parseRoutedRanges(trie).map((each) => each.text);
  assert.deepEqual(found, ["10.0.0.0/8", "10.0.0.0/16", "10.0.0.7/32", "100.100.0.0/10"]);
  fc.assert(fc.property(fc.string({ unit: "binary" }), (text) => void parseRoutedRanges(text)), { seed: 1 });
});

Deno.test("parseGatewayRoutes() reads routes by a gateway, and neither the default route nor links' own", () => {
  const text = "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n" +
    "eth0\t00000000\t0101A8C0\t0003\t0\t0\t0\t00000000\t0\t0\t0\n" +
    "eth0\t0001A8C0\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0\n" +
    "eth0\t00ED400A\t0201A8C0\t0003\t0\t0\t0\t00FFFFFF\t0\t0\t0\n";
  const { address: gateway } = parseRange("192.168.1.2/32");
  assert.deepEqual(parseGatewayRoutes(text), [{ kind: "gateway", to: parseRange("10.64.237.0/24"), gateway }]);
  fc.assert(fc.property(fc.string({ unit: "binary" }), (any) => void parseGatewayRoutes(any)), { seed: 1 });
});

Deno.test("overlaps() agrees with a comparison of first and last addresses for random CIDR pairs", () => {
  const range = fc.record({ start: fc.nat(0xffff), bits: fc.integer({ min: 16, max: 32 }) });
  fc.assert(
    fc.property(range, range, (a, b) => {
      const span = ({ start, bits }: typeof a) => {
        const size = 2 ** (32 - bits);
        const first = start - start % size;
        return { first, last: first + size - 1 };
      };
      const left = span(a);
      const right = span(b);
      const text = ({ start, bits }: typeof a) => `10.64.${start >> 8}.${start & 255}/${bits}`;
      const expected = left.first <= right.last && right.first <= left.last;
      assert.equal(overlaps(parseRange(text(a)), parseRange(text(b))), expected, `${text(a)} ${text(b)}`);
    }),
    { seed: 1, numRuns: 2_000 },
  );
  assert.ok(overlaps(parseRange("10.64.0.0/16"), parseRange("10.0.0.0/8")));
  assert.ok(!overlaps(parseRange("10.64.0.0/16"), parseRange("10.65.0.0/16")));
});
