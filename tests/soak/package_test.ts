import { skipIf } from "../../platform/deno/test_tools.ts";
import { TestHome } from "../e2e/harness.ts";
import { installPackage, pack, runPackaged, whyCannotPack } from "../long/packed.ts";

Deno.test(skipIf(whyCannotPack, "the package that npm builds from a git repository runs a pod"), async () => {
  await using test = await TestHome.make();
  const repository = `${test.home}/repository`;
  await pack(repository, "unlessCached");
  const project = await installPackage(test, "from git", `git+file://${repository}`);
  await runPackaged(test, project, "up", "--control-planes", "1", "--workers", "1");
  await test.ok("run", "first", "--image=sauropod.dev/echo:1");
  await test.ok("wait", "--for=condition=Ready", "pod/first", "--timeout=50s");
});
