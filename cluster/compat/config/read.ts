import { closestSpelling } from "../../../base/values/mod.ts";
import { decodeTextFile, TextFileError } from "../../../base/text_file.ts";
import { type Configuration, type Flags, maxControlPlanes, maxHollowNodes, maxWorkers } from "../../model/mod.ts";
import type { DocumentNode } from "../../../base/validation/document.ts";
import { DocumentError, readDocuments } from "./document.ts";
import { ConfigBuilder } from "./draft.ts";
import { k3dFormats, readK3dConfig } from "./k3d_format.ts";
import { kindFormat, readKindConfig } from "./kind_format.ts";
import { kwokFormat, readKwokConfig } from "./kwok_format.ts";
import { readSauropodConfig, sauropodFormat } from "./own_format.ts";
import { setRequestedTimers } from "./timer_flags.ts";
import { configErrorOf } from "./config_error.ts";

interface Format {
  readonly apiVersion: string;
  readonly kind: string;
  readonly read: (
    draft: ConfigBuilder,
    documents: readonly [DocumentNode, ...DocumentNode[]],
    fields: Flags,
    directory: string,
  ) => void;
  /** Whether a file in this format may contain several documents. */
  readonly isMany?: true;
}

const formats: readonly Format[] = [
  {
    ...sauropodFormat,
    read(draft, [tree], fields, directory) {
      draft.directory = directory;
      readSauropodConfig(draft, tree, fields);
    },
  },
  { ...kindFormat, read: (draft, [tree]) => readKindConfig(draft, tree) },
  ...k3dFormats.map((format): Format => ({
    ...format,
    read: (draft, [tree], _, directory) => readK3dConfig(draft, tree, directory),
  })),
  { ...kwokFormat, read: (draft, documents) => readKwokConfig(draft, documents), isMany: true },
];

/**
 * Reads a cluster configuration in Sauropod's, kind's, k3d's or kwok's format.
 * @param fields the flags of `up`
 * @param file the file's path, against which paths in Sauropod's format are resolved
 * @throws CliError listing every problem with its line
 */
export function readConfiguration(bytes: Uint8Array, file: string, fields: Flags): Configuration {
  const draft = new ConfigBuilder(fields);
  try {
    const [first, ...others] = readDocuments(decodeTextFile(bytes));
    if (first === undefined) {
      draft.problems.push(
        `it says nothing: begin with apiVersion: ${sauropodFormat.apiVersion} and kind: ${sauropodFormat.kind}`,
      );
    } else {
      const format = formatOf(draft, [first, ...others]);
      if (format?.isMany !== true) { for (const other of others) draft.refuse(other, "one file is one cluster"); }
      format?.read(draft, [first, ...others], fields, /^(.*)\/[^/]*$/.exec(file)?.[1] ?? "");
      setRequestedTimers(draft);
      checkNodeCounts(draft, first);
    }
  } catch (error) {
    if (!(error instanceof TextFileError || error instanceof DocumentError)) throw error;
    draft.problems.push(error.message);
  }
  if (draft.problems.length > 0) throw configErrorOf(file, draft, "docs/configuration.md");
  return draft.finish();
}

/** Applies the limits of the count flags to the counts derived from node lists. */
function checkNodeCounts(draft: ConfigBuilder, tree: DocumentNode): void {
  const hollow = draft.nodes.filter(({ isHollow }) => isHollow).length;
  const counts = [
    ["control planes", Number(draft.finish().values.get("controlPlanes")?.value ?? 0), maxControlPlanes],
    ["workers", draft.nodes.length - hollow, maxWorkers],
    ["simulated nodes", hollow, maxHollowNodes],
  ] as const;
  for (const [what, count, max] of counts) if (count > max) draft.refuse(tree, `too many ${what}: the limit is ${max}`);
}

function formatOf(draft: ConfigBuilder, documents: readonly [DocumentNode, ...DocumentNode[]]): Format | undefined {
  const [first] = documents;
  const found = formats.find(({ apiVersion, kind, isMany }) =>
    documents.some((tree, i) =>
      (i === 0 || isMany) && draft.textOf(tree, "apiVersion") === apiVersion && draft.textOf(tree, "kind") === kind
    )
  );
  if (found !== undefined) return found;
  const apiVersion = draft.textOf(first, "apiVersion");
  const kind = draft.textOf(first, "kind");
  const knownFormats = formats.map((each) => `${each.apiVersion} ${each.kind}`);
  const suggestion = closestSpelling(`${apiVersion} ${kind}`, knownFormats);
  const given = apiVersion === "" && kind === ""
    ? "apiVersion and kind are missing"
    : `"${apiVersion} ${kind}" is not read`;
  draft.refuse(
    first,
    `${given}; ${suggestion === null ? `there are ${knownFormats.join(", ")}` : `did you mean ${suggestion}?`}`,
  );
  return undefined;
}
