import { utf8 } from "../../base/bytes.ts";
import { pathParts } from "../../base/paths.ts";
import { digestOf } from "../images/digest.ts";
import { ImageError } from "../images/types.ts";
import { TarError } from "../images/tar/types.ts";
import { encodeTarName, endOfArchive } from "../images/tar/writer.ts";
import { absolutePath, workingDirectoryOf } from "./config.ts";
import { parseHeredocMarker, withoutLeadingTabs } from "./dockerfile/statements.ts";
import type { CopyInstruction, Instruction } from "./dockerfile/types.ts";
import { BuildError } from "./errors.ts";
import { IgnoreRules } from "./files/ignore.ts";
import { normalizedParts, resolveInRoot, type SourceFiles } from "./files/source.ts";
import { extractArchive, isArchive } from "./layers/archive.ts";
import { CopyError, type CopyPlan, type CopySource, layerItemsForCopy, matchSourcePaths } from "./layers/copy.ts";
import { encodeItems, hashItems } from "./layers/item.ts";
import { type ModeChange, parseMode } from "./layers/mode.ts";
import { isRemote, remoteFilesOf } from "./remote_files.ts";
import type { BuildContext, StageState } from "./stage.ts";

type Copy = Instruction & CopyInstruction;

interface Archive {
  readonly files: SourceFiles;
  readonly path: string;
}

/** Executes COPY or ADD. @param files the files of the `--from` stage or image, or else the build context */
export async function executeCopyStep(
  buildContext: BuildContext,
  stage: StageState,
  instruction: Copy,
  files: SourceFiles,
  signal: AbortSignal | undefined,
): Promise<"cached" | "made"> {
  const { line, text, kind, unpack } = instruction;
  try {
    const { archives, parts, latest } = buildContext;
    const plan = planOf(stage, instruction);
    const found = sourcesIn(stage, instruction, files);
    const remote = await remoteFilesOf(buildContext, stage, instruction, signal);
    const local = await partitionSources(archives, found, unpack ?? kind === "add");
    if (found.length + remote.length === 0) return await stage.step(text, ["nothing"], () => Promise.resolve(null));
    const isDirectory = plan.target.endsWith("/") ||
      resolveInRoot(plan.below, plan.target)?.entry?.kind === "directory";
    if (found.length + remote.length > 1 && !isDirectory) {
      throw new CopyError(`several files need a directory to go to: write ${instruction.target}/`);
    }
    const hash = archives.sha256();
    hashItems(layerItemsForCopy(found, plan), hash);
    const fetched = remote.length === 0 ? [] : [
      remote.map(({ name, digest }) => [name, digest]),
      unpack,
      plan.target,
      plan.owner,
      stage.expand(instruction.chmod, line),
    ];
    const key = ["copy", kind, local.packed.length, digestOf(hash), ...fetched];
    return await stage.step(text, key, async () => {
      const added = await partitionSources(
        archives,
        await Promise.all(remote.map((file) => file.open())),
        unpack ?? false,
      );
      const target = resolveInRoot(plan.below, plan.target)?.path ?? "";
      const chunks = async function* () {
        for (const { files, path } of [...local.packed, ...added.packed]) {
          yield* extractArchive(archives, files, path, { target, below: plan.below, owner: plan.owner, latest });
        }
        yield* encodeItems(layerItemsForCopy([...local.plain, ...added.plain], plan), latest);
        yield endOfArchive;
      };
      return await parts.addLayer(chunks(), stage.plan.layers);
    });
  } catch (error) {
    if (error instanceof CopyError || error instanceof TarError || error instanceof ImageError) {
      throw new BuildError(line, `${instruction.kind.toUpperCase()}: ${error.message}`, { cause: error });
    }
    throw error;
  }
}

async function partitionSources(
  archives: BuildContext["archives"],
  sources: readonly CopySource[],
  unpack: boolean,
): Promise<{ readonly packed: readonly Archive[]; readonly plain: readonly CopySource[] }> {
  const packed: Archive[] = [];
  const plain: CopySource[] = [];
  for (const source of sources) {
    const at = "text" in source || !unpack ? null : resolveInRoot(source.files, source.path);
    const isTarArchive = "files" in source && at?.entry?.kind === "file" &&
      await isArchive(archives, source.files, at.path);
    if (isTarArchive) packed.push({ files: source.files, path: at.path });
    else plain.push(source);
  }
  return { packed, plain };
}

function planOf(stage: StageState, { line, target, chown, chmod, exclude, parents }: Copy): CopyPlan {
  const path = stage.expand(target, line);
  const full = absolutePath(path, workingDirectoryOf(stage.config));
  const isDirectory = (parents || /(^|\/)\.?$/.test(path)) && full !== "/";
  const ignored = new IgnoreRules(
    exclude.map((pattern) => pattern.includes("$") ? stage.expand(pattern, line) : pattern).join("\n"),
    "--exclude",
  );
  const owner = stage.expand(chown, line);
  return {
    target: encodeTarName(isDirectory ? `${full}/` : full),
    below: stage.files(),
    owner: owner === "" ? null : stage.ownerOf(owner, line),
    mode: modeIn(stage.expand(chmod, line), line),
    isExcluded: (from) => exclude.length > 0 && ignored.has(from),
  };
}

function modeIn(text: string, line: number): ModeChange | null {
  const change = text === "" ? null : parseMode(text);
  if (text === "" || change !== null) return change;
  throw new BuildError(line, `--chmod=${text} is not understood: write it as for chmod, such as 755 or u+x,go-w`);
}

function sourcesIn(
  stage: StageState,
  { line, kind, sources, heredocs, parents }: Copy,
  files: SourceFiles,
): CopySource[] {
  return sources.flatMap((word): CopySource[] => {
    const name = parseHeredocMarker(word, "\\")?.name;
    const heredoc = heredocs.find((each) => each.name === name);
    if (heredoc !== undefined) {
      const content = heredoc.chomp ? withoutLeadingTabs(heredoc.content) : heredoc.content;
      return [{
        name: heredoc.name,
        text: utf8(heredoc.expand ? stage.expand(content, line, { keepsQuotes: true }) : content),
      }];
    }
    const pattern = stage.expand(word, line);
    if (isRemote(pattern)) {
      if (kind === "add") return [];
      throw new BuildError(line, `COPY takes files: write ADD ${pattern}`);
    }
    const paths = matchSourcePaths(files, encodeTarName(pattern), { deep: parents });
    if (!parents) return paths.map((path) => ({ files, path }));
    // The part of the path before a `/./` is not kept.
    const strippedPrefix = pattern.includes("/./")
      ? normalizedParts(pattern.slice(0, pattern.indexOf("/./"))).length
      : 0;
    return paths.map((path) => ({ files, path, kept: pathParts(path).length - strippedPrefix }));
  });
}
