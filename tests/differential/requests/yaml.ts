/** YAML bodies: how scalars, tags, anchors and merges are read, and how large a document may be. */
import { getPath } from "../../../api/json_value.ts";
import { type Case, only, single } from "./case.ts";

const path = "/apis/apps/v1/namespaces/requests/controllerrevisions?dryRun=All&fieldValidation=Ignore";

const values = [
  ..."y No oN ~ NULL nULL = 2001-02-03 12:30:00 1_000 _1 0x1F 0X1f -0x1f 0o17 017 089 0b101 +1 - + . .5 1. 1e3 1E+3 12e4567"
    .split(" "),
  ..."9223372036854775807 -9223372036854775808 18446744073709551615 18446744073709551616 1e18 1e21 0.1e-7".split(" "),
  ...[
    "!!str 1",
    "!!int '1'",
    "!!int a",
    "!!float 1",
    "!!bool yes",
    "!!null ''",
    "!!binary YQ==",
    "!other 1",
    "!!set {a}",
  ],
  ...["{y: 1, 2: 2, 1.5: 3}", "{~: 1}", "{[a]: 1}", "{a: 1, a: 2}", "[a: 1]", "{a, b: }", ".inf", ".nan"],
  ...["[&a 1, *a, &a 2, *a]", "[&a 1, &b [*a], &a 2, *b]", "&a [*a]", "*absent", "[&a {b: 1}, {*a : 1}]"],
  ...["{<<: {a: 1}, a: 2}", "{a: 2, <<: {a: 1}}", "{<<: [{a: 1}, {a: 2, b: 2}]}", "{<<: 1}", "{'<<': {a: 1}}"],
  ...["|\r    a\r    b\r", ">-\r\n    a\r\n\r\n    b\r\n", '"a\\x41\\u00e9\\N"', "'a\n\n    b'", "a\tb # c"],
  ...["[\n  1,\n  2\n  ]", "[\n1,\n2\n]", '"a\nb"', '{"a":1}', "{a:1}"],
  `[&a {b: 1}, ${"*a, ".repeat(2000)}]`,
  `[${"{name: a, description: some text},\n    ".repeat(25_000)}]`,
];

/** A ControllerRevision's `data` is any JSON. Only the code of a refusal is compared. */
export const yaml: readonly Case[] = values.map((value) => {
  const body = `metadata: {name: a}\nrevision: 1\ndata:\n  value: ${value}\n`;
  const { run } = only((it) => getPath(it, "data"), single("POST", path, body, { "content-type": "application/yaml" }));
  return {
    name: JSON.stringify(value.slice(0, 60)),
    async run(server) {
      const response = await run(server);
      return response.code < 400 ? response : { ...response, body: null };
    },
  };
});
