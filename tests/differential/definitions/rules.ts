/** CEL in definitions: what compiles, what it is estimated to cost, and what it evaluates to. */
import { functionNames } from "../../../api/cel/signatures.ts";
import type { Json } from "../../../api/json_value.ts";
import { type Case, lines, listOf, objectOf, schemaCase } from "./case.ts";

const text = { type: "string", maxLength: 10 };
const integer = { type: "integer" };
const few = { maxItems: 5 };
const part = objectOf({
  name: text,
  size: integer,
  tags: listOf(text, { maxItems: 3 }),
  note: { ...text, maxLength: 2 },
}, {
  required: ["name"],
});
const parts = listOf(part, { ...few, "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["name"] });

/** Each field's schema and value. */
const fields: Readonly<Record<string, readonly [Json, unknown]>> = {
  "s": [text, "a-b"],
  "long": [{ type: "string" }, "abc"],
  "choice": [{ type: "string", enum: ["red", "a-rather-long-name-of-a-colour"] }, "red"],
  "i": [integer, 3],
  "d": [{ type: "number" }, 2],
  "b": [{ type: "boolean" }, true],
  "raw": [{ ...text, format: "byte" }, "YWI="],
  "at": [{ type: "string", format: "date-time" }, "2026-01-02T03:04:05Z"],
  "day": [{ type: "string", format: "date" }, "2026-01-02"],
  "wait": [{ type: "string", format: "duration" }, "1d"],
  "port": [{ "x-kubernetes-int-or-string": true, maxLength: 8 }, 80],
  "nothing": [{ ...text, nullable: true }, null],
  "absent": [text, undefined],
  "free": [{ "x-kubernetes-preserve-unknown-fields": true }, { a: 1 }],
  "open": [{ type: "object", "x-kubernetes-preserve-unknown-fields": true }, { a: 1 }],
  "ints": [listOf(integer, few), [3, 1, 2]],
  "texts": [listOf(text, few), ["a", "b"]],
  "endless": [listOf(part), []],
  "set": [listOf(text, { ...few, "x-kubernetes-list-type": "set" }), ["a", "b"]],
  "parts": [parts, [{ name: "a", size: 1, tags: [] }, { name: "b", size: 2, tags: ["x"] }]],
  "others": [parts, [{ name: "b", size: 2, tags: ["x"] }, { name: "a", size: 1, tags: [] }]],
  "labels": [{ type: "object", maxProperties: 4, additionalProperties: text }, { "app": "x", "a.b": "y" }],
  "inner": [part, { name: "a" }],
  "pod": [objectOf({ spec: part }, { "x-kubernetes-embedded-resource": true }), { apiVersion: "v1", kind: "Pod" }],
  "a-b.c/d__e": [integer, 1],
  "namespace": [text, "n"],
};

const expressions = lines(String.raw`
  self.siez > 0
  other > 0 && self.i.x
  self.i
  self.port
  self.i == '3' || self.i == 3.0 || self.s == null
  self.i < 3.5 && self.d > 1 && 1u < self.i && self.d == 2.0
  self.inner != null && self.at != null
  self.port == 80 || self.port == '80'
  type(self.port) == int ? self.port > 0 : self.port.endsWith('%')
  type(self.at) == google.protobuf.Timestamp && type(self.wait) == google.protobuf.Duration
  type(ip('::1')) == net.IP && type(optional.none()) == optional_type && type(self.inner) == map
  self.at > self.day && self.at + self.wait > timestamp('2026-01-03T00:00:00Z') && self.raw == b'ab'
  self.at.startsWith('2026')
  self.wait.getHours() == 24 && [self.wait, self.wait].sum() == duration('48h') && int(self.wait) > 0
  has(self.nothing) || has(self.absent)
  self.absent == 'a'
  self.ints[7] == 1
  self.i / 0 == 1
  self.port.size() == 1
  has(self.free)
  has(self.open) && has(self.open.a)
  has(self.pod.metadata) && self.pod.metadata.name == '' || self.pod.kind == 'Pod'
  has(self.pod.metadata.labels)
  self.a__dash__b__dot__c__slash__d__underscores__e == 1 && self.namespace == self.__namespace__
  self.a__b == 1
  self.set == ['b', 'a'] && self.set + ['a', 'c'] == ['c', 'b', 'a']
  self.texts == ['b', 'a']
  self.parts == self.others
  self.parts == dyn(self.others) && self.parts == oldSelf.parts
  self.parts[0] == self.inner
  self.parts.all(p, self.parts.exists_one(q, q.name == p.name))
  self.parts.all(p, p.tags.all(t, t != p.note || true))
  self.parts.all(p, p.tags.exists(t, t.contains(p.name)) || p.size > 0)
  self.parts.filter(p, p.size > 1).all(p, p.name.matches('^[a-z]+$'))
  self.parts.map(p, p.name).all(n, n.startsWith('a') || n.lowerAscii() == 'b')
  self.parts.map(p, p.size > 1, p.size).sum() == 2
  self.parts.existsOne(p, p.size == 1)
  self.parts.all(p, p.size)
  self.parts.filter(p, p.name).size() > 0
  self.parts.exists_one(p, 1)
  self.parts.all(i, p, p.size > i) && self.labels.exists(k, v, k.size() > v.size())
  self.parts.all(p, p, true)
  self.parts.all(1, true)
  self.parts.filter(p, true, true).size() > 0
  self.i.all(x, true)
  self.texts.transformList(i, t, i > 0, t + 'x') == ['bx']
  self.labels.transformMap(k, v, v + 'x').size() == 2
  self.labels.transformMapEntry(k, v, {v: k}).x == 'app'
  self.labels.transformMapEntry(k, v, v).size() == 2
  self.labels.all(k, self.labels[k].matches('x|y') && k.matches('^a'))
  'app' in self.labels && self.labels.app == 'x' && 'a' in self.texts && !(1 in self.labels)
  self.endless.all(p, p.name != '')
  self.endless.all(p, self.endless.exists(q, p == q))
  self.long.contains(self.long)
  self.long.matches('a')
  self.choice.matches('^r.*d$') && self.choice + self.s != ''
  self.s.split('-').all(x, x.size() < 9) && self.s.split('-', 2)[0] == 'a'
  self.s.replace('-', '+++').upperAscii().contains('A') && self.s.replace('', self.s).trim() != self.s
  self.texts.join(', ').contains('a') && self.texts.isSorted() && self.texts.indexOf('b') == 1
  self.texts.map(t, t).join('') == 'ab'
  ['a', 'bb'].all(x, self.s.contains(x) || true)
  {'a': 'bbbbbbbbbbbbbbbbbbbbbb'}['a'].contains(self.s)
  (self.b ? self.s : self.choice).contains('a') && (self.texts + ['c']).all(x, x != '')
  (self.b ? 1 : 'a') == 1
  'a' + string(self.i) == 'a3'
  self.?absent.orValue('d') == 'd' && self.?inner.name.hasValue() && self.labels[?'z'].or(optional.of('y')).value() == 'y'
  has(self.?inner.name) && !has(self.parts[0].note) && has(dyn(self).s)
  self.?s.optMap(x, x.size()).orValue(0) == 3 && self.?i.optFlatMap(x, self.ints[?x]).hasValue() == false
  self.s.optMap(x, x).hasValue()
  [?self.?s, 'b'].size() == 2 && {?'a': self.?absent}.size() == 0
  has(self)
  has(self.ints[0])
  [1, 'a'].size() == 2
  [self.port, 1].size() == 2
  {'a': 1, 'b': 'c'}.size() == 2
  [[], [1]].size() == 2 && [] == [1].filter(x, false) && {} != {'a': 1} && [dyn(1), dyn('a')].size() == 2
  [null, self.inner].size() == 2
  '%s is %d%%, %.1f'.format([self.s, self.i, self.d]) == 'a-b is 3%, 2.0'
  '%d'.format([self.s]) == ''
  '%s %s'.format([self.s]) == ''
  '%s'.format([1, 2]) == ''
  '%z'.format([1]) == ''
  '%s'.format([self.inner]) == ''
  self.s.matches('(')
  self.s.find('(') == ''
  duration('1 day') > self.wait
  timestamp('today') > self.at
  int('x') == 1
  int(self.s) == 1
  double(self.s) == 1.0 || bool(self.s)
  duration(self.s) == self.wait
  9223372036854775808 > 0
  -9223372036854775808 < -self.i
  quantity('1Gi') == quantity('1024Mi') && sign(quantity('1')) == 1
  quantity('1') != quantity('2')
  quantity('1').sign() == 1
  url('https://a/b') == url('https://a/b') && ip('::1') == ip('::1') && semver('1.0.0') == semver('1.0.0')
  cidr('10.0.0.0/8').containsIP('10.0.0.1') && cidr('10.0.0.0/8').containsCIDR(cidr('10.0.0.0/9'))
  !format.dns1123Label().validate(self.s).hasValue()
  sets.contains(self.texts, ['a']) && sets.equivalent(self.texts, self.set)
  self.ints.first().value() == 3 && optional.unwrap([self.?s]) == ['a-b']
  self.ints.sort() == [1, 2, 3] && self.parts.sortBy(p, -p.size)[0].name == 'b'
  cel.bind(x, 1, x == 1)
  math.greatest(1, 2) == 2
  self.s.reverse() == ''
  jsonpatch.escapeKey('a') == 'a'
  Object{} == null
  'é' == self.i
  self.i +
`);

const operands = lines(`
  self.s
  self.i
  self.d
  self.port
  self.texts
  self.at
  self.wait
  quantity('1')
  self.?s
  1u
  self.b
  self.raw
  self.ints
  self.labels
  self.inner
  null
  ip('::1')
  cidr('::/0')
  url('/')
  semver('1.0.0')
  format.uuid()
`);

function selfSchema(rules: readonly Json[], more: Json = {}): Json {
  const properties = Object.fromEntries(Object.entries(fields).map(([name, [schema]]) => [name, schema]));
  return objectOf(properties, { "x-kubernetes-validations": rules, ...more });
}

/** In a list of a million items, the error gives a rule's cost exactly, if that is from 11 to 1,000. */
function costCase(name: string, rules: readonly Json[]): Case {
  return schemaCase("rule types and costs", name, objectOf({ a: listOf(selfSchema(rules), { maxItems: 1_000_000 }) }));
}

/** The rule gives the cost of each call that compiles, and the message expression's error gives its type. */
function callCases(name: string, calls: readonly string[]): Case[] {
  return Array.from({ length: Math.ceil(calls.length / 40) }, (_, i) =>
    costCase(
      `${name} ${i}`,
      calls.slice(40 * i, 40 * i + 40).map((call) => ({ rule: `[${call}] != []`, messageExpression: `[${call}] + 1` })),
    ));
}

function pairs(count: number): [string, string][] {
  return operands.slice(0, count).flatMap((a) => operands.slice(0, count).map((b): [string, string] => [a, b]));
}

export function ruleCases(): Case[] {
  const value = Object.fromEntries(Object.entries(fields).map(([name, [, each]]) => [name, each]));
  const argumentLists = [[], ...operands.map((each) => [each]), ...pairs(4), ["self.s", "self.s", "self.s"], [
    "self.s",
    "self.i",
    "self.i",
  ]];
  return [
    ...expressions.flatMap((rule) => [
      costCase(rule, [{ rule }]),
      // A default is validated by the rules.
      schemaCase("rule values", rule, objectOf({ a: selfSchema([{ rule }], { default: value }) })),
    ]),
    ...functionNames().flatMap((name) =>
      callCases(
        name,
        argumentLists.flatMap(([first, ...rest]) => {
          if (!name.startsWith("_.")) return [`${name}(${[first ?? [], ...rest].flat()})`];
          return first === undefined ? [] : [`(${first})${name.slice(1)}(${rest})`];
        }),
      )
    ),
    ...["+", "-", "*", "%", "<", "==", "in", "&&"].flatMap((operator) =>
      callCases(operator, pairs(16).map(([a, b]) => `${a} ${operator} ${b}`))
    ),
    ...callCases("index", pairs(16).map(([a, b]) => `${a}[${b}]`)),
    ...callCases("unary", operands.flatMap((a) => [`-${a}`, `!${a}`, `(${a}).x`, `(${a}).all(x, x == 1)`])),
  ];
}
