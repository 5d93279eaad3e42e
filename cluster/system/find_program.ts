export async function findOnPath(program: string): Promise<string | null> {
  for (const directory of (Deno.env.get("PATH") ?? "").split(":")) {
    if (directory === "") continue;
    try {
      const info = await Deno.stat(`${directory}/${program}`);
      if (info.isFile && ((info.mode ?? 0o111) & 0o111) !== 0) return `${directory}/${program}`;
    } catch {
      // Try the next directory.
    }
  }
  return null;
}
