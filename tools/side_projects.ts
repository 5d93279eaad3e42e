/** Runs `deno ARGS` in each project that the root's deno.json leaves out: `deno run -A tools/side_projects.ts check`. */
import { repositoryRoot, sideProjects } from "./files.ts";

for (const project of sideProjects) {
  const command = new Deno.Command(Deno.execPath(), { args: Deno.args, cwd: `${repositoryRoot()}/${project}` });
  if (!(await command.spawn().status).success) Deno.exitCode = 1;
}
