/** Runs VitePress on a temporary directory of pages: `build.ts SOURCE OUT BASE`. */
import { build } from "vitepress";

const [source, outDir, base] = Deno.args;

// VitePress reads its configuration and its theme only from these files.
await Deno.mkdir(`${source}/.vitepress/theme`, { recursive: true });
await Deno.writeTextFile(
  `${source}/.vitepress/config.mts`,
  `import { siteConfig } from "../../config.ts"; export default siteConfig(${
    JSON.stringify({ source, outDir, base })
  });`,
);
await Deno.writeTextFile(
  `${source}/.vitepress/theme/index.ts`,
  `export { default } from "vitepress/theme-without-fonts"; import "../../../style.css"; import "../../../search_term.ts";`,
);
await build(source);
