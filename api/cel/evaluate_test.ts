import assert from "node:assert/strict";
import { loadRegexEngine } from "./patterns.ts";
import { CostBudget } from "./budget.ts";
import { evaluate, scopeOf } from "./evaluate.ts";
import { loadParser } from "./parse.ts";
import { BudgetError, CelError, fromJson, toJson, type Value } from "./values.ts";

const parse = await loadParser();
const engine = { patterns: await loadRegexEngine() };
const self = fromJson({
  n: 3,
  list: [3, 1, 2],
  name: "web-1",
  labels: { app: "x", "a-b": "y" },
  parts: [{ name: "a", size: 1 }, { name: "b", size: 5 }],
  none: null,
});

function run(text: string, budget = 1_000_000): Value {
  return evaluate(parse(text), scopeOf({ self }), new CostBudget(budget), engine);
}

Deno.test("evaluate() returns the same results as cel-go", () => {
  const cases: readonly (readonly [string, unknown])[] = [
    ["1 + 2 * 3 == 7 && !(2 > 3)", true],
    ["self.n in self.list && !(9 in self.list)", true],
    ["1 == 1.0 && 1u == 1", true],
    ["self.list.all(i, i > 0) && self.list.exists(i, i == 2) && self.list.exists_one(i, i > 2)", true],
    ["self.list.map(i, i * 2)", [6, 2, 4]],
    ["self.list.filter(i, i > 1).size()", 2],
    ["self.parts.map(p, p.size > 2, p.name)", ["b"]],
    ["has(self.name) && !has(self.missing)", true],
    ["has(self.none.a) || has(self.name.a) || self.none.?a.hasValue() || self.none[?'a'].hasValue()", false],
    ["[self.name.orValue('d'), self.n.or(self.?n), self.?none.orValue(1), self.?n.orValue(self.missing)]", [
      "web-1",
      3,
      null,
      3,
    ]],
    ["self.labels.all(k, k.size() <= 3)", true],
    ["has(self.labels.a__dash__b)", false],
    ["'a-b' in self.labels", true],
    ["self.?missing.orValue('d') + self.?name.orValue('')", "dweb-1"],
    ["self.missing == 1 || true", true],
    ["true ? 'a' : self.missing", "a"],
    ["size('héllo')", 5],
    ["self.name.matches('^[a-z]+-[0-9]$') && self.name.startsWith('web')", true],
    ["'a1b22'.findAll('[0-9]+')", ["1", "22"]],
    ["'a,b,c'.split(',').join('-') + 'Xy'.lowerAscii() + 'abc'.substring(1, 2) + ' t '.trim()", "a-b-cxybt"],
    ["'%s is %d%%'.format(['x', 3])", "x is 3%"],
    ["'%s'.format([{'b': 'x', 'a': 'y'}])", '{"a":"y", "b":"x"}'],
    ["'%s'.format([[1.5, b'ab', duration('90s'), 1.0 / 0.0]])", '[1.500000, b"ab", duration("90s"), "+Inf"]'],
    ["['inf', '-Infinity', 'nan'].map(x, string(double(x))).join(' ')", "+Inf -Inf NaN"],
    ["self.list.sum() == 6 && self.list.max() == 3 && !self.list.isSorted()", true],
    ["self.list.sort()", [1, 2, 3]],
    ["sets.contains(self.list, [1, 2]) && !sets.intersects(self.list, [9])", true],
    ["quantity('1500m').isGreaterThan(quantity('1')) && quantity('2Gi').add(1).isInteger()", true],
    ["isQuantity('1Q') || quantity('50k').asInteger() == 50000", true],
    ["url('https://a.example:8443/p?q=1').getPort() == '8443' && isURL('/rel') && !isURL('x y')", true],
    ["ip('10.0.0.1').family() == 4 && ip('::1').isLoopback() && !isIP('010.0.0.1')", true],
    ["cidr('10.0.0.0/8').containsIP('10.9.9.9') && !cidr('10.0.0.0/8').containsCIDR('11.0.0.0/16')", true],
    ["string(cidr('10.1.2.3/8').masked())", "10.0.0.0/8"],
    ["duration('1h30m').getMinutes() == 90 && timestamp('2026-01-02T03:04:05Z').getFullYear() == 2026", true],
    [
      "duration('90s') > duration('1m') && timestamp('2026-01-01T00:00:00Z') + duration('24h') == timestamp('2026-01-02T00:00:00Z')",
      true,
    ],
    ["type(1) == int && type('a') == string", true],
    ["quantity('1Gi') == quantity('1024Mi') && quantity('1') != quantity('2')", true],
    ["[null].all(x, x == null)", true],
    ["self.list.exists(i, v, i == 2 && v == 2) && !self.labels.all(k, v, v == 'x')", true],
    ["self.list.transformList(i, v, i > 0, v * 10 + i)", [11, 22]],
    ["self.labels.transformMap(k, v, k + v)", { app: "appx", "a-b": "a-by" }],
    ["self.labels.transformMapEntry(k, v, {v: k})", { x: "app", y: "a-b" }],
    ["lists.range(3).sortBy(i, -i) + [self.list.last().value()]", [2, 1, 0, 2]],
    ["strings.quote('a')", '"a"'],
    ["['ok', 'No', 'ok-'].map(s, format.dns1123Label().validate(s).hasValue())", [false, true, true]],
    ["format.named('dns1123LabelPrefix').value().validate('ok-').hasValue() || format.named('x').hasValue()", false],
    ["['1.2.3-rc.1+b', 'v1.2.3', '1.2', '1.02.3', '1.2.3-01', '1.2.3+'].filter(s, isSemver(s))", ["1.2.3-rc.1+b"]],
    ["semver('v1.02', true) == semver('1.2.0+b') && semver('1.2.3').minor() == 2", true],
    ["['-a', '-a.2', '-a.10', '-a.b', ''].map(s, semver('1.0.0' + s).compareTo(semver('1.0.0-a.10')))", [
      -1,
      -1,
      0,
      1,
      1,
    ]],
    ["cel.bind(x, self.n + 1, x * x)", 16],
    ["optional.of(2).optMap(v, v + 1).value()", 3],
    ["int('42') + int(2.9) == 44 && string(true) == 'true' && double('1.5') == 1.5", true],
    ["{'a': [1, {'b': 2}]}.a[1].b", 2],
  ];
  for (const [text, wanted] of cases) assert.deepEqual(structuredClone(toJson(run(text))), wanted, text);
});

Deno.test("evaluate() agrees with kube-apiserver 1.34 on bytes, times, conversions and optional items", () => {
  const rules = [
    "size(b'ñ') == 2",
    "b'ñ\\xff\\303😀' == bytes('ñ') + b'\\377\\xc3' + bytes('😀')",
    'size(b"""ñ""") == 2',
    "size(br'ñ\\n') == 4",
    "timestamp('2026-07-01T23:30:00Z').getHours('Europe/Berlin') == 1",
    "timestamp('2026-07-01T23:30:00Z').getDate('+05:30') == 2",
    "timestamp('2026-07-01T23:30:00Z').getMinutes('-00:45') == 45",
    "timestamp('2026-02-01T23:30:00Z').getDayOfYear() == 31",
    "string(timestamp('2026-02-01T23:30:00.1234Z')) == '2026-02-01T23:30:00.1234Z'",
    "string(timestamp('2026-02-01T23:30:00.5Z')) == '2026-02-01T23:30:00.5Z'",
    "timestamp(60) == timestamp('1970-01-01T00:01:00Z')",
    "bool('True') && bool('1') && bool('t') && !bool('FALSE')",
    "duration('.5s') == duration('500ms')",
    "uint('18446744073709551615') > 0u",
    "[?optional.none(), 1] == [1]",
    "{?'a': optional.of(1)} == {'a':1}",
    "[optional.of(1)].unwrapOpt() == [1]",
    "optional.unwrap([optional.of(1)]) == [1]",
    "b'a' < b'b' && false < true",
    "[0u, duration('0s'), timestamp('0001-01-01T00:00:00Z')].all(x, !optional.ofNonZeroValue(x).hasValue())",
    "!quantity('99999999999999G').isInteger()",
    "quantity('0m').add(quantity('1')).isInteger() && quantity('1').sub(quantity('0.0')).isInteger()",
    "url('https://a/b') == url('HTTPS://a/b')",
    "['1.5Gi', '1000m', '2.0', '1Pi'].all(q, !quantity(q).isInteger()) && quantity('1.5k').isInteger()",
    "!quantity('500m').add(quantity('500m')).isInteger() && quantity('700m').asApproximateFloat() > 0.7",
    "url('HTTPS://A.b:443/').getHost() == 'A.b:443' && url('HTTPS://u@[::1]:443').getHostname() == '::1'",
    "url('https://a/b/../c%2f#d').getEscapedPath() == '/b/../c%2f' && url('/b c%2f').getEscapedPath() == '/b%20c/'",
    "url('/?a=1;b=2&c=+&d=%zz').getQuery() == {'c': [' ']} && isURL('a:b') && !isURL('http://a/%zz')",
  ];
  for (const rule of rules) assert.equal(run(rule), true, rule);
  assert.throws(() => run("'abc'.lastIndexOf('a', -1)"), /index out of range: -1/);
  assert.throws(() => run("'abc'.substring(2, 1)"), /invalid substring range. start: 2, end: 1/);
});

Deno.test("evaluate() distinguishes the ? of an optional item from that of an index, a conditional or a string", () => {
  assert.deepEqual(toJson(run("[?self.list[?0], ?[1][?5], ?self.?no, true ? [2] : [], '[?', 3 in [?self.?n]]")), [
    3,
    [2],
    "[?",
    true,
  ]);
  const message = evaluate(parse("Object{?a: self.?n, ?b: self.?no}"), scopeOf({ self }), new CostBudget(99), engine);
  assert.deepEqual(structuredClone(toJson(message)), { a: 3 });
});

Deno.test("evaluate() fails with cel-go's error messages", () => {
  const cases: readonly (readonly [string, RegExp])[] = [
    ["self.missing", /^no such key: missing$/],
    ["self.list[7]", /^index out of bounds: 7$/],
    ["timestamp(0).getHours('No/Where')", /^unknown time zone No\/Where$/],
    ["uint(-1)", /^unsigned integer overflow$/],
    ["int(1e19)", /^integer overflow$/],
    ["double('0x10')", /^type conversion error/],
    ["double('1 ')", /^type conversion error/],
    ["timestamp('2030-02-30T00:00:00Z')", /^type conversion error/],
    ["timestamp('2030-02-03T24:00:00Z')", /^type conversion error/],
    ["string(b'\\xff')", /^invalid UTF-8/],
    ["1 / 0", /^division by zero$/],
    ["9223372036854775807 + 1", /^integer overflow$/],
    ["1 + 'a'", /^no such overload$/],
    ["self.none.x", /^no such key: x$/],
    ["other > 1", /^no such attribute\(s\): other$/],
    ["self.list.frobnicate()", /^no such overload: frobnicate/],
    ["1 +", /Syntax error/],
  ];
  for (const [text, wanted] of cases) {
    assert.throws(() => run(text), (error) => error instanceof CelError && wanted.test(error.message), text);
  }
});

Deno.test("CostBudget stops CEL expressions whose work multiplies, and regex and string operations are linear", () => {
  const nested = "[0,1,2,3,4,5,6,7,8,9]";
  const loops =
    `${nested}.all(a, ${nested}.all(b, ${nested}.all(c, ${nested}.all(d, ${nested}.all(e, a+b+c+d+e >= 0)))))`;
  assert.throws(() => run(loops, 100_000), BudgetError);
  assert.throws(
    () => run(`[${"'x'.replace('x', 'yyyyyyyy'),".repeat(3)}'a'].map(x, x.replace('', 'b'.replace('b', x)))`, 3),
    BudgetError,
  );
  assert.throws(() => run("lists.range(9999999999)"), BudgetError);
  // A backtracking matcher would never finish.
  assert.equal(run(`'${"a".repeat(5000)}!'.matches('^(a+)+$')`), false);
});

Deno.test("a search costs the product of the lengths of its text and its pattern", () => {
  for (const [name, cost] of [["matches", 2_525], ["find", 2_525], ["findAll", 2_525], ["contains", 1_000]] as const) {
    const search = `'${"a".repeat(1_000)}'.${name}('${"b".repeat(100)}')`;
    assert.throws(() => run(search, cost - 1), BudgetError);
    assert.doesNotThrow(() => run(search, cost + 1));
  }
});

for (
  const [text, message] of [
    ["string(self.labels)", "no such overload: string(map)"],
    ["string(self.list)", "no such overload: string(list)"],
    ["string(dyn(url('/a')))", "no such overload: string(kubernetes.URL)"],
    ["[self.labels].isSorted()", "no such overload: isSorted(list)"],
    ["[9223372036854775807, 1].sum()", "integer overflow"],
    ["uint('+1')", "type conversion error from 'string' to 'uint'"],
    ["uint(-0.5)", "unsigned integer overflow"],
    ["self.labels[?self.none]", "invalid qualifier type: <nil>"],
    ["self.labels[?self.list]", "invalid qualifier type: []interface {}"],
  ] as const
) {
  Deno.test(`${text} is an error`, () => assert.throws(() => run(text), { message }));
}

Deno.test("a double is written with an exponent where Go writes one", () => {
  const texts = run("[0.0, 100000.0, 1000000.0, -12345678.0, 0.0001, 0.00001, 1e21].map(d, string(d))");
  assert.deepEqual(texts, ["0", "100000", "1e+06", "-1.2345678e+07", "0.0001", "1e-05", "1e+21"]);
});

for (
  const [what, text, cost] of [
    ["all()", "self.list.all(i, i + i > 0)", 23],
    ["exists()", "self.list.exists(i, false)", 14],
    ["map()", "self.list.map(i, i)", 41],
    ["filter()", "self.list.filter(i, true)", 41],
    ["split()", `'${"a".repeat(1_000)}'.split(',')`, 204],
    ["a comparison with a short text", `'${"a".repeat(1_000)}' != 'b'`, 1],
  ] as const
) {
  Deno.test(`${what} costs about as much as in cel-go`, () => {
    assert.throws(() => run(text, cost - 1), BudgetError);
    assert.doesNotThrow(() => run(text, cost));
  });
}

for (const call of ["distinct()", "sort()", "sortBy(each, each)"]) {
  Deno.test(`${call} exceeds a million between 600 and 700 strings`, () => {
    const firstOf = (count: number) => run(`'${"a".repeat(count)}'.split('').${call}[0]`, 1_000_000);
    assert.equal(firstOf(600), "a");
    assert.throws(() => firstOf(700), BudgetError);
  });
}
