import { readdirSync, readFileSync } from "node:fs";
import type { Plugin } from "vitepress";

/** Writes LICENSES.txt from the packages that the bundler has read. */
export const licences: Plugin = {
  name: "licences",
  generateBundle() {
    const packages = [...this.getModuleIds()].flatMap((id) => /^\/.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(id) ?? []);
    const source = [...new Set(packages)].map(licenceOf).sort().join("\n\n");
    this.emitFile({ type: "asset", fileName: "LICENSES.txt", source });
  },
};

function licenceOf(directory: string): string {
  const read = (file: string) => readFileSync(`${directory}/${file}`, "utf8");
  const { name, version, license } = JSON.parse(read("package.json"));
  const texts = readdirSync(directory).filter((file) => /^(licen[sc]e|notice)/i.test(file)).map(read);
  return [`==== ${name} ${version} (${license})`, ...texts].join("\n\n");
}
