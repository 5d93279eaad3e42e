/** The entry point of the test tasks: `main.ts [--except PATH]... [PATH]...`. */
import { exitOnOldDeno } from "../../cluster/system/deno_version.ts";

exitOnOldDeno(["test"]);
const { runTests } = await import("./run_tests.ts");
Deno.exit(await runTests(Deno.args));
