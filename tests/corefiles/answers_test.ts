import assert from "node:assert/strict";
import { generateScenario } from "./generate.ts";
import type { Exchange, Query } from "./network.ts";
import { differencesOf, readAnswers, recordedPath, type Tally } from "./outcome.ts";
import { runSauropod } from "./sauropod.ts";

function replaced(ours: Exchange, pattern: RegExp, text: string): Exchange {
  const replace = (records: readonly string[]) => records.map((record) => record.replace(pattern, text));
  return { ...ours, answers: replace(ours.answers), authorities: replace(ours.authorities) };
}

const isBareAlias = ({ answers }: Exchange, { name, type }: Query) =>
  /^(far|near|lost)\./i.test(name) && type !== "CNAME" && answers.length === 1;

/** These faults resemble accepted differences. Each returns false for an exchange that it cannot spoil. */
const faults: Readonly<Record<string, (ours: Exchange, query: Query) => Exchange | false>> = {
  "an ExternalName fails": (ours, query) => isBareAlias(ours, query) && { ...ours, rcode: "SERVFAIL" },
  "an ExternalName has another TTL": (ours, query) => isBareAlias(ours, query) && replaced(ours, / \d+ CN/, " 1 CN"),
  "an ExternalName has another owner": (ours, query) => isBareAlias(ours, query) && replaced(ours, /^(?=.*CN)/, "x"),
  "every _tcp name exists": (ours, { name }) =>
    /^_tcp/.test(name) && { ...ours, rcode: "NOERROR", authorities: ["example. 1 SOA"] },
  "an address precedes its CNAME": (ours) =>
    / CNAME /.test(ours.answers[0] ?? "") && { ...ours, answers: ours.answers.toReversed() },
  "a long TTL grows": (ours) => replaced(ours, / (7200|9000|28800) (?=[A-Z])/, " 999999 "),
  "force_tcp is ignored": (ours, { isTcp = false }) =>
    isTcp && { ...ours, asked: ours.asked.map((each) => each.replace(/tcp$/, "udp")) },
  "a truncated response has other addresses": (ours) => ours.flags.includes("tc") && replaced(ours, / 198/, " 10"),
  "a truncated response has another TTL": (ours) => ours.flags.includes("tc") && replaced(ours, / \d+ /, " 1 "),
  "a truncated response lacks a record": (ours) =>
    ours.flags.includes("tc") && { ...ours, answers: ours.answers.slice(1) },
  "a client discards the response": (ours, { type }) => type === "TXT" && { ...ours, faults: ["the ID is 0"] },
};

Deno.test("generated Corefiles are refused, reloaded and answer queries as they did under CoreDNS", async () => {
  const tally: Tally = new Map();
  const planted = new Set<string>();
  const missed = new Set<string>();
  for (const [seed, theirs] of Object.entries(await readAnswers(recordedPath))) {
    const scenario = generateScenario(Number(seed));
    const ours = await runSauropod(scenario);
    assert.deepEqual(differencesOf(scenario, theirs, ours, tally), [], `seed ${seed}`);
    for (const [name, plant] of Object.entries(faults)) {
      for (const [i, query] of scenario.queries.entries()) {
        const exchange = ours.exchanges[i] ?? assert.fail();
        const spoiled = plant(exchange, query);
        if (!spoiled || JSON.stringify(spoiled) === JSON.stringify(exchange)) continue;
        planted.add(name);
        const alone = { ...theirs, exchanges: theirs.exchanges.slice(i, i + 1) };
        const found = differencesOf(
          { ...scenario, queries: [query] },
          alone,
          { ...ours, exchanges: [spoiled] },
          new Map(),
        );
        if (found.length === 0) missed.add(name);
      }
    }
  }
  assert.ok(tally.has("queries") && tally.has("Corefiles that both refuse"));
  assert.deepEqual([...missed], [], "the comparison must notice each planted fault");
  assert.deepEqual(planted, new Set(Object.keys(faults)));
});
