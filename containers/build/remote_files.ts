import { type Digest, isDigest } from "../images/digest.ts";
import { fileNameFromUrl } from "../images/remote/file.ts";
import { encodeTarName } from "../images/tar/writer.ts";
import type { CopyInstruction, Instruction } from "./dockerfile/types.ts";
import { BuildError } from "./errors.ts";
import { type CopySource, rootOwnedView } from "./layers/copy.ts";
import type { BuildContext, StageState } from "./stage.ts";

export interface RemoteFile {
  readonly name: string;
  readonly digest: Digest;
  open(): Promise<CopySource>;
}

export function isRemote(source: string): boolean {
  return /^(https?|git|ssh):\/\/|^git@/.test(source);
}

/**
 * Returns an instruction's remote sources. One with a checksum is fetched when its step runs; one without is fetched at
 * once, because only its content tells whether the cached step is still valid.
 * @throws {BuildError | ImageError}
 */
export async function remoteFilesOf(
  { parts, openLayer }: BuildContext,
  stage: StageState,
  { line, kind, sources, checksum }: Instruction & CopyInstruction,
  signal: AbortSignal | undefined,
): Promise<RemoteFile[]> {
  if (kind !== "add") return [];
  const urls = sources.map((word) => stage.expand(word, line)).filter(isRemote);
  const expected = stage.expand(checksum, line);
  if (expected !== "" && (urls.length !== 1 || sources.length !== 1)) {
    throw new BuildError(line, "--checksum is that of one file: ADD --checksum=sha256:... https://example.com/file /");
  }
  if (expected !== "" && !isDigest(expected)) {
    throw new BuildError(line, `--checksum=${expected}: it is sha256: and 64 digits, as sha256sum prints them`);
  }
  return await Promise.all(urls.map(async (url) => {
    if (!/^https?:/.test(url) || /\.git(#.*)?$/.test(url)) {
      throw new BuildError(line, `ADD fetches files, not repositories: RUN git clone ${url}`);
    }
    const name = fileNameFromUrl(url);
    async function fetch() {
      const { directory, digest } = await parts.fetch(url, signal);
      if (expected !== "" && digest !== expected) {
        throw new BuildError(line, `${url} has the checksum ${digest}, not ${expected}`);
      }
      const source: CopySource = {
        kind: "path",
        files: rootOwnedView(openLayer(directory)),
        path: encodeTarName(name),
      };
      return { digest, source };
    }
    if (expected !== "") return { name, digest: expected, open: async () => (await fetch()).source };
    const { digest, source } = await fetch();
    return { name, digest, open: () => Promise.resolve(source) };
  }));
}
