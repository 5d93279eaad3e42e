/** Finds the instructions that a build of a generated Dockerfile runs, without our parser. */

interface Stage {
  readonly name: string;
  readonly base: string;
  readonly lines: string[];
}

/** Returns the lines of the target and of the stages that it needs, with the triggers that those inherit. */
export function builtLines(dockerfile: string, target: string): string[] {
  const stages: Stage[] = [];
  for (const line of dockerfile.split("\n").map((each) => each.trim())) {
    const [, base, name] = /^from (?:--\S+ )?(\S+) as (\S+)$/.exec(line.toLowerCase()) ?? [];
    if (base !== undefined && name !== undefined) stages.push({ name, base, lines: [] });
    else stages.at(-1)?.lines.push(line);
  }
  const find = (name = "") => stages.find((stage, i) => [stage.name, String(i)].includes(name.toLowerCase()));
  const trigger = /^onbuild /i;
  const built = new Set([target === "" ? stages.at(-1) : find(target)]);
  const lines: string[] = [];
  for (const stage of built) {
    if (stage === undefined) continue;
    const base = find(stage.base);
    const own = [
      ...base?.lines.filter((line) => trigger.test(line)).map((line) => line.replace(trigger, "")) ?? [],
      ...stage.lines.filter((line) => !trigger.test(line)),
    ];
    lines.push(...own);
    built.add(base);
    for (const [, name] of own.join("\n").matchAll(/\bfrom=(\w+)(?![\w:])/g)) built.add(find(name));
  }
  return lines;
}
