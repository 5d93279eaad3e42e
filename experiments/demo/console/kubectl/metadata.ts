/** Runs `kubectl label` and `kubectl annotate`. */
import { labelValueProblems } from "../../../../api/names.ts";
import { kubectlError } from "./errors.ts";
import { sortedEntries } from "./output/json.ts";
import { changeCause } from "./record.ts";
import { requireTargets, selectionFlags, selectObjects, splitChanges } from "./selection.ts";
import type { KubectlCommand, KubectlSession } from "./session.ts";
import { splitPair } from "./values.ts";
import { writeFlags, Writer } from "./writer.ts";

type Noun = "label" | "annotation";

const flags = { ...selectionFlags, ...writeFlags, overwrite: {}, list: {} };

export const label: KubectlCommand = {
  summary: "add a label, or with a final - remove it",
  examples: ["label node worker-1 disk=ssd", "label node worker-1 disk-"],
  flags,
  run: (session) => changeMetadata(session, "label"),
};

export const annotate: KubectlCommand = {
  summary: "add an annotation, or with a final - remove it",
  examples: ["annotate deployment web owner=shop"],
  flags,
  run: (session) => changeMetadata(session, "annotation"),
};

async function changeMetadata(session: KubectlSession, noun: Noun): Promise<void> {
  const { given } = session;
  const writer = new Writer(session);
  const field = `${noun}s` as const;
  const { targets, changes } = splitChanges(given.operands, noun);
  const { added, removed } = parseChanges(changes, noun);
  requireTargets(session, targets);
  if (changes.length === 0 && !given.isSet("list")) throw kubectlError(`at least one ${noun} update is required`);
  const chosen = await selectObjects(session, targets);
  for (const found of chosen) {
    await session.attempt(async () => {
      const before = new Map(sortedEntries(found.object.metadata?.[field]));
      if (!given.isSet("overwrite")) refuseOverwriting(before, added, noun);
      const after = [...new Map([...before, ...added])].filter(([key]) => !removed.includes(key));
      if (given.isSet("list")) {
        const indent = noun === "label" && (chosen.length > 1 || given.isSet("all") || given.text("selector"))
          ? " "
          : "";
        if (indent) {
          session.printError(
            `Listing labels for ${found.info.kind}.${found.info.group}/${found.object.metadata?.name}:`,
          );
        }
        return after.forEach((pair) => session.print(indent + pair.join("=")));
      }
      if (noun === "label" && writer.dryRun !== "client") {
        for (const key of removed) if (!before.has(key)) session.print(`label "${key}" not found.`);
      }
      const edited = await writer.edit(found, ({ metadata = {} }) => {
        if (before.size + after.length > 0 || noun === "annotation" && writer.dryRun === "client") {
          metadata[field] = Object.fromEntries(after);
        }
      });
      const isShorter = JSON.stringify(after).length < JSON.stringify([...before]).length;
      const outcome = edited === null
        ? "not labeled"
        : isShorter && !given.isSet("overwrite")
        ? "unlabeled"
        : "labeled";
      writer.report(edited ?? found, noun === "label" ? outcome : "annotated");
    });
  }
}

function parseChanges(changes: readonly string[], noun: Noun): { added: Map<string, string>; removed: string[] } {
  const added = new Map<string, string>();
  const removed: string[] = [];
  for (const change of changes) {
    const [key, value] = splitPair(change);
    if (value === undefined) removed.push(key.slice(0, -1));
    else added.set(key, value);
    if (noun === "annotation" || value === undefined) continue;
    if (value.includes("=")) throw kubectlError(`invalid label spec: ${change}`);
    const problems = labelValueProblems(value);
    if (problems.length > 0) throw kubectlError(`invalid label value: "${change}": ${problems.join(";")}`);
  }
  const both = removed.filter((key) => added.has(key));
  if (both.length === 0) return { added, removed };
  throw kubectlError(
    `can not both modify and remove ${
      noun === "label"
        ? "a label in the same command"
        : `the following annotation(s) in the same command: ${both.join(", ")}`
    }`,
  );
}

function refuseOverwriting(before: ReadonlyMap<string, string>, added: ReadonlyMap<string, string>, noun: Noun): void {
  const clashes = [...before].filter(([key, value]) => (added.get(key) ?? value) !== value && key !== changeCause)
    .map(([key, value]) => `'${key}' already has a value (${value})`);
  if (clashes.length === 0) return;
  throw kubectlError(
    noun === "label"
      ? clashes.map((each) => `${each}, and --overwrite is false`).join("\n")
      : `--overwrite is false but found the following declared annotation(s): ${clashes.join("; ")}`,
  );
}
