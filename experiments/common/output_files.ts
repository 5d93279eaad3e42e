import { systemFailure, usageError } from "../../cluster/system/mod.ts";

/** Creates a directory and replaces files in it. @throws CliError if that is not possible */
export async function writeFiles(
  directory: string,
  files: Readonly<Record<string, string>>,
  append = false,
): Promise<void> {
  try {
    await Deno.mkdir(directory, { recursive: true });
    for (const [name, text] of Object.entries(files)) {
      await Deno.writeTextFile(`${directory}/${name}`, text, { append });
    }
  } catch (cause) {
    throw usageError(`Cannot write to ${directory}: ${systemFailure(cause).reason}`, { cause });
  }
}
