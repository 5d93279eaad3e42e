import assert from "node:assert/strict";
import { kebabCase, ValueError } from "../../base/values/mod.ts";
import type { Argument } from "../../cli/verb.ts";
import { leafVerbs } from "../../cli/verbs/testing.ts";
import type { Flag } from "../../cluster/model/flag_types.ts";
import { parseFlagValue, path } from "../../cluster/options/value_types.ts";
import { CliError } from "../../cluster/system/mod.ts";
import type { TestHome } from "../e2e/harness.ts";
import { inputs, stateOf } from "./fixture.ts";

/** Every verb of the verb table with each bad value of each flag and argument, against a cluster that exists. */

const escape = "no\x1b[2Jsuch";
const candidates = ["", "0", "2", "-1", "1.5", "4000000000", "99999999999999999999", "../x", escape];
/** Verbs that make a cluster: with the name of an existing one, every value must be refused. */
const creating = ["up", "join", "snapshot restore"];
/** A value that is not bad enough would start a second cluster, which only Ctrl-C ends. */
const runsUntilInterrupted = ["demo"];
const freeText = ["description", "buildArg"];

/** Good values for arguments and required flags, so that the one bad value is all that is wrong. */
function goodValues(test: TestHome, verb: string): Readonly<Record<string, string>> {
  const files = inputs(test);
  const file: Readonly<Record<string, string>> = {
    "backup restore": files.backup,
    "backup save": `${test.home}/saved`,
    "config scheduler": files.scheduler,
    "image load": files.archive,
    "image save": `${test.home}/saved`,
    "snapshot save": `${test.home}/saved`,
  };
  return {
    file: file[verb] ?? files.snapshot,
    directory: files.context,
    count: "3",
    nodes: "worker-1",
    mappings: "30080",
    ports: "8080",
    addon: "storage",
    service: "kubernetes",
    domain: "kubernetes",
    pod: "precious",
    resource: "pods",
    object: "deployment/precious",
    command: "true",
    kubeconfig: files.garbage,
    image: /pull|push/.test(verb) ? "127.0.0.1:1/app:1" : "app:1",
    images: "app:1",
    name: "app:2",
    member: "store-0",
    machine: "worker-1",
    addresses: "192.0.2.1",
    token: "abcdef.0123456789abcdef",
    discoveryTokenCaCertHash: `sha256:${"0".repeat(64)}`,
    server: "127.0.0.1:1",
    component: "scheduler-0",
    target: "scheduler-0",
    scenario: "leader-kill",
    // Without it, `bench` would run for a minute whenever a value is not bad enough.
    input: files.garbage,
    side: "apiserver",
    by: "1s",
    share: "50%",
  };
}

function badValues(test: TestHome, verb: string, name: string, taker: Flag | Argument): string[] {
  if (freeText.includes(name)) return [];
  if (taker.parse === path) {
    // `backup save` replaces only backups.
    const isOutput = /(image|snapshot) save|chaos run/.test(verb);
    return ["", `${test.home}/no/such/file`, `${test.home}/inputs`, ...isOutput ? [] : [inputs(test).garbage]];
  }
  if (creating.includes(verb) && name !== "name") return candidates;
  const isRefused = (text: string) => {
    try {
      parseFlagValue({ value: name, ...taker }, text);
      return false;
    } catch (error) {
      if (!(error instanceof ValueError || error instanceof CliError)) throw error;
      return true;
    }
  };
  const refused = candidates.filter(isRefused);
  // The parser takes these, and the verb itself must refuse them.
  if (verb === "scale" && name === "count") refused.push("0", "2", "4000000000");
  return [...new Set([...refused, "../x", escape])];
}

/** Whole command lines. */
export function badCommands(test: TestHome): string[][] {
  return leafVerbs().filter(({ verb }) => !verb.passesThrough && !runsUntilInterrupted.includes(verb.name)).flatMap(
    ({ words, verb }) => {
      const title = words.join(" ");
      const good = goodValues(test, title);
      const takes = Object.entries(verb.takes);
      const line = (flags: readonly string[], bad: Readonly<Record<string, string>> = {}) => {
        const required = Object.entries(verb.flags).filter(([, flag]) => flag.required === true);
        const args = takes.flatMap(([name, { choices, optional, many }]) => {
          const value = optional === true && name !== "input"
            ? []
            : [good[name] ?? choices?.[0] ?? assert.fail(`no good ${name} of ${title}`)];
          // Among several values the bad one comes last, since the good one before it must not be acted on.
          return bad[name] === undefined ? value : [...many === true ? value : [], bad[name]];
        });
        return [...words, ...required.map(([name]) => `--${kebabCase(name)}=${good[name]}`), ...flags, "--", ...args];
      };
      const flagged = Object.entries(verb.flags).flatMap(([name, flag]) => {
        const values = flag.value === undefined ? ["maybe"] : badValues(test, title, name, flag);
        return values.map((value) => line([`--${kebabCase(name)}=${value}`]));
      });
      const given = takes.flatMap(([name, argument]) =>
        badValues(test, title, name, argument).map((value) => line([], { [name]: value }))
      );
      const surplus = takes.some(([, each]) => each.many ?? each.optional) ? [] : [[...line([]), "surplus"]];
      return [line(["--no-such-flag"]), ...flagged, ...given, ...surplus];
    },
  );
}

/** Runs the commands, two at a time. @returns a paragraph for each that crashed, hung, or changed something */
export async function tryBadCommands(test: TestHome, commands: readonly string[][]): Promise<string[]> {
  const failures: string[] = [];
  let before = await stateOf(test);
  const groupSize = 20;
  for (let at = 0; at < commands.length; at += groupSize) {
    const group = commands.slice(at, at + groupSize);
    const queue = group.values();
    await Promise.all([0, 1].map(async () => {
      for (const command of queue) {
        const { code, stdout, stderr } = await test.cluster(command, { cwd: `${test.home}/inputs` });
        const fault = code === 137
          ? "hung"
          : /\n\s+at /.test(stderr)
          ? "crashed"
          : (stdout + stderr).includes("\x1b")
          ? "printed an escape"
          : null;
        if (fault !== null) failures.push(`${JSON.stringify(command)} ${fault}:\n${stderr}`);
      }
    }));
    const after = await stateOf(test);
    try {
      assert.deepEqual(after, before);
    } catch (error) {
      failures.push(
        `One of these changed the cluster:\n${group.map((each) => JSON.stringify(each)).join("\n")}\n${error}`,
      );
    }
    before = after;
  }
  return failures;
}
