import assert from "node:assert/strict";
import { defaultFeatures } from "../../api/versions/mod.ts";
import { parseListOptions } from "./list_options.ts";

Deno.test("lists and watches each refuse their own combinations of options", () => {
  const features = { ...defaultFeatures, has: () => true };
  const accepting = {
    "resourceVersion=1&resourceVersionMatch=Exact": "list",
    "resourceVersion=0&resourceVersionMatch=Exact": "",
    "resourceVersion=0&resourceVersionMatch=NotOlderThan": "list",
    "resourceVersion=1&resourceVersionMatch=Other": "",
    "sendInitialEvents=true": "",
    "sendInitialEvents=true&resourceVersionMatch=NotOlderThan": "watch",
    "sendInitialEvents=true&resourceVersionMatch=NotOlderThan&continue=a": "",
    "continue=a": "list",
    "continue=a&resourceVersion=1": "list watch",
  };
  for (const [query, verbs] of Object.entries(accepting)) {
    for (const verb of ["list", "watch"]) {
      const given = new URLSearchParams(query);
      const parse = () => parseListOptions(given, verb === "watch", features);
      if (verbs.includes(verb)) assert.equal(parse().resourceVersion, given.get("resourceVersion") ?? "");
      else assert.throws(parse, { code: 422 }, `${verb} ${query}`);
    }
  }
});
