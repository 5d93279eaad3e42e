/** Reads the pages of the manual, and the commands that they show. */

const docs = new URL("../../docs/", import.meta.url);

/** A command of a console block, with the lines that the page shows below it. */
export interface Step {
  readonly command: string;
  readonly shown: readonly string[];
}

export function pageNames(): string[] {
  return [...Deno.readDirSync(docs)].map(({ name }) => name).filter((name) => name.endsWith(".md")).sort();
}

/** @param name relative to docs/ */
export function readPage(name: string): string {
  return Deno.readTextFileSync(new URL(name, docs));
}

/** Returns the steps of each console block. A prompt may begin with the letter of a machine, as in `b $`. */
export function consoleBlocks(name: string): Step[][] {
  return [...readPage(name).matchAll(/^```console\n([^]*?)^```/gm)].map(([, block = ""]) =>
    block.split(/^(?:[a-z] )?\$ /m).slice(1).map((step) => {
      const [command = "", ...shown] = step.trimEnd().split("\n");
      return { command, shown };
    })
  );
}
