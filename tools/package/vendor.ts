// This must load before @peculiar/x509, which depends on it.
import "reflect-metadata";

/**
 * The npm packages that the program imports, bundled into `dist/vendor`. Deno would otherwise download them at the first
 * run, and a cluster's own copy of the program must outlive the `node_modules` that it was installed in.
 * @param imports the part of deno.json that the package needs
 * @returns the import map of the package
 */
export async function vendorDependencies(
  root: string,
  target: string,
  imports: Readonly<Record<string, string>>,
): Promise<Record<string, string>> {
  const scratch = await Deno.makeTempDir({ dir: target });
  const mapped: Record<string, string> = { ...imports };
  const entries: string[] = [];
  for (const [specifier, source] of Object.entries(imports)) {
    if (!source.startsWith("npm:")) continue;
    const name = specifier.replace(/^@|\.js$/g, "").replaceAll("/", "-");
    // The exports are listed by name, because `export *` would lose those of a CommonJS package.
    const names = Object.keys(await import(specifier)).filter((each) => /^(?!default$|__esModule$)[\w$]+$/.test(each));
    // The bundler may choose an ES build that has no default export, where Deno has chosen the CommonJS one.
    const text = `import * as all from "${specifier}";
      export default Reflect.get(all, "default") ?? all;
      export { ${names.join(", ")} } from "${specifier}";`;
    await Deno.writeTextFile(`${scratch}/${name}.js`, text);
    entries.push(`${scratch}/${name}.js`);
    mapped[specifier] = `./vendor/${name}.js`;
  }
  const flags = ["--quiet", `--config=${root}/deno.json`, "--code-splitting", `--outdir=${target}/vendor`];
  await deno(root, "bundle", ...flags, ...entries);
  await Deno.remove(scratch, { recursive: true });
  return mapped;
}

interface NpmPackage {
  readonly name: string;
  readonly version: string;
  readonly dependencies: readonly string[];
  readonly localPath: string;
}

/** The licence texts of the npm packages that a Deno project's `imports` name, and of their dependencies. */
export async function licencesOf(project: string, imports: Readonly<Record<string, string>>): Promise<string> {
  const sources = Object.values(imports).filter((source) => source.startsWith("npm:"));
  const { npmPackages }: { npmPackages: Record<string, NpmPackage> } = JSON.parse(
    await deno(project, "info", "--json", sources[0] ?? ""),
  );
  const isNamed = ({ name, version }: NpmPackage) => sources.some((each) => each.startsWith(`npm:${name}@${version}`));
  const used = new Set(Object.values(npmPackages).filter(isNamed));
  for (const { dependencies } of used) for (const id of dependencies) if (npmPackages[id]) used.add(npmPackages[id]);
  return [...used].map(({ name, version, localPath }) => {
    const files = [...Deno.readDirSync(localPath)].map((each) => each.name).filter((each) =>
      /^(licen[sc]e|notice)/i.test(each)
    );
    const { license } = JSON.parse(Deno.readTextFileSync(`${localPath}/package.json`));
    const texts = files.sort().map((file) => Deno.readTextFileSync(`${localPath}/${file}`));
    return [`==== ${name} ${version} (${license})`, ...texts].join("\n\n");
  }).sort().join("\n\n");
}

/** Runs a subcommand of Deno. @returns its standard output */
export async function deno(cwd: string, ...args: string[]): Promise<string> {
  const { success, stdout, stderr } = await new Deno.Command(Deno.execPath(), { args, cwd }).output();
  if (!success) throw new Error(`deno ${args.join(" ")} failed:\n${new TextDecoder().decode(stderr)}`);
  return new TextDecoder().decode(stdout);
}
