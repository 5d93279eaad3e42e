// TypeScript is not in deno.json, so that users who only run a cluster need not download it.
// deno-lint-ignore no-import-prefix
import ts from "npm:typescript@6.0.3";

const compilerOptions: ts.CompilerOptions = {
  isolatedDeclarations: true,
  strict: true,
  target: ts.ScriptTarget.ESNext,
  module: ts.ModuleKind.ESNext,
};

/**
 * Returns declaration files by path for `roots` and the modules that they reference. Isolated declarations take seconds
 * instead of a full check's minute, but need explicit types on exports.
 * @throws {Error} if an export of `roots` has an inferred type
 */
export function declarationsOf(roots: readonly string[], read: (path: string) => string): Map<string, string> {
  const declarations = new Map<string, string>();
  const pendingFiles = new Set(roots);
  for (const fileName of pendingFiles) {
    const source = read(fileName);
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
