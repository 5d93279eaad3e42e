/** The program behind `../declarations.ts`. It takes the roots as arguments, and prints pairs of path and text as JSON. */
import ts from "typescript";

const compilerOptions: ts.CompilerOptions = {
  isolatedDeclarations: true,
  strict: true,
  target: ts.ScriptTarget.ESNext,
  module: ts.ModuleKind.ESNext,
};

function declarationsOf(roots: readonly string[]): Map<string, string> {
  const declarations = new Map<string, string>();
  const pendingFiles = new Set(roots);
  for (const fileName of pendingFiles) {
    const source = Deno.readTextFileSync(fileName);
    const { outputText, diagnostics = [] } = ts.transpileDeclaration(source, { fileName, compilerOptions });
    for (const { messageText, start = 0 } of roots.includes(fileName) ? diagnostics : []) {
      const line = source.slice(0, start).split("\n").length;
      throw new Error(`${fileName}:${line}: ${ts.flattenDiagnosticMessageText(messageText, "\n")}`);
    }
    declarations.set(fileName, outputText);
    for (const [, mentioned = ""] of outputText.matchAll(/\b(?:from |import\()"(\.[^"]+)"/g)) {
      pendingFiles.add(new URL(mentioned, `file:///${fileName}`).pathname.slice(1));
    }
  }
  return declarations;
}

console.log(JSON.stringify([...declarationsOf(Deno.args)]));
