import { utf8 } from "../../base/bytes.ts";
import { digestOf } from "../images/digest.ts";
import { ImageError } from "../images/types.ts";
import { TarError } from "../images/tar/types.ts";
import { encodeTarName, endOfArchive } from "../images/tar/writer.ts";
import { absolutePath, workingDirectoryOf } from "./config.ts";
import { parseHeredocMarker, withoutLeadingTabs } from "./dockerfile/statements.ts";
import type { CopyInstruction, Instruction } from "./dockerfile/types.ts";
import { BuildError, CopyError } from "./errors.ts";
import { hasWildcard } from "./files/patterns.ts";
import { nameOf, normalizedParts, resolveInRoot, type SourceFiles } from "./files/source.ts";
import { matchSourcePaths } from "./files/wildcards.ts";
import { chunksOf, extractArchive, isArchive } from "./layers/archive.ts";
import { type CopyPlan, type CopySource, excludeRulesFor, layerItemsForCopy } from "./layers/copy.ts";
import { encodeItems, hashItems } from "./layers/item.ts";
import { parseMode } from "./layers/mode.ts";
import { isRemote, remoteFilesOf } from "./remote_files.ts";
import type { BuildContext, StageState } from "./stage.ts";

type Copy = Instruction & CopyInstruction;

type Source = CopySource | { readonly kind: "archive"; readonly files: SourceFiles; readonly path: string };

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
    const found = [...pathSources(stage, instruction, files, plan), ...heredocSources(stage, instruction)];
    const remote = await remoteFilesOf(buildContext, stage, instruction, signal);
    const local = await withArchives(archives, found, unpack ?? kind === "add");
    if (local.length + remote.length === 0) return await stage.step(text, ["nothing"], () => Promise.resolve(null));
    const hash = archives.sha256();
    const preview = stage.draft();
    for (const source of local) {
      hash.update(utf8(source.kind));
      if (source.kind !== "archive") hashItems(layerItemsForCopy(source, plan, preview), hash);
      else for (const chunk of chunksOf(source.files, source.path)) hash.update(chunk);
    }
    const hasArchive = local.some((source) => source.kind === "archive");
    const isDirectory = plan.target.endsWith("/") || preview.isDirectory(preview.resolve(plan.target));
    if (local.length + remote.length > 1 && !hasArchive && unpack !== true && !isDirectory) {
      buildContext.note(line, `each file replaces the one before: to keep them all, write ${instruction.target}/`);
    }
    if (hasArchive && (plan.mode !== "" || plan.exclude.length > 0)) {
      buildContext.note(line, "--chmod and --exclude have no effect on the contents of an archive");
    }
    const key = ["copy", plan, digestOf(hash), remote.map(({ name, digest }) => [name, digest, unpack])];
    return await stage.step(text, key, async () => {
      const fetched = await withArchives(
        archives,
        await Promise.all(remote.map((file) => file.open())),
        unpack ?? false,
      );
      const draft = stage.draft();
      const chunks = async function* () {
        for (const source of [...local, ...fetched]) {
          if (source.kind !== "archive") yield* encodeItems(layerItemsForCopy(source, plan, draft), latest);
          else yield* extractArchive(archives, source.files, source.path, { plan, draft, latest });
        }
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

/** Marks the sources that are to be extracted. */
async function withArchives(
  archives: BuildContext["archives"],
  sources: readonly CopySource[],
  unpack: boolean,
): Promise<Source[]> {
  const all: Source[] = [];
  for (const source of sources) {
    const at = unpack && source.kind === "path" ? resolveInRoot(source.files, source.path) : null;
    const isPacked = source.kind === "path" && at?.entry?.kind === "file" &&
      await isArchive(archives, source.files, at.path);
    all.push(isPacked ? { kind: "archive", files: source.files, path: at.path } : source);
  }
  return all;
}

function planOf(stage: StageState, { line, target, chown, chmod, exclude }: Copy): CopyPlan {
  const path = stage.expand(target, line);
  const full = absolutePath(path, workingDirectoryOf(stage.config));
  const isDirectory = /(^|\/)\.?$/.test(path) && full !== "/";
  const mode = stage.expand(chmod, line);
  if (mode !== "" && parseMode(mode) === null) {
    throw new BuildError(line, `--chmod=${mode} is not understood: write it as for chmod, such as 755 or u+x,go-w`);
  }
  return {
    target: encodeTarName(isDirectory ? `${full}/` : full),
    owner: stage.ownerOf(stage.expand(chown, line), line),
    mode,
    exclude: exclude.map((pattern) => pattern.includes("$") ? stage.expand(pattern, line) : pattern),
  };
}

function heredocSources(stage: StageState, { line, heredocs, target }: Copy): CopySource[] {
  if (parseHeredocMarker(target) !== null && heredocs.length > 0) throw new CopyError("a heredoc cannot be the target");
  return heredocs.map(({ name, content, chomp, expand }) => {
    const text = chomp ? withoutLeadingTabs(content) : content;
    return { kind: "heredoc", name, text: utf8(expand ? stage.expandHeredoc(text, line) : text) };
  });
}

function pathSources(
  stage: StageState,
  { line, kind, sources, heredocs, parents }: Copy,
  files: SourceFiles,
  plan: CopyPlan,
): CopySource[] {
  const excluded = excludeRulesFor(plan.exclude, "");
  return sources.filter((word) => heredocs.length === 0 || parseHeredocMarker(word) === null).flatMap((word) => {
    const expanded = stage.expand(word, line);
    if (isRemote(expanded)) {
      if (kind === "add") return [];
      throw new BuildError(line, `COPY takes files: write ADD ${expanded}`);
    }
    const pattern = encodeTarName(expanded);
    // With `--parents`, the part of the path before a `/./` is not kept.
    const [, before = "", kept = pattern] = /^(.*?)\/\.\/(.*)$/s.exec(pattern) ?? [];
    if (parents && normalizedParts(kept).length > 0) return parentsSources(files, before, kept);
    return matchSourcePaths(files, pattern).filter((path) => {
      const isNamedDirectory = !hasWildcard(pattern) && resolveInRoot(files, path)?.entry?.kind === "directory";
      return isNamedDirectory || !(excluded.has(path) || excluded.has(nameOf(path)));
    }).map((path): CopySource => ({ kind: "path", files, path }));
  });
}

function parentsSources(files: SourceFiles, before: string, kept: string): CopySource[] {
  const paths = matchSourcePaths(files, `${before}/${kept}`, { deep: true });
  const depth = normalizedParts(before).length;
  const byBase = Map.groupBy(paths, (path) => path.split("/").slice(0, depth).join("/"));
  // The target is created even if nothing matches.
  if (byBase.size === 0) byBase.set("", []);
  return [...byBase].map(([base, all]) => ({
    kind: "parents",
    files,
    base,
    paths: all.map((path) => path.split("/").slice(depth).join("/")),
  }));
}
